#include "tools/process/write_stall.h"

#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fstream>
#include <future>
#include <utility>

#include "protocol/base/text.h"
#include "tools/process/process_tree.h"

namespace fencepost::tools {

namespace {

// The start of the kernel's ptrace_syscall_info, which the C libraries declare in different ways.
struct TracedCall {
  std::uint8_t stage = 0;  // 1 at the entry of a call
  std::uint32_t architecture = 0;
  std::array<std::uint64_t, 2> pointers{};
  std::int64_t number = 0;
  std::array<std::uint64_t, 3> arguments{};
};

bool trace_request(long request, long thread, std::uintptr_t address = 0, std::uintptr_t data = 0) {
  return syscall(SYS_ptrace, request, thread, address, data) >= 0;
}

template <class Value>
bool trace_query(long request, long thread, Value& value) {
  return trace_request(request, thread, sizeof value, reinterpret_cast<std::uintptr_t>(&value));
}

std::string written_data(long thread, const TracedCall& call) {
  constexpr std::size_t data_bytes_max = std::size_t{64} << 10;
  std::ifstream memory("/proc/" + std::to_string(thread) + "/mem", std::ios::binary);
  const auto bytes_at = [&](std::uint64_t address, std::size_t size) {
    std::string bytes(std::min(size, data_bytes_max), '\0');
    memory.seekg(static_cast<std::streamoff>(address)).read(bytes.data(), std::ssize(bytes));
    return memory ? bytes : std::string();
  };
  const auto [file, address, count] = call.arguments;
  if (call.number == SYS_sendfile) return "";
  if (call.number == SYS_write || call.number == SYS_pwrite64) return bytes_at(address, count);
  const std::string parts = bytes_at(address, count * sizeof(iovec));
  std::string data;
  for (std::size_t at = 0; at < parts.size(); at += sizeof(iovec)) {
    iovec part{};
    std::memcpy(&part, &parts[at], sizeof part);
    data += bytes_at(reinterpret_cast<std::uintptr_t>(part.iov_base),
                     std::min(part.iov_len, data_bytes_max - data.size()));
  }
  return data;
}

// It polls and never calls waitpid(), which would take exit codes away from ChildProcess.
class FileWriteTracer {
 public:
  FileWriteTracer(int root, std::filesystem::path ignored_folder, WriteStall::Choice is_chosen)
      : is_chosen_(std::move(is_chosen)), ignored_folder_(std::move(ignored_folder)) {
    constexpr std::uintptr_t options =
        PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK;
    for (const int process : read_process_tree(root).processes) {
      std::error_code gone;
      const std::string tasks = "/proc/" + std::to_string(process) + "/task";
      for (std::filesystem::directory_iterator it(tasks, gone), end; !gone && it != end;
           it.increment(gone)) {
        const long thread = parse_number<long>(it->path().filename().native()).value_or(0);
        if (trace_request(PTRACE_SEIZE, thread, 0, options) &&
            trace_request(PTRACE_INTERRUPT, thread))
          last_calls_[thread] = -1;
        else
          note_failure(errno);
      }
    }
    // EPERM also comes from a thread that has ended, or that is traced through its creator.
    if (!last_calls_.empty() || read_process_tree(root).memory_bytes == 0) refusal_.clear();
  }

  [[nodiscard]] const std::filesystem::path& held_file() const { return held_file_; }
  [[nodiscard]] std::error_code refusal() const { return refusal_; }

  // Lets each stopped thread go on, except the held one. Returns false if none had stopped.
  bool resume_threads() {
    bool has_resumed = false;
    for (auto& [thread, last_call] : last_calls_) {
      siginfo_t stop{};
      if (thread == held_thread_ || !trace_query(PTRACE_GETSIGINFO, thread, stop)) continue;
      const bool is_call = stop.si_code == (SIGTRAP | 0x80);
      const int event = stop.si_code > 0 ? stop.si_code >> 8 : 0;
      if (long child = 0; event >= PTRACE_EVENT_FORK && event <= PTRACE_EVENT_CLONE &&
                          trace_query(PTRACE_GETEVENTMSG, thread, child))
        last_calls_[child] = -1;
      if (is_call && held_thread_ == 0 && holds(thread, last_call)) continue;
      const int signal = is_call || event != 0 ? 0 : stop.si_signo;
      has_resumed |= trace_request(held_thread_ == 0 ? PTRACE_SYSCALL : PTRACE_DETACH, thread, 0,
                                   static_cast<std::uintptr_t>(signal));
    }
    return has_resumed;
  }

 private:
  void note_failure(int error) {
    if (error != ESRCH) refusal_ = {error, std::generic_category()};
  }

  bool holds(long thread, std::int64_t& last_call) {
    constexpr long get_syscall_info = 0x420e;  // since Linux 5.3
    TracedCall call;
    if (!trace_query(get_syscall_info, thread, call)) note_failure(errno);
    if (call.stage != 1) return false;
    // A database writes the pages of one transaction with several pwrite calls in a row.
    const bool is_repeated = std::exchange(last_call, call.number) == call.number;
    constexpr std::array writes{SYS_write, SYS_writev, SYS_pwritev, SYS_pwritev2, SYS_sendfile};
    if (std::ranges::count(writes, call.number) == 0 &&
        (call.number != SYS_pwrite64 || is_repeated))
      return false;
    std::error_code gone;
    const std::filesystem::path file = std::filesystem::read_symlink(
        "/proc/" + std::to_string(thread) + "/fd/" + std::to_string(call.arguments[0]), gone);
    if (!is_regular_file(file, gone) || equivalent(file.parent_path(), ignored_folder_, gone) ||
        !is_chosen_({file, file_size(file, gone) == 0, written_data(thread, call)}))
      return false;
    held_thread_ = thread;
    held_file_ = file;
    return true;
  }

  WriteStall::Choice is_chosen_;
  std::filesystem::path ignored_folder_;
  std::map<long, std::int64_t> last_calls_;  // by traced thread
  long held_thread_ = 0;
  std::filesystem::path held_file_;
  std::error_code refusal_;
};

}  // namespace

WriteStall::WriteStall(int process, const std::filesystem::path& ignored_folder,
                       const Choice& is_chosen) {
  const auto attached = std::make_shared<std::promise<void>>();
  tracer_ = std::jthread([=, this](const std::stop_token& stop) {
    FileWriteTracer tracer(process, ignored_folder, is_chosen);
    refusal_ = tracer.refusal();
    attached->set_value();
    for (int pause_us = 0; !stop.stop_requested();) {
      pause_us = tracer.resume_threads() ? 10 : std::min(2 * pause_us + 10, 2000);
      std::this_thread::sleep_for(std::chrono::microseconds(pause_us));
      const std::scoped_lock lock(mutex_);
      file_ = tracer.held_file();
      refusal_ = tracer.refusal();
    }
  });
  attached->get_future().wait();
}

std::error_code WriteStall::refusal() const {
  const std::scoped_lock lock(mutex_);
  return refusal_;
}

std::filesystem::path WriteStall::file() const {
  const std::scoped_lock lock(mutex_);
  return file_;
}

}  // namespace fencepost::tools
