#include "tools/course/grade/submitted_text.h"

#include <algorithm>

#include "client/text/text_file.h"

namespace fencepost::grade {

std::string submitted_text(std::string_view bytes) {
  using namespace std::string_view_literals;
  // What Windows-1252 has in place of Latin-1's 0x80 to 0xa0.
  constexpr std::u16string_view windows_letters = u"€?‚ƒ„…†‡ˆ‰Š‹Œ?Ž??‘’“”•–—˜™š›œ?žŸ ";
  // The YAML parser decodes UTF-32 itself.
  if (bytes.starts_with("\xff\xfe\0\0"sv) || bytes.starts_with("\0\0"sv)) return std::string(bytes);
  const std::string decoded = client::decode_text(bytes);
  std::string text;
  for (std::size_t i = 0; i < decoded.size(); ++i) {
    const std::size_t index = static_cast<unsigned char>(decoded[i + 1]) & 0x3fU;
    if (decoded[i] == '\xc2' && index < windows_letters.size()) {
      client::append_utf8(text, windows_letters[index]);
      ++i;
    } else if ((i == 0 || decoded[i - 1] == '\n') && decoded.compare(i, 3, "```") == 0) {
      i = std::min(decoded.find('\n', i), decoded.size()) - 1;
    } else {
      text += decoded[i];
    }
  }
  return text;
}

}  // namespace fencepost::grade
