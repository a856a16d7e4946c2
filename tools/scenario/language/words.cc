#include "tools/scenario/language/words.h"

#include <algorithm>

#include "protocol/base/nearest.h"
#include "protocol/base/text.h"

namespace fencepost::scenario {

std::string in_quotes(std::string_view word) {
  return "'" + std::string(word) + "'";
}

std::string suggestion(std::string_view word, const std::vector<std::string>& candidates) {
  constexpr std::size_t list_max = 8;
  constexpr std::size_t word_letters_max = 64;
  std::vector<std::string_view> views(candidates.begin(), candidates.end());
  std::erase(views, "");  // the variant of a file that has none
  if (word.size() <= word_letters_max) {
    for (const std::string_view view : views)
      if (view != word && lower_case(view) == lower_case(word))
        return "; did you mean " + std::string(view);
    const std::string near = did_you_mean(word, views);
    if (!near.empty()) return near;
  }
  if (views.empty() || views.size() > list_max) return {};
  std::string text;
  for (const std::string_view view : views) text += (text.empty() ? "" : ", ") + std::string(view);
  return (views.size() == 1 ? "; it has to be " : "; one of ") + text;
}

std::string with_colon(std::string_view text, std::size_t key_size) {
  constexpr std::size_t value_bytes_max = 100;
  std::string_view value =
      text.substr(std::min(text.find_first_not_of(" :=", key_size), text.size()));
  if (value.size() > value_bytes_max || value.starts_with('(')) value = "...";
  return std::string(text.substr(0, key_size)) + (value.empty() ? ":" : ": ") + std::string(value);
}

std::string key_suggestion(std::string_view key, const std::vector<std::string>& candidates) {
  const std::size_t end = key.find_first_of(" :=");
  if (end == std::string_view::npos || std::ranges::count(candidates, key.substr(0, end)) == 0)
    return suggestion(key, candidates);
  return "; write " + with_colon(key, end);
}

}  // namespace fencepost::scenario
