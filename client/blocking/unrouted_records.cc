#include "client/blocking/unrouted_records.h"

#include "protocol/records/borrowed_bytes.h"

namespace fencepost::client {

OutgoingRecord UnroutedRecords::Entry::address() const {
  return {.topic = topic,
          .key = record.key ? NullableBytes(record.key->text()) : std::nullopt,
          .partition = partition};
}

void UnroutedRecords::add(const OutgoingRecord& address, const protocol::NewRecord& borrowed,
                          DeliveryCallback callback) {
  protocol::NewRecord copy = borrowed;
  protocol::take_ownership(copy);
  copy.timestamp = address.timestamp.value_or(to_timestamp(runtime_.clock().wall_time()));
  entries_.push_back({std::string(address.topic), address.partition, std::move(copy),
                      std::move(callback), runtime_.now()});
  bytes_ += size_of(borrowed);
  router_.start_lookup(runtime_.now() + timeout_);
  if (!router_.is_looking_up())
    pass_on(std::prev(entries_.end()), router_.why_unknown(address));
  else if (!std::exchange(is_watching_, true))
    runtime_.spawn(watch());
}

asio::awaitable<void> UnroutedRecords::watch() {
  Event& ended = router_.lookup_ended();
  while (!entries_.empty()) {
    const Entry& oldest = entries_.front();
    if (ended.is_set()) {
      ended.reset();
      sweep();
    } else if (runtime_.now() < oldest.since + timeout_) {
      co_await wait_until(ended, runtime_.clock(), oldest.since + timeout_);
    } else {
      pass_on(entries_.begin(), runtime_.timed_out("no metadata of topic " + oldest.topic +
                                                       " came within delivery.timeout.ms",
                                                   oldest.since));
    }
  }
  is_watching_ = false;
}

void UnroutedRecords::sweep() {
  seen_changes_ = runtime_.cluster().leader_changes();
  for (auto next = entries_.begin(); next != entries_.end();) {
    const Place it = next++;
    if (router_.knows(it->address()))
      pass_on(it, {});
    else if (!router_.is_looking_up())
      pass_on(it, router_.why_unknown(it->address()));
  }
}

void UnroutedRecords::fail_all(const Problem& problem) {
  while (!entries_.empty()) pass_on(entries_.begin(), problem);
}

void UnroutedRecords::pass_on(Place entry, const Failure& failure) {
  bytes_ -= size_of(entry->record);
  sink_(*entry, failure);
  entries_.erase(entry);
}

}  // namespace fencepost::client
