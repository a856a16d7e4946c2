#include "tools/process/this_process.h"

#include <malloc.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <csignal>
#include <fstream>

namespace fencepost::tools {

bool die_with_parent(int parent) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  return getppid() == parent;
}

// closefrom() needs glibc 2.34, and its system call needs Linux 5.9.
void close_files_from(int first) {
  constexpr long close_range_call = 436;  // SYS_close_range, which old headers lack
  if (syscall(close_range_call, first, ~0U, 0) == 0) return;
  for (int file = getdtablesize() - 1; file >= first; --file) close(file);
}

void adopt_orphans() {
  prctl(PR_SET_CHILD_SUBREAPER, 1);
}

std::uint64_t mapped_bytes() {
  std::uint64_t pages = 0;
  std::ifstream("/proc/self/statm") >> pages;
  return pages * static_cast<std::uint64_t>(getpagesize());
}

void tune_heap_for_logs() {
  // Logs are stored in blocks of this size. By default, glibc moves such blocks to its heap once
  // the first is freed, and then keeps a fifth more memory than is in use.
  mallopt(M_MMAP_THRESHOLD, 1 << 20);
  // Keeps this much free memory, which the next large request would only allocate again.
  mallopt(M_TRIM_THRESHOLD, 16 << 20);
}

}  // namespace fencepost::tools
