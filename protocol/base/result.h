// Result: a value, or the reason why there is none. For bytes, network, files and time saying no;
// what a broker answers is an ErrorCode in a response, not an Error.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "protocol/base/check.h"

namespace fencepost {

enum class ErrorKind {
  malformed,            // bytes that are not what they should be
  unsupported_version,  // a version that the message, the broker or the client does not have
  not_encodable,        // a value that this version cannot carry
  invalid_argument,     // what a person wrote (command line, scenario file) is wrong
  cannot_connect,       // no connection; nothing was sent
  unknown_outcome,      // sent, and no answer came: it may or may not have taken effect
  closed,               // the connection was closed before anything was sent
  stalled,              // no progress within the stated time
  refused,              // the cluster says no until somebody changes an ACL, a topic or a setting
  untrusted,            // one side does not take the other's certificate
  io,                   // a file could not be read or written
  truncated,            // the log lost records that were already read or acknowledged
};

// What went wrong and where.
struct Error {
  ErrorKind kind = ErrorKind::malformed;
  std::string text;        // one sentence, without a full stop
  std::size_t offset = 0;  // byte offset in the input, where there is one
  std::string field;       // path of the field, as in the message's JSON form; empty if none

  bool operator==(const Error&) const = default;
};

// For what a person wrote and nobody can take.
Error invalid_argument(std::string text);
// For bytes that cannot be read; where, and in which field, as far as it is known.
Error malformed(std::string text, std::size_t offset = 0, std::string field = {});
// Whether the same may succeed later; protocol::is_retriable() says it of a broker's answer.
bool is_retriable(const Error& error);
// One line: the text, with field and offset where the kind has them.
std::string to_string(const Error& error);

template <class T>
class [[nodiscard]] Result {
 public:
  Result(T value) : state_(std::in_place_index<0>, std::move(value)) {}      // NOLINT: by design
  Result(Error error) : state_(std::in_place_index<1>, std::move(error)) {}  // NOLINT: by design

  bool ok() const { return state_.index() == 0; }
  explicit operator bool() const { return ok(); }

  T& value() & { return (FENCEPOST_CHECK(ok()), *std::get_if<0>(&state_)); }
  const T& value() const& { return (FENCEPOST_CHECK(ok()), *std::get_if<0>(&state_)); }
  T&& value() && { return (FENCEPOST_CHECK(ok()), std::move(*std::get_if<0>(&state_))); }
  T& operator*() & { return value(); }
  const T& operator*() const& { return value(); }
  T&& operator*() && { return std::move(*this).value(); }
  T* operator->() { return &value(); }
  const T* operator->() const { return &value(); }

  const Error& error() const { return (FENCEPOST_CHECK(!ok()), *std::get_if<1>(&state_)); }

 private:
  std::variant<T, Error> state_;
};

template <>
class [[nodiscard]] Result<void> {
 public:
  Result() = default;
  Result(Error error) : error_(std::move(error)) {}  // NOLINT: by design

  bool ok() const { return !error_.has_value(); }
  explicit operator bool() const { return ok(); }
  void value() const { FENCEPOST_CHECK(ok()); }
  const Error& error() const { return (FENCEPOST_CHECK(error_.has_value()), *error_); }

 private:
  std::optional<Error> error_;
};

}  // namespace fencepost
