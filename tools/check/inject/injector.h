// Injects one fault: feeds input until the program sends the fault's request, holds that request,
// and acts. When it returns, nothing is frozen, only instance A is left, and only a poison can
// still hold a request.
#pragma once

#include "tools/check/inject/obstruction.h"

namespace fencepost::check {

enum class Injection {
  none,     // the request never came, or there was nothing to act on
  partial,  // for example, the program was frozen but no successor took over
  complete,
};

// Injects the fault of the trial that has that index. `before_more_input` is called when the last
// fault is over. `poison` starts empty, and carries a poison from one call to the next.
Injection inject(Testbed& testbed, const Faults& trial, std::size_t index,
                 std::optional<Obstruction>& poison,
                 const std::function<void()>& before_more_input);

}  // namespace fencepost::check
