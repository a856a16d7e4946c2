#include "tools/scenario/parse/indentation.h"

#include <algorithm>
#include <string>

#include "protocol/base/text.h"

namespace fencepost::scenario {

namespace {

// Follows the lists and maps that are open, line by line.
class IndentationChecker {
 public:
  // Returns what is wrong with the line, or nothing.
  std::string check(std::string_view line, int number) {
    std::size_t column = line.find_first_not_of(' ');
    if (trimmed(line).empty() || trimmed(line).starts_with('#')) return {};
    if (open_.size() > open_blocks_max) return {};
    if (is_in_text_ && column > open_.back().column) return {};
    is_in_text_ = false;
    if (brackets_ > 0 || quote_ != 0) {
      scan(line);
      return {};
    }
    if (line.find('\t') < line.find_first_not_of(" \t-"))
      return "this line is indented with a tab; indent with spaces, not tabs";
    for (bool is_first = true;; is_first = false) {
      const std::string_view rest = line.substr(std::min(column, line.size()));
      const bool is_item = rest.starts_with("- ") || trimmed(rest) == "-";
      const std::size_t colon = is_item ? 0 : scan(rest);
      if (colon == std::string_view::npos) {
        if (!is_first) note_value(rest);
        return {};
      }
      const Block block{column, is_item, number};
      if (!is_first) open_.push_back(block);
      if (std::string wrong = is_first ? enter(block) : ""; !wrong.empty()) return wrong;
      if (!is_item) {
        note_value(rest.substr(colon + 1));
        return {};
      }
      column = line.find_first_not_of(' ', column + 1);
    }
  }

 private:
  // Deeper files are refused anyway, and each line searches the open blocks.
  static constexpr std::size_t open_blocks_max = 100;

  struct Block {
    std::size_t column = 0;
    bool is_list = false;
    int line = 0;  // of its latest item or key
  };

  // Follows brackets and quotes, and returns the position of the colon after a key.
  std::size_t scan(std::string_view text) {
    std::size_t colon = std::string_view::npos;
    bool is_at_value = true;  // inside a plain text, quotes and brackets mean nothing
    for (std::size_t i = 0; i < text.size(); ++i) {
      const char letter = text[i];
      const bool ends_word = i + 1 == text.size() || text[i + 1] == ' ' || text[i + 1] == '\r';
      if (quote_ != 0) {
        if (letter == '\\' && quote_ == '"') ++i;
        if (letter == quote_) quote_ = 0;
      } else if (letter == '#' && (i == 0 || text[i - 1] == ' ')) {
        break;
      } else if (is_at_value && (letter == '"' || letter == '\'')) {
        quote_ = letter;
      } else if (is_at_value && (letter == '[' || letter == '{')) {
        ++brackets_;
      } else if (brackets_ > 0 && (letter == ']' || letter == '}')) {
        --brackets_;
      } else if (letter == ':' && (ends_word || brackets_ > 0)) {
        if (brackets_ == 0) colon = std::min(colon, i);
        is_at_value = true;
      } else if (letter != ' ') {
        is_at_value = brackets_ > 0 && letter == ',';
      }
    }
    return colon;
  }

  void note_value(std::string_view text) {
    text = trimmed(text);
    if (text.starts_with('&')) text = trimmed(text.substr(std::min(text.find(' '), text.size())));
    expects_block_ = text.empty() || text.starts_with('#');
    is_in_text_ = text.starts_with('|') || text.starts_with('>');
  }

  // Places the item or key that starts a line.
  std::string enter(const Block& block) {
    const bool opens_block =
        open_.empty() ||
        (expects_block_ &&
         (block.column > open_.back().column ||
          (block.column == open_.back().column && block.is_list && !open_.back().is_list)));
    if (opens_block) {
      open_.push_back(block);
      return {};
    }
    const auto distance = [&block](const Block& it) {
      return std::pair(it.is_list != block.is_list,
                       std::max(it.column, block.column) - std::min(it.column, block.column));
    };
    const auto nearest = std::ranges::min_element(open_.rbegin(), open_.rend(), {}, distance);
    if (nearest->is_list != block.is_list)
      return "wrong indentation: this item is not below a key that opens a list";
    if (nearest->column != block.column)
      return "wrong indentation: indent this line by " + std::to_string(nearest->column) +
             " spaces instead of " + std::to_string(block.column) + ", to line up with the " +
             (block.is_list ? "item" : "key") + " in line " + std::to_string(nearest->line);
    nearest->line = block.line;
    open_.erase(nearest.base(), open_.end());
    return {};
  }

  std::vector<Block> open_;
  bool expects_block_ = false;  // the last key or item has no value in its line
  bool is_in_text_ = false;     // after | or >
  int brackets_ = 0;
  char quote_ = 0;
};

}  // namespace

std::optional<Mistake> wrong_indentation(std::string_view text) {
  if (text.find('\0') != std::string_view::npos) return std::nullopt;  // UTF-16
  if (text.starts_with("\xef\xbb\xbf")) text.remove_prefix(3);
  IndentationChecker checker;
  for (int number = 1; !text.empty(); ++number) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    std::string wrong = checker.check(line, number);
    if (wrong.empty()) continue;
    const bool has_tab = line.find('\t') < line.find_first_not_of(" \t-");
    const std::size_t column = has_tab ? line.find('\t') : line.find_first_not_of(' ');
    return Mistake{{number, static_cast<int>(column) + 1}, std::move(wrong)};
  }
  return std::nullopt;
}

void name_wrong_indentation(std::string_view text, std::vector<Mistake>& mistakes) {
  if (mistakes.empty()) return;
  const std::optional<Mistake> wrong = wrong_indentation(text);
  if (wrong && std::ranges::count(mistakes, *wrong) == 0) mistakes.insert(mistakes.begin(), *wrong);
}

}  // namespace fencepost::scenario
