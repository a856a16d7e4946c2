// The interface behind the course pages, in the native server and in WebAssembly. It keeps no state
// and uses no files, processes, threads or sockets. README.md lists the requests.
#pragma once

#include <functional>
#include <string>
#include <string_view>

namespace fencepost::engine {

// Gets a JSON object many times during a search, and returns false to stop it.
using Progress = std::function<bool(std::string_view progress_json)>;

// Answers a JSON request with a JSON object. A bad request or exercise gets {"error": "..."}.
std::string respond(std::string_view request_json, const Progress& progress = {});

}  // namespace fencepost::engine
