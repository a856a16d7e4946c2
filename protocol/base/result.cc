#include "protocol/base/result.h"

namespace fencepost {

Error invalid_argument(std::string text) {
  return Error{ErrorKind::invalid_argument, std::move(text), 0, {}};
}

Error malformed(std::string text, std::size_t offset, std::string field) {
  return Error{ErrorKind::malformed, std::move(text), offset, std::move(field)};
}

bool is_retriable(const Error& error) {
  switch (error.kind) {
    case ErrorKind::cannot_connect:
    case ErrorKind::unknown_outcome:
    case ErrorKind::closed:
    case ErrorKind::stalled:
      return true;
    case ErrorKind::malformed:
    case ErrorKind::unsupported_version:
    case ErrorKind::not_encodable:
    case ErrorKind::invalid_argument:
    case ErrorKind::refused:
    case ErrorKind::untrusted:
    case ErrorKind::io:
    case ErrorKind::truncated:
      return false;
  }
  return false;
}

std::string to_string(const Error& error) {
  std::string out = error.text;
  if (!error.field.empty()) out += ", field " + error.field;
  if (error.kind == ErrorKind::malformed) out += ", at byte " + std::to_string(error.offset);
  return out;
}

void result_detail::copy_error(Error* storage, const Error& error) {
  ::new (storage) Error(error);
}

void result_detail::move_error(Error* storage, Error& error) noexcept {
  ::new (storage) Error(std::move(error));
}

void result_detail::destroy_error(Error& error) noexcept {
  error.~Error();
}

}  // namespace fencepost
