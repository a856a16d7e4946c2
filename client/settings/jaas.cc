#include "client/settings/jaas.h"

#include <algorithm>
#include <cstdint>

#include "client/text/text_file.h"
#include "protocol/base/text.h"

namespace fencepost::client {

namespace {

class JaasScanner {
 public:
  explicit JaasScanner(std::string_view text) : rest_(text) {}

  bool is_at_end() {
    skip_comments();
    return rest_.empty();
  }

  bool take(char sign) {
    if (is_at_end() || rest_.front() != sign) return false;
    rest_.remove_prefix(1);
    return true;
  }

  // A quoted string, or the text up to one of `ends`.
  Result<std::string> word(std::string_view ends) {
    if (take('"')) return string_until('"');
    if (take('\'')) return string_until('\'');
    if (rest_.starts_with("“") || rest_.starts_with("‘") || rest_.starts_with("„"))
      return invalid_argument("a value is in typographic quotes; use straight quotes (\")");
    std::string text(rest_.substr(0, rest_.find_first_of(ends)));
    if (text.contains("\u00a0")) return invalid_argument("a space is non-breaking; type it again");
    rest_.remove_prefix(text.size());
    return text;
  }

 private:
  void skip_comments() {
    rest_ = trimmed(rest_);
    while (rest_.starts_with("//") || rest_.starts_with("/*")) {
      const std::string_view end = rest_[1] == '/' ? "\n" : "*/";
      const std::size_t at = rest_.find(end, 2);
      rest_ = at == std::string_view::npos ? "" : trimmed(rest_.substr(at + end.size()));
    }
  }

  char next() {
    const char letter = rest_.front();
    rest_.remove_prefix(1);
    return letter;
  }

  // The escapes of java.io.StreamTokenizer.
  void append_escape(std::string& out) {
    const auto is_octal = [this] { return !rest_.empty() && rest_[0] >= '0' && rest_[0] <= '7'; };
    if (!is_octal()) {
      const char letter = next();
      const std::size_t known = std::string_view("abfnrtv").find(letter);
      out += known == std::string_view::npos ? letter : "\a\b\f\n\r\t\v"[known];
      return;
    }
    std::uint32_t code = 0;
    for (int digits = rest_[0] <= '3' ? 3 : 2; digits > 0 && is_octal(); --digits)
      code = code * 8 + static_cast<std::uint32_t>(next() - '0');
    append_utf8(out, code);
  }

  Result<std::string> string_until(char quote) {
    std::string out;
    while (!rest_.empty()) {
      const char letter = next();
      if (letter == quote) return out;
      if (letter == '\\' && !rest_.empty())
        append_escape(out);
      else
        out += letter;
    }
    return invalid_argument("a quoted value has no closing quote");
  }

  std::string_view rest_;
};

Result<JaasEntry> parse_jaas_entry(JaasScanner& scanner) {
  JaasEntry entry;
  while (!scanner.is_at_end() && !scanner.take(';')) {
    Result<std::string> name = scanner.word(" \t\r\n=;");
    if (!name) return name.error();
    if (scanner.take('=')) {
      Result<std::string> value = scanner.word(" \t\r\n;");
      if (!value) return value.error();
      if (!check_utf8(*value)) return invalid_argument("a value is not UTF-8; save it as UTF-8");
      entry.options[*name] = std::move(*value);
    } else if (entry.login_module.empty()) {
      entry.login_module = std::move(*name);
    }
  }
  return entry;
}

// Passes each entry with its section's name to `take`, until that returns false.
template <class Take>
Result<void> read_jaas_sections(std::string_view text, Take take) {
  const std::string lines = plain_lines(text);
  JaasScanner scanner(lines);
  while (!scanner.is_at_end()) {
    const Result<std::string> section = scanner.word(" \t\r\n{");
    if (!section) return section.error();
    if (!scanner.take('{')) return invalid_argument("a section name is not followed by '{'");
    while (!scanner.is_at_end() && !scanner.take('}')) {
      Result<JaasEntry> entry = parse_jaas_entry(scanner);
      if (!entry) return entry.error();
      if (!take(*section, std::move(*entry))) return {};
    }
    scanner.take(';');
  }
  return {};
}

}  // namespace

std::string JaasEntry::option(const std::string& name) const {
  const auto found = options.find(name);
  return found == options.end() ? std::string() : found->second;
}

Result<JaasEntry> parse_jaas(std::string_view text) {
  JaasScanner scanner(text);
  Result<JaasEntry> entry = parse_jaas_entry(scanner);
  // Options behind a stray semicolon count too.
  while (entry.ok() && !scanner.is_at_end()) {
    Result<JaasEntry> more = parse_jaas_entry(scanner);
    if (!more) break;
    entry->options.merge(more->options);
  }
  return entry;
}

Result<JaasEntry> parse_jaas_file(std::string_view text) {
  Result<JaasEntry> found = invalid_argument("there is no KafkaClient section");
  const Result<void> read = read_jaas_sections(text, [&](std::string_view section, JaasEntry it) {
    if (section == "KafkaClient") found = std::move(it);
    return !found.ok();
  });
  if (!read) return read.error();
  return found;
}

Result<std::vector<JaasEntry>> parse_jaas_server_file(std::string_view text) {
  std::vector<JaasEntry> entries;
  const Result<void> read = read_jaas_sections(text, [&](std::string_view section, JaasEntry it) {
    if (section.ends_with("KafkaServer")) entries.push_back(std::move(it));
    return true;
  });
  if (!read) return read.error();
  return entries;
}

}  // namespace fencepost::client
