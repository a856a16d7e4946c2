#include "tools/course/grade/submitted_text.h"

#include <algorithm>

#include "client/text/text_file.h"
#include "protocol/base/utf8.h"

namespace fencepost::grade {

std::string submitted_text(std::string_view bytes) {
  if (bytes.contains('\0')) return std::string(bytes);
  const std::string lines = client::plain_lines(bytes);
  std::string text;
  for (std::string_view rest = lines; !rest.empty();) {
    if ((text.empty() || text.back() == '\n') && rest.starts_with("```")) {
      rest.remove_prefix(std::min(rest.find('\n'), rest.size()));
      continue;
    }
    const Utf8Character next = utf8_character(rest);
    // Of a broken character, only the first byte is certain to belong to it.
    const std::string_view character = rest.substr(0, next.is_valid ? next.size : 1);
    rest.remove_prefix(character.size());
    if (character == "\u00a0" || character == "\xa0")
      text += ' ';
    else
      text += next.is_valid ? character : "\ufffd";
  }
  return text;
}

}  // namespace fencepost::grade
