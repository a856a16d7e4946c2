// Result: a value, or the reason why there is none. For bytes, network, files and time saying no;
// what a broker answers is an ErrorCode in a response, not an Error.
#pragma once

#include <cstddef>
#include <new>
#include <optional>
#include <string>
#include <type_traits>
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

// For Result only: these construct and destroy its Error out of line, so that the many error paths
// cost one call each to compile.
namespace result_detail {
[[gnu::cold]] void copy_error(Error* storage, const Error& error);
[[gnu::cold]] void move_error(Error* storage, Error& error) noexcept;
[[gnu::cold]] void destroy_error(Error& error) noexcept;
}  // namespace result_detail

// A union, not a std::variant: nearly every file uses many Result types, and each std::variant
// costs the compiler dozens of class and function instantiations.
template <class T>
class [[nodiscard]] Result {
 public:
  Result(T value) : value_(std::move(value)), is_ok_(true) {}                // NOLINT: by design
  Result(const Error& error) { result_detail::copy_error(&error_, error); }  // NOLINT: by design
  Result(Error&& error) { result_detail::move_error(&error_, error); }       // NOLINT: by design

  Result(const Result& other) requires std::is_copy_constructible_v<T> : is_ok_(other.is_ok_) {
    if (is_ok_)
      ::new (storage()) T(other.value_);
    else
      result_detail::copy_error(&error_, other.error_);
  }
  Result(Result&& other) noexcept(std::is_nothrow_move_constructible_v<T>) { take(other); }
  ~Result() { destroy(); }

  Result& operator=(const Result& other) requires std::is_copy_constructible_v<T> {
    if (this != &other) *this = Result(other);
    return *this;
  }
  // If moving a T throws, the program ends: this would hold neither a value nor an error.
  Result& operator=(Result&& other) noexcept {
    if (is_ok_ && other.is_ok_) {
      value_ = std::move(other.value_);
    } else if (this != &other) {
      destroy();
      take(other);
    }
    return *this;
  }

  bool ok() const { return is_ok_; }
  explicit operator bool() const { return is_ok_; }

  T& value() & { return (FENCEPOST_CHECK(is_ok_), value_); }
  const T& value() const& { return (FENCEPOST_CHECK(is_ok_), value_); }
  T&& value() && { return (FENCEPOST_CHECK(is_ok_), std::move(value_)); }
  T& operator*() & { return value(); }
  const T& operator*() const& { return value(); }
  T&& operator*() && { return std::move(*this).value(); }
  T* operator->() { return &value(); }
  const T* operator->() const { return &value(); }

  const Error& error() const { return (FENCEPOST_CHECK(!is_ok_), error_); }

 private:
  void* storage() { return &error_; }  // both members have this address
  void take(Result& other) {
    is_ok_ = other.is_ok_;
    if (is_ok_)
      ::new (storage()) T(std::move(other.value_));
    else
      result_detail::move_error(&error_, other.error_);
  }
  void destroy() {
    if (is_ok_)
      value_.~T();
    else
      result_detail::destroy_error(error_);
  }

  union {
    T value_;
    Error error_;
  };
  bool is_ok_ = false;
};

template <>
class [[nodiscard]] Result<void> {
 public:
  Result() : state_(std::monostate()) {}
  Result(const Error& error) : state_(error) {}        // NOLINT: by design
  Result(Error&& error) : state_(std::move(error)) {}  // NOLINT: by design

  bool ok() const { return state_.ok(); }
  explicit operator bool() const { return ok(); }
  void value() const { FENCEPOST_CHECK(ok()); }
  const Error& error() const { return state_.error(); }

 private:
  Result<std::monostate> state_;
};

}  // namespace fencepost
