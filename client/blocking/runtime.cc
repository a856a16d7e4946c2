#include "client/blocking/runtime.h"

#include <asio/co_spawn.hpp>
#include <asio/execution.hpp>
#include <asio/post.hpp>
#include <exception>

#include "client/blocking/statuses.h"
#include "protocol/base/terminal_text.h"

namespace fencepost::client {

Runtime::Runtime(const ClientOptions& options, ClientRole role)
    : settings_(resolve_settings(options, role)),
      host_(options.make_host ? options.make_host() : make_thread_host(settings_.transport)),
      cluster_(host_->transport(), clock_, settings_.bootstrap, settings_.cluster),
      group_cluster_(host_->transport(), clock_, settings_.bootstrap, settings_.cluster) {
  TransactionalProducerOptions& producer = settings_.sender.producer;
  producer.pipeline.seed = host_->transport().entropy();
  // The group's generation does the fencing (KIP-447), so any unique id is safe.
  if (role == ClientRole::session && !producer.transactional_id)
    producer.transactional_id = settings_.receiver.membership.member.group_id + "-" +
                                std::to_string(host_->transport().entropy());
  const auto warn = [this](const std::string& text) {
    settings_.on_warning(escape_controls(text));
  };
  cluster_.set_warning_handler(warn);
  group_cluster_.set_warning_handler(warn);
}

void Runtime::stop(Lock& lock) {
  if (monitor_->is_closed()) return;
  monitor_->close();
  lock.unlock();
  host_->stop();
  lock.lock();
  cluster_.close();
  group_cluster_.close();
}

Status Runtime::status() const {
  return settings_.status.ok() && monitor_->is_closed() ? closed_already() : settings_.status;
}

void Runtime::spawn(asio::awaitable<void> task) {
  asio::co_spawn(executor_, std::move(task), [](const std::exception_ptr& thrown) {
    if (thrown) std::rethrow_exception(thrown);
  });
}

}  // namespace fencepost::client
