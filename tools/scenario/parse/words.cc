#include "tools/scenario/parse/words.h"

#include "protocol/base/nearest.h"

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
    const std::string near = did_you_mean(word, views);
    if (!near.empty()) return near;
  }
  if (views.empty() || views.size() > list_max) return {};
  std::string text;
  for (const std::string_view view : views) text += (text.empty() ? "" : ", ") + std::string(view);
  return (views.size() == 1 ? "; it has to be " : "; one of ") + text;
}

}  // namespace fencepost::scenario
