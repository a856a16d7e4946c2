// The one function that the WebAssembly module exports. worker.js calls it.
#include <cstddef>
#include <string>
#include <string_view>

#include "tools/course/engine/engine.h"

// Defined in imports.js.
extern "C" void report_progress(const char* json, std::size_t size);

// The response is valid until the next call.
extern "C" const char* respond(const char* request) {
  static std::string response;
  response = fencepost::engine::respond(request, [](std::string_view progress) {
    report_progress(progress.data(), progress.size());
    return true;
  });
  return response.c_str();
}
