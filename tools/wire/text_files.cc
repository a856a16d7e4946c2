#include "tools/wire/text_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "protocol/base/text.h"
#include "protocol/json.h"

namespace fencepost::tools::wire {

namespace {

struct TextLine {
  std::string_view text;
  std::size_t position = 0;
};

// Without blank lines and comments.
std::vector<TextLine> content_lines(std::string_view text) {
  constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
  std::vector<TextLine> lines;
  for (std::size_t at = text.starts_with(byte_order_mark) ? byte_order_mark.size() : 0;
       at < text.size();) {
    const std::size_t end = std::min(text.find_first_of("\r\n", at), text.size());
    const std::string_view line = trimmed(text.substr(at, end - at));
    if (!line.empty() && !line.starts_with('#')) lines.push_back({line, at});
    at = end + 1;
  }
  return lines;
}

std::string json_quoted(std::string_view text) {
  std::string out;
  protocol::append_json_string(out, text);
  return out;
}

// A version, a count, and one entry per line. Every column but "topic" is a number.
Failure decode_checkpoint(Printer& printer, std::string_view text,
                          const std::vector<std::string_view>& columns) {
  if (text.empty()) return std::nullopt;
  const std::vector<TextLine> lines = content_lines(text);
  if (lines.size() < 2 || lines[0].text != "0")
    return malformed("a checkpoint must begin with version 0 and the number of entries");
  for (std::size_t row = 2; row < lines.size(); ++row) {
    const std::vector<std::string> cells = split_at(lines[row].text, ' ');
    std::vector<std::string> members;
    for (std::size_t i = 0; i < columns.size() && cells.size() == columns.size(); ++i) {
      if (columns[i] == "topic")
        members.push_back(R"("topic":)" + json_quoted(cells[i]));
      else if (const auto number = parse_number<std::int64_t>(cells[i]))
        members.push_back(fmt::format(R"("{}":{})", columns[i], *number));
    }
    if (members.size() != columns.size())
      return malformed("expected a line with " + join(columns, ", "), lines[row].position);
    printer.json("{" + join(members, ",") + "}");
  }
  if (parse_number<std::size_t>(lines[1].text) == lines.size() - 2) return std::nullopt;
  return malformed(fmt::format("the entry count is wrong: the file has {}", lines.size() - 2),
                   lines[1].position);
}

Failure decode_offset_checkpoint(Printer& printer, std::string_view text) {
  return decode_checkpoint(printer, text, {"topic", "partition", "offset"});
}

Failure decode_epoch_checkpoint(Printer& printer, std::string_view text) {
  return decode_checkpoint(printer, text, {"leaderEpoch", "startOffset"});
}

Failure decode_key_values(Printer& printer, std::string_view text) {
  std::vector<std::string> members;
  for (const TextLine& line : content_lines(text)) {
    const std::size_t separator = line.text.find_first_of("=:");
    if (separator == std::string_view::npos)
      return malformed("expected a key and a value", line.position);
    members.push_back(json_quoted(trimmed(line.text.substr(0, separator))) + ":" +
                      json_quoted(trimmed(line.text.substr(separator + 1))));
  }
  if (!members.empty()) printer.json("{" + join(members, ",") + "}");
  return std::nullopt;
}

Failure decode_json_file(Printer& printer, std::string_view text) {
  constexpr int nesting_max = 16;  // dump() is recursive
  if (text.empty()) return std::nullopt;
  bool is_too_deep = false;
  const auto is_kept = [&is_too_deep](int depth, nlohmann::json::parse_event_t,
                                      const nlohmann::json&) {
    is_too_deep = is_too_deep || depth > nesting_max;
    return !is_too_deep;
  };
  const auto json = nlohmann::json::parse(text, is_kept, false);
  if (is_too_deep) return malformed("the JSON is nested too deeply");
  if (!json.is_object()) return malformed("expected a JSON object");
  printer.json(json.dump(-1, ' ', /*ensure_ascii=*/true));
  return std::nullopt;
}

}  // namespace

TextFileDecoder find_text_file_decoder(std::string_view name) {
  if (name.ends_with("-offset-checkpoint")) return decode_offset_checkpoint;
  if (name == "leader-epoch-checkpoint") return decode_epoch_checkpoint;
  if (name == "meta.properties" || name == "partition.metadata" || name == ".lock")
    return decode_key_values;
  if (name == "quorum-state" || name == ".kafka_cleanshutdown") return decode_json_file;
  return nullptr;
}

}  // namespace fencepost::tools::wire
