#include "client/blocking/codec_threads.h"

#include <algorithm>
#include <asio/post.hpp>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <optional>

#include "client/network/background.h"
#include "protocol/records/codecs.h"

namespace fencepost::client {

struct CodecThreads::Queue {
  void serve();

  std::mutex mutex;
  std::condition_variable has_news;
  std::optional<asio::any_io_executor> executor;  // until stop()
  std::deque<Job> jobs;
  std::size_t busy = 0;
};

void CodecThreads::Queue::serve() {
  protocol::Codecs codecs;
  std::unique_lock lock(mutex);
  while (true) {
    has_news.wait(lock, [this] { return !executor || !jobs.empty(); });
    if (!executor) return;
    Job job = std::move(jobs.front());
    jobs.pop_front();
    ++busy;
    lock.unlock();
    std::exchange(job.work, nullptr)(codecs);
    lock.lock();
    --busy;
    if (executor) asio::post(*executor, std::move(job.done));
  }
}

// Each thread keeps a codec context, which takes tens of MiB at zstd's highest levels.
CodecThreads::CodecThreads(asio::any_io_executor executor)
    : queue_(std::make_shared<Queue>()),
      threads_max_(std::clamp(std::thread::hardware_concurrency(), 1U, 16U)) {
  queue_->executor = std::move(executor);
}

void CodecThreads::submit(Job job) {
  std::unique_lock lock(queue_->mutex);
  if (!queue_->executor) return;
  if (queue_->busy + queue_->jobs.size() >= threads_.size() && threads_.size() < threads_max_)
    if (std::thread thread = start_thread([queue = queue_] { queue->serve(); }); thread.joinable())
      threads_.push_back(std::move(thread));
  if (threads_.empty()) {  // the process can have no further thread
    protocol::Codecs codecs;
    job.work(codecs);
    return asio::post(*queue_->executor, std::move(job.done));
  }
  queue_->jobs.push_back(std::move(job));
  lock.unlock();
  queue_->has_news.notify_one();
}

void CodecThreads::stop() {
  std::unique_lock lock(queue_->mutex);
  queue_->executor.reset();
  queue_->jobs.clear();
  const bool is_busy = queue_->busy > 0;
  std::vector<std::thread> running = std::exchange(threads_, {});
  lock.unlock();
  queue_->has_news.notify_all();
  for (std::thread& it : running) is_busy ? it.detach() : it.join();
}

}  // namespace fencepost::client
