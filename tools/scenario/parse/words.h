// Words in messages about mistakes.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace fencepost::scenario {

// 'word'
std::string in_quotes(std::string_view word);
// The tail of a message about a wrong word: "; did you mean X" for the nearest candidate; when none
// is near and there are few, "; one of A, B, C"; otherwise nothing.
std::string suggestion(std::string_view word, const std::vector<std::string>& candidates);

}  // namespace fencepost::scenario
