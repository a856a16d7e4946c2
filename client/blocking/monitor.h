// The one lock of a blocking client. Application threads and the I/O thread take turns with the
// coroutine objects under it, so a record never has to be handed from one thread to another.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <vector>

#include <exception>
#include "protocol/base/time.h"

namespace fencepost::client {

using Lock = std::unique_lock<std::mutex>;

// A caller's timeout, limited so that no sum of times overflows.
Duration bounded(std::chrono::milliseconds timeout);

// Runs the application's code without the lock, and returns what it has thrown.
std::exception_ptr run_unlocked(Lock& lock, const std::function<void()>& function);

// What all clients know of an application's thread. Its address identifies that thread.
struct CallingThread {
  // It runs a rebalance callback in the middle of a batch. A producer need not know that consumer.
  bool has_unfinished_batch = false;
  static inline std::atomic<std::uint64_t> count = 0;
  std::uint64_t number = ++count;  // a later thread may get the same address, but not this
};

// Stands in for the operating system's scheduler. Only one thread or handler runs at a time.
class Scheduler {
 public:
  virtual ~Scheduler() = default;
  // Lets other threads and handlers run before a call.
  virtual void preempt() = 0;
  // Suspends the calling thread until the timeout has passed, or until the condition holds when the
  // thread gets its turn.
  virtual void block(Duration timeout, const std::function<bool()>& condition) = 0;
  // Gives a turn to the threads whose condition holds now.
  virtual void notify() = 0;
  // Never null.
  [[nodiscard]] virtual CallingThread* current_thread() = 0;
};

class Monitor {
 public:
  explicit Monitor(Scheduler* scheduler = nullptr) : scheduler_(scheduler) {}

  // For application threads. Inside run_nested(), the result does not own the lock.
  Lock enter() {
    if (is_nested()) return {mutex_, std::defer_lock};
    if (scheduler_ != nullptr) scheduler_->preempt();
    if (is_wanted_.load(std::memory_order_relaxed)) const std::lock_guard queue(turnstile_);
    return Lock(mutex_);
  }
  // For the I/O thread, which a loop of send() calls would otherwise starve.
  Lock enter_first();

  [[nodiscard]] CallingThread* current_thread() const;
  // Whether the calling thread is inside run_nested().
  [[nodiscard]] bool is_nested() const {
    const void* const thread = nested_thread_.load(std::memory_order_relaxed);
    return thread != nullptr && thread == current_thread();
  }

  // The rest needs the lock.

  // Releases the lock until the condition holds, the timeout passes or close() is called. Returns
  // the condition. Other threads evaluate it too, under the lock.
  bool wait(Lock& lock, Duration timeout, const std::function<bool()>& condition);
  // The same, but close() does not end it.
  bool wait_beyond_close(Lock& lock, Duration timeout, const std::function<bool()>& condition);
  // Runs the application's code with the lock held, and drops its exceptions. If it calls this
  // client, that must neither wait nor change anything.
  void run_nested(const std::function<void()>& function);
  // Lets other threads in while the function runs.
  void step_out(const std::function<void()>& function);
  // Wakes the threads whose condition holds now. The I/O thread calls it after every handler.
  void notify();
  // The function runs in every notify().
  void on_notify(std::function<void()> function) { on_notify_ = std::move(function); }
  void close();
  [[nodiscard]] bool is_closed() const { return is_closed_; }

 private:
  struct Waiter {
    const std::function<bool()>& condition;
    std::condition_variable woken = {};
  };

  Scheduler* scheduler_;
  std::mutex mutex_;
  std::mutex turnstile_;  // held by the I/O thread while it waits for mutex_
  std::atomic<bool> is_wanted_ = false;
  std::vector<Waiter*> waiters_;
  std::atomic<const void*> nested_thread_ = nullptr;
  std::function<void()> on_notify_;
  bool is_closed_ = false;
};

}  // namespace fencepost::client
