// One engine request in a child process, so that any run can be stopped and a crash fails alone.
// The child prints lines of JSON: any number of {"progress": ...}, then {"response": ...}.
#pragma once

#include <functional>
#include <string_view>

namespace fencepost::course {

// Starts `fencepost course --engine` and passes its output to `write`. While the child is silent,
// `write` gets empty lines. The child is killed as soon as `write` returns false.
void run_engine_process(std::string_view request,
                        const std::function<bool(std::string_view)>& write);

// The child's side: reads the request from the standard input.
void respond_on_standard_output();

}  // namespace fencepost::course
