#include "client/blocking/readiness.h"

#include <fcntl.h>
#include <unistd.h>

namespace fencepost::client {

Readiness::~Readiness() {
  if (!is_open()) return;
  runtime_.monitor()->on_notify(nullptr);
  for (const int end : ends_) close(end);
}

Failure Readiness::open(int& readable) {
  if (runtime_.failure()) return runtime_.failure();
  if (!is_open() && pipe2(ends_.data(), O_CLOEXEC | O_NONBLOCK) != 0)
    return Problem{.detail = "cannot open a pipe: " + std::generic_category().message(errno)};
  runtime_.monitor()->on_notify([this] {
    if (!is_readable_) set(condition_());
  });
  renew();
  readable = ends_[0];
  return {};
}

void Readiness::renew() {
  if (!is_open()) return;
  set(false);
  set(condition_());
}

void Readiness::set(bool is_readable) {
  if (is_readable == is_readable_) return;
  char byte = 0;
  // NOLINTNEXTLINE(clang-analyzer-unix.BlockInCriticalSection): the pipe has O_NONBLOCK
  const ssize_t count = is_readable ? write(ends_[1], &byte, 1) : read(ends_[0], &byte, 1);
  is_readable_ = is_readable && count == 1;
}

}  // namespace fencepost::client
