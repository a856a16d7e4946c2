#include "tools/check/secrets.h"

#include <algorithm>
#include <array>
#include <utility>

#include "protocol/base/text.h"

namespace fencepost::check {

namespace {

bool ends_with_secret_name(std::string_view text) {
  constexpr std::array names{"password",   "passwd",  "secret",     "token",      "apikey",
                             "api_key",    "api-key", "access_key", "access-key", "secret_key",
                             "secret-key", "_auth",   "passphrase"};
  return std::ranges::any_of(names, [&](const char* it) { return text.ends_with(it); });
}

bool is_secret_option(std::string_view word) {
  return word.starts_with('-') && !word.starts_with("--no-") &&
         word.find('=') == std::string_view::npos && ends_with_secret_name(word);
}

std::string_view without_trailing(std::string_view text, std::string_view characters) {
  return text.substr(0, text.find_last_not_of(characters) + 1);
}

std::string_view after_last_of(std::string_view text, std::string_view characters) {
  return text.substr(text.find_last_of(characters) + 1);
}

// Whether the text ends with an option that takes a password in this program, but not in others.
bool ends_with_option_of(std::string_view text, std::string_view program, std::string_view option) {
  return text.ends_with(option) &&
         after_last_of(text, "|;&\n").find(program) != std::string_view::npos;
}

// A name before a colon counts only next to a quote, as in JSON or a header, and not in a sentence.
bool announces_secret(std::string_view before) {
  if (before.ends_with("bearer ") || before.ends_with("authorization: basic ") ||
      before.ends_with("authorization: token ") ||
      ends_with_option_of(before, "redis-cli ", " -a ") ||
      ends_with_option_of(before, "redis-cli ", " --pass ") ||
      ends_with_option_of(before, "mysql ", " -p"))
    return true;
  if (before.ends_with(" = ")) return ends_with_secret_name(without_trailing(before, " ="));
  if (before.ends_with('=')) return ends_with_secret_name(before.substr(0, before.size() - 1));
  if (!before.ends_with(' ') && !before.ends_with(':')) return false;
  const std::string_view word = after_last_of(before.substr(0, before.size() - 1), " ");
  if (before.ends_with(' ') && !word.ends_with(':')) return is_secret_option(word);
  const std::string_view head = before.substr(0, before.size() - 1 - word.size());
  if (before.ends_with(':') && (ends_with_option_of(head, "curl ", " -u ") ||
                                ends_with_option_of(head, "curl ", " --user ")))
    return true;
  return word.find_first_of("\"'") != std::string_view::npos &&
         ends_with_secret_name(without_trailing(word, ":\"'\\"));
}

// The size of the secret that starts `rest`, or 0. `before` is in lower case.
std::size_t secret_size(std::string_view before, std::string_view rest) {
  constexpr std::size_t none = std::string_view::npos;
  if (rest.starts_with('$') || rest.starts_with("\"$")) return 0;
  if (before.ends_with(':')) {
    const std::size_t slash = before.find_last_of("/@ ");
    if (slash != none && before.substr(0, slash + 1).ends_with("://")) {
      const std::size_t end = rest.substr(0, rest.find_first_of("/ ")).rfind('@');
      return end == none ? 0 : end;
    }
  }
  if (!announces_secret(before)) return 0;
  const std::string_view quote = rest.substr(0, rest.starts_with("\\\"") ? 2 : 1);
  if (quote.back() != '"' && quote.back() != '\'')
    return std::min(rest.find_first_of(" \t\n&;'\""), rest.size());
  return std::min(rest.find(quote, quote.size()), rest.size() - quote.size()) + quote.size();
}

}  // namespace

std::string without_secrets(std::string_view text) {
  const std::string lower = lower_case(text);
  std::string kept;
  for (std::size_t at = 0; at < text.size();) {
    // MySQL's -P is the port.
    const std::size_t size =
        text.substr(0, at).ends_with(" -P")
            ? 0
            : secret_size(std::string_view(lower).substr(0, at), text.substr(at));
    kept += size > 0 ? "***" : text.substr(at, 1);
    at += std::max<std::size_t>(size, 1);
  }
  return kept;
}

std::vector<std::string> shown_command(std::vector<std::string> words) {
  bool is_secret = false;
  for (std::string& word : words) {
    word = std::exchange(is_secret, is_secret_option(lower_case(word))) ? "***"
                                                                        : without_secrets(word);
  }
  return words;
}

}  // namespace fencepost::check
