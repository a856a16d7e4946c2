// The limits of cgroups, version 1 and 2, read from a made-up /proc and /sys.
#include "client/system/process_limits.h"

#include <sched.h>
#include <unistd.h>
#include <filesystem>
#include <fstream>

#include "tests/catch.h"

namespace fencepost::client {

namespace {

struct SystemFiles {
  ~SystemFiles() {
    std::error_code ignored;
    std::filesystem::remove_all(root, ignored);
  }
  void write(const std::string& path, const std::string& text) const {
    std::filesystem::create_directories((root / path).parent_path());
    std::ofstream(root / path) << text << '\n';
  }

  std::filesystem::path root =
      std::filesystem::temp_directory_path() / ("fencepost-limits-" + std::to_string(getpid()));
};

}  // namespace

TEST_CASE_METHOD(SystemFiles, "The memory limit of a cgroup or of its ancestor is found",
                 "[limits]") {
  const auto [line, file] = GENERATE(table<std::string, std::string>(
      {{"0::/", "memory.max"},
       {"0::/a/b", "a/memory.max"},
       {"5:cpu:/\n4:memory:/docker/c", "memory/memory.limit_in_bytes"}}));
  CHECK(read_memory_use(root).limit_bytes == 0);
  write("proc/self/statm", "900 80 1 1 0 90 0");
  write("proc/self/cgroup", line);
  write("sys/fs/cgroup/a/b/memory.max", "max");
  write("sys/fs/cgroup/" + file, std::to_string(100 * sysconf(_SC_PAGESIZE)));
  CHECK(read_memory_use(root).percent() == 80);
}

TEST_CASE_METHOD(SystemFiles, "The CPU quota of a cgroup or of its ancestor is found", "[limits]") {
  write("proc/self/cgroup", GENERATE("0::/a/b", "3:cpuset:/\n2:cpu,cpuacct:/docker/c"));
  write("sys/fs/cgroup/a/b/cpu.max", "max 100000");
  write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1");
  write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000");
  CHECK(available_cores(root) >= 1);
  write("sys/fs/cgroup/a/cpu.max", "50000 100000");
  write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "50000");
  CHECK(available_cores(root) == 0.5);
}

TEST_CASE_METHOD(SystemFiles, "Only the processors in the affinity count", "[limits]") {
  cpu_set_t before{};
  cpu_set_t one{};
  CPU_SET(static_cast<std::size_t>(sched_getcpu()), &one);
  REQUIRE(sched_getaffinity(0, sizeof(before), &before) == 0);
  REQUIRE(sched_setaffinity(0, sizeof(one), &one) == 0);
  CHECK(available_cores(root) == 1);
  REQUIRE(sched_setaffinity(0, sizeof(before), &before) == 0);
}

}  // namespace fencepost::client
