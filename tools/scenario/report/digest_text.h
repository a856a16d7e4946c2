// A run's digest covers the text of its report, and users record digests. So a message that is
// reworded after a release still enters the digest in its released wording.
#pragma once

#include <string>
#include <string_view>

namespace fencepost::scenario {

// Returns a line that Fencepost wrote about a step or a property, in the released wording.
std::string digest_text(std::string_view line);

}  // namespace fencepost::scenario
