#include "tools/check/wire/http_session.h"

#include <fmt/format.h>
#include <charconv>
#include <limits>

#include "protocol/base/text.h"
#include "tools/check/wire/exchange_names.h"

namespace fencepost::check {

namespace {

constexpr std::size_t http_head_bytes_max = std::size_t{1} << 20;

std::vector<std::string> start_line_words(std::string_view head) {
  return split_at(trimmed(head.substr(0, head.find('\n'))), ' ');
}

// Returns 0 if the head is incomplete. A line may end without its carriage return.
std::size_t http_head_size(std::string_view bytes) {
  for (std::size_t at = 0; (at = bytes.find('\n', at)) != std::string_view::npos;) {
    const std::string_view rest = bytes.substr(++at);
    if (rest.starts_with('\n') || rest.starts_with("\r\n")) return at + rest.find('\n') + 1;
  }
  return 0;
}

}  // namespace

bool starts_http_request(std::string_view bytes) {
  const std::size_t blank = bytes.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ");
  if (blank == 0 || blank == std::string_view::npos) return false;
  if (bytes.find('\n') == std::string_view::npos) return bytes.substr(blank).starts_with(" /");
  const std::vector<std::string> words = start_line_words(bytes);
  return words.size() == 3 && bytes[blank] == ' ' && words[2].starts_with("HTTP/1.");
}

std::map<std::string, std::string> http_headers(std::string_view head) {
  std::map<std::string, std::string> headers;
  for (const std::string& line : split_at(head.substr(head.find('\n') + 1), '\n'))
    if (const std::size_t colon = line.find(':'); colon != std::string::npos)
      headers[lower_case(line.substr(0, colon))] = trimmed(line.substr(colon + 1));
  return headers;
}

bool HttpSession::read(bool is_request, std::string& unread, Pieces& pieces) {
  Stream& stream = is_request ? requests_ : responses_;
  std::string_view rest = unread;
  while (!rest.empty() && stream.stage != Stage::foreign) {
    Piece piece;
    if (stream.stage != Stage::head)
      piece = read_body(stream, rest);
    else if (rest.front() == '\r' || rest.front() == '\n')
      piece.bytes = rest.substr(0, rest.find_first_not_of("\r\n"));
    else if (rest.find('\n') != std::string_view::npos &&
             !(is_request ? starts_http_request(rest) : rest.starts_with("HTTP/1.")))
      stream.stage = Stage::foreign;
    else if (const std::string_view head = rest.substr(0, http_head_size(rest)); !head.empty())
      piece = is_request ? read_request_head(head) : read_response_head(head);
    if (piece.bytes.empty()) break;
    piece.is_partial = is_request && stream.stage != Stage::head &&
                       stream.stage != Stage::foreign &&
                       !http_headers(piece.call.head).contains("expect");
    rest.remove_prefix(piece.bytes.size());
    pieces.push_back(std::move(piece));
  }
  unread.erase(0, unread.size() - rest.size());
  return stream.stage != Stage::foreign && unread.size() <= http_head_bytes_max;
}

Piece HttpSession::read_request_head(std::string_view head) {
  const std::vector<std::string> words = start_line_words(head);
  methods_.push_back(words[0]);
  requests_ = body_after(head, 0);
  return {Piece::Role::head,
          std::string(head),
          http_name(words[0], words[1]),
          {.protocol = Protocol::http,
           .route = http_route(words[0], words[1]),
           .head = std::string(head),
           .data = words[1] + '\n'},
          {},
          requests_.stage == Stage::body && !http_headers(head).contains("expect")};
}

Piece HttpSession::read_response_head(std::string_view head) {
  const std::vector<std::string> words = start_line_words(head);
  const int status = words.size() > 1 ? parse_number<int>(words[1]).value_or(0) : 0;
  if (status / 100 == 1 && status != 101) return {Piece::Role::rest, std::string(head)};
  const std::string method = methods_.empty() ? "" : methods_.front();
  if (!methods_.empty()) methods_.pop_front();
  if (status == 101 || (method == "CONNECT" && status / 100 == 2))
    responses_.stage = Stage::foreign;
  else if (method != "HEAD" && status != 204 && status != 304)
    responses_ = body_after(head, std::numeric_limits<std::uint64_t>::max());
  return {
      Piece::Role::head,
      std::string(head),
      "",
      {.status = std::to_string(status), .effect = status >= 400 ? Effect::refused : Effect::done}};
}

HttpSession::Stream HttpSession::body_after(std::string_view head, std::uint64_t default_size) {
  std::map<std::string, std::string> headers = http_headers(head);
  if (lower_case(headers["transfer-encoding"]).ends_with("chunked")) return {Stage::chunk_size};
  const std::optional<std::uint64_t> size =
      headers.contains("content-length") ? parse_number<std::uint64_t>(headers["content-length"])
                                         : default_size;
  if (!size) return {Stage::foreign};
  return {*size == 0 ? Stage::head : Stage::body, *size};
}

Piece HttpSession::read_body(Stream& stream, std::string_view bytes) {
  if (stream.stage == Stage::body || stream.stage == Stage::chunk) {
    const std::string data(bytes.substr(0, stream.remaining));
    stream.remaining -= data.size();
    if (stream.remaining == 0)
      stream.stage = stream.stage == Stage::body ? Stage::head : Stage::chunk_size;
    return {Piece::Role::rest, data, "", {.data = data}};
  }
  const std::string_view line = bytes.substr(0, bytes.find('\n') + 1);
  if (line.empty()) return {};
  const bool is_blank = trimmed(line).empty();
  if (stream.stage == Stage::trailers && is_blank) stream.stage = Stage::head;
  if (stream.stage == Stage::chunk_size && !is_blank) {
    const std::errc error =
        std::from_chars(line.data(), line.data() + line.size(), stream.remaining, 16).ec;
    stream.stage = error != std::errc()    ? Stage::foreign
                   : stream.remaining == 0 ? Stage::trailers
                                           : Stage::chunk;
  }
  return {Piece::Role::rest, std::string(line)};
}

std::string http_error(std::string_view status, std::string_view reason, bool has_body) {
  const std::string body = fmt::format(R"({{"error":"{}"}})", reason);
  return fmt::format(
      "HTTP/1.1 {} {}\r\n{}Content-Type: application/json\r\nContent-Length: {}\r\nConnection: "
      "close\r\n\r\n{}",
      status, reason,
      status == "429" ? fmt::format("Retry-After: {}\r\n", retry_after.count()) : "", body.size(),
      has_body ? body : "");
}

}  // namespace fencepost::check
