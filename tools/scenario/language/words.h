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
// `key: value` for a text in which the first `key_size` bytes are followed by anything but ": ".
std::string with_colon(std::string_view text, std::size_t key_size);
// As suggestion(), for a key of a map. YAML reads `{to a-0}` and `{to:a-0}` as one key.
std::string key_suggestion(std::string_view key, const std::vector<std::string>& candidates);

}  // namespace fencepost::scenario
