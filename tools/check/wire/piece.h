// A part of what travels between the program and a dependency. It never spans two HTTP messages,
// and never splits a message of a database.
#pragma once

#include <algorithm>
#include <deque>
#include <optional>

#include "protocol/base/text.h"
#include "tools/check/wire/call.h"

namespace fencepost::check {

struct Piece {
  enum class Role {
    turn,  // begins a request or response if the other side has sent last
    head,  // begins a request, or its final response
    rest,  // begins nothing: a body, an interim response, or the end of the stream
  };

  Role role = Role::rest;
  std::string bytes = {};  // empty: the end of the stream
  std::string name = {};   // of the exchange that a request would begin
  Call call = {};
  // For a database: where the first statement that can fail starts in `bytes`.
  std::optional<std::size_t> conflict_at = {};
  bool precedes_body = false;  // an HTTP head whose body follows without a wait for the server
  bool is_partial = false;     // more of its HTTP request follows without such a wait

  // A batch is named by its first three kinds of statement.
  void add_name(const std::string& statement) {
    const std::vector<std::string> names = split_at(name, ',');
    if (names.size() < 3 && std::ranges::count(names, statement) == 0)
      name += (name.empty() ? "" : ",") + statement;
  }
};
using Pieces = std::deque<Piece>;

// A longer message of a database ends the reading of its connection.
constexpr std::size_t message_bytes_max = std::size_t{64} << 20;

// Removes that many bytes, or all.
inline std::string_view take_leading(std::string_view& bytes, std::size_t size) {
  const std::string_view taken = bytes.substr(0, size);
  bytes.remove_prefix(taken.size());
  return taken;
}

inline std::string_view take_c_string(std::string_view& bytes) {
  const std::string_view text = take_leading(bytes, bytes.find('\0'));
  take_leading(bytes, 1);
  return text;
}

inline std::uint64_t little_endian_value(std::string_view bytes) {
  std::uint64_t value = 0;
  for (auto it = bytes.rbegin(); it != bytes.rend(); ++it)
    value = value << 8 | static_cast<unsigned char>(*it);
  return value;
}

inline std::string little_endian_bytes(std::uint64_t value, std::size_t size) {
  std::string bytes;
  for (; bytes.size() < size; value >>= 8) bytes += static_cast<char>(value & 0xff);
  return bytes;
}

}  // namespace fencepost::check
