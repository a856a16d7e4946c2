#include "tools/process/scratch_directory.h"
#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>

namespace fencepost::kafka {

Result<std::unique_ptr<ScratchDirectory>> ScratchDirectory::make() {
  const auto failed = [](int code) {
    return Error{ErrorKind::io,
                 std::string("cannot create a directory in TMPDIR: ") + std::strerror(code)};
  };
  std::error_code error;
  std::filesystem::path parent = std::filesystem::temp_directory_path(error);
  if (!error) parent = std::filesystem::absolute(parent, error);
  if (error) return failed(error.value());
  std::string name = parent / "fencepost-kafka-XXXXXX";
  // Kafka would take log.dirs for a list, and write outside the directory.
  if (name.find(',') != std::string::npos)
    return Error{ErrorKind::io, "TMPDIR must not contain a comma"};
  if (mkdtemp(name.data()) == nullptr) return failed(errno);
  std::unique_ptr<ScratchDirectory> directory(new ScratchDirectory());
  directory->path_ = name;
  if (const int code = directory->start_remover(); code != 0) return failed(code);
  return directory;
}

int ScratchDirectory::start_remover() {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) return errno;
  pipe_ = ends[1];
  // The pause lets dying processes finish their last write.
  std::array<std::string, 4> words{
      "/bin/sh", "-c",
      R"(trap '' HUP INT TERM; read -r _; [ -d "$0" ] || exit; sleep 1; rm -rf -- "$0")", path_};
  const std::array<char*, 5> arguments{words[0].data(), words[1].data(), words[2].data(),
                                       words[3].data(), nullptr};
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, ends[0], STDIN_FILENO);
  posix_spawn_file_actions_addclosefrom_np(&files, STDOUT_FILENO);
  posix_spawnattr_t session;
  posix_spawnattr_init(&session);
  posix_spawnattr_setflags(&session, POSIX_SPAWN_SETSID);
  const int code =
      posix_spawn(&remover_, arguments[0], &files, &session, arguments.data(), environ);
  posix_spawnattr_destroy(&session);
  posix_spawn_file_actions_destroy(&files);
  close(ends[0]);
  if (code != 0) remover_ = -1;
  return code;
}

ScratchDirectory::~ScratchDirectory() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
  if (pipe_ >= 0) close(pipe_);
  while (remover_ > 0 && waitpid(remover_, nullptr, 0) < 0 && errno == EINTR) continue;
}

}  // namespace fencepost::kafka
