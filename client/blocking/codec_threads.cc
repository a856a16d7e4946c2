#include "client/blocking/codec_threads.h"

#include <algorithm>
#include <asio/post.hpp>

#include "client/network/background.h"
#include "protocol/records/codecs.h"

namespace fencepost::client {

// Each thread keeps a codec context, which takes tens of MiB at zstd's highest levels.
CodecThreads::CodecThreads(asio::any_io_executor executor)
    : executor_(std::move(executor)),
      threads_max_(std::clamp(std::thread::hardware_concurrency(), 1U, 16U)) {}

void CodecThreads::submit(Job job) {
  std::unique_lock lock(mutex_);
  if (is_stopped_) return;
  if (busy_ + jobs_.size() >= threads_.size() && threads_.size() < threads_max_)
    if (std::thread thread = start_thread([this] { serve(); }); thread.joinable())
      threads_.push_back(std::move(thread));
  if (threads_.empty()) {  // the process can have no further thread
    protocol::Codecs codecs;
    job.work(codecs);
    return asio::post(executor_, std::move(job.done));
  }
  jobs_.push_back(std::move(job));
  lock.unlock();
  has_news_.notify_one();
}

void CodecThreads::serve() {
  protocol::Codecs codecs;
  std::unique_lock lock(mutex_);
  while (true) {
    has_news_.wait(lock, [this] { return is_stopped_ || !jobs_.empty(); });
    if (is_stopped_) return;
    Job job = std::move(jobs_.front());
    jobs_.pop_front();
    ++busy_;
    lock.unlock();
    std::exchange(job.work, nullptr)(codecs);
    asio::post(executor_, std::move(job.done));
    lock.lock();
    --busy_;
  }
}

void CodecThreads::stop() {
  std::unique_lock lock(mutex_);
  is_stopped_ = true;
  std::vector<std::thread> running = std::exchange(threads_, {});
  lock.unlock();
  has_news_.notify_all();
  for (std::thread& it : running) it.join();
}

}  // namespace fencepost::client
