#include "tools/conform/topic_cleaner.h"
#include <csignal>
#include "tools/cli/complain.h"
#include "tools/conform/clean_up.h"

namespace fencepost::tools {

namespace {

volatile std::sig_atomic_t deferred_signal = 0;

void defer_signal(int number) {
  deferred_signal = number;
  std::signal(number, SIG_DFL);
}

}  // namespace

TopicCleaner::TopicCleaner(ClusterOptions cluster, std::string prefix)
    : cluster_(std::move(cluster)), prefix_(std::move(prefix)) {
  for (const int number : {SIGINT, SIGTERM}) std::signal(number, defer_signal);
}

bool TopicCleaner::clean() const {
  const auto command = ClusterCommand::make(cluster_);
  const std::optional<Result<int>> deleted =
      command ? (*command)->run(conform::delete_topics((*command)->cluster(), prefix_))
              : Result<int>(command.error());
  if (deleted && deleted->ok()) return true;
  complain("fencepost run: cannot delete the topics {}*: {}\n", prefix_,
           deleted ? deleted->error().text : "interrupted");
  return false;
}

void TopicCleaner::exit_if_interrupted() const {
  if (deferred_signal == 0) return;
  static_cast<void>(clean());  // it reports its own failure
  std::signal(deferred_signal, SIG_DFL);
  std::raise(deferred_signal);
}

}  // namespace fencepost::tools
