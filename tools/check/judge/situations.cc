#include "tools/check/judge/situations.h"

namespace fencepost::check {

using protocol::ApiKey;
using protocol::ErrorCode;

namespace {

bool has_received(const Scene& scene, std::initializer_list<ErrorCode> errors) {
  return any_in(scene.after(), [&](const Entry& it) {
    return it.delivered_at && it.response && std::ranges::count(errors, it.response->error) > 0;
  });
}

bool has_fetched_input(const Scene& scene, const std::function<bool(const FetchedRange&)>& fits) {
  return any_in(scene.after(), [&](const Entry& entry) {
    return entry.delivered_at && std::ranges::any_of(entry.fetched, [&](const FetchedRange& it) {
             return scene.run().options.is_input(it.partition.topic) && fits(it);
           });
  });
}

bool is_unanswered(const Entry* request) {
  return request != nullptr && request->is_closed;
}

// A client that refreshes its metadata in time never sees an error.
bool has_changed_broker(const Scene& scene, std::initializer_list<ApiKey> apis) {
  std::map<std::string, int> brokers;
  for (const SharedEntry& it : scene.run().history) {
    if (!it->succeeded() || std::ranges::count(apis, it->request.api_key) == 0) continue;
    std::string key(to_string(it->request.api_key));
    if (!it->request.partitions.empty())
      key += fencepost::to_string(it->request.partitions.front().partition);
    else if (is_fetch(it->request.api_key))
      continue;
    const int earlier = std::exchange(brokers[key], it->broker);
    if (it->at > scene.strike().at && earlier != 0 && earlier != it->broker) return true;
  }
  return false;
}

}  // namespace

namespace shows {

bool aborted_input(const Scene& scene) {
  return has_fetched_input(scene, [](const FetchedRange& it) { return it.is_transactional; });
}

bool open_input(const Scene& scene) {
  return any_in(scene.after(), [&](const Entry& entry) {
    return entry.delivered_at && std::ranges::any_of(entry.unstable, [&](const auto& it) {
             return scene.run().options.is_input(it.first.topic);
           });
  });
}

bool compressed_input(const Scene& scene, protocol::CompressionType codec) {
  const int id = static_cast<int>(codec);
  return has_fetched_input(scene, [id](const FetchedRange& it) { return it.compression_id == id; });
}

bool edited_fetch(const Scene& scene) {
  return any_in(scene.after(), [](const Entry& it) { return it.is_edited && it.delivered_at; });
}

bool position_deleted(const Scene& scene) {
  return has_received(scene, {ErrorCode::offset_out_of_range});
}

bool added_partition(const Scene& scene) {
  return has_fetched_input(scene, [&](const FetchedRange& it) {
    return is_added_late(it.partition, scene.run().options);
  });
}

bool newer_record(const Scene& scene) {
  const std::optional<Scene> next = scene.next();
  return next && next->target() != nullptr && next->target()->is_overtaken;
}

bool backlog(const Scene& scene) {
  const std::optional<Scene> next = scene.next();
  const Entry* burst = first_in(scene.after(), [&](const Entry& it) {
    return it.kind == EntryKind::input && it.input_count >= scene.run().burst_needed;
  });
  if (burst == nullptr || !has_fetched_input(scene, [](const FetchedRange&) { return true; }))
    return false;
  return !next || next->target() == nullptr || burst->at <= next->strike().at;
}

bool busy(const Scene& scene) {
  const std::optional<Scene> next = scene.next();
  if (!next || any_in(scene.after(), has_mark(Mark::starved))) return false;
  Duration moment = next->strike().at;
  if (has_trait(next->fault().action, Trait::rebalances)) {
    const Entry* notice = next->rebalance_notice();
    if (notice == nullptr) return false;
    moment = notice->delivered_at.value_or(notice->at);
  }
  return scene.has_uncommitted_work(next->strike().process, moment);
}

bool cold_start(const Scene& scene) {
  const Scene last = scene.next().value_or(scene);
  bool has_offsets = false;
  return !any_in(last.before(), [&](const Entry& it) {
    has_offsets |=
        it.is(ApiKey::offset_commit) || it.is(ApiKey::txn_offset_commit) || it.finishes_records();
    return has_offsets && is_accepted_commit(it) && &it != last.target();
  });
}

bool successor(const Scene& scene) {
  return any_in(scene.after(), has_mark(Mark::started));
}

bool restart(const Scene& scene) {
  return successor(scene) && any_in(scene.run().history, [&](const Entry& it) {
           return it.is_sigterm && it.process == scene.strike().process;
         });
}

bool kill(const Scene& scene) {
  return successor(scene) && (scene.target() == nullptr || is_unanswered(scene.target()));
}

bool error(const Scene& scene) {
  const Entry* it = scene.target();
  return it != nullptr && !it->is_closed &&
         (it->delivery == Delivery::unanswered || it->call.effect != Effect::done ||
          (it->response && !it->succeeded()));
}

bool unknown_outcome(const Scene& scene) {
  return is_unanswered(scene.target());
}

bool lost_session(const Scene& scene) {
  return has_received(scene, {ErrorCode::unknown_member_id, ErrorCode::illegal_generation,
                              ErrorCode::fenced_member_epoch, ErrorCode::fenced_instance_id});
}

bool lost_transaction(const Scene& scene) {
  return has_received(scene, {ErrorCode::producer_fenced, ErrorCode::invalid_producer_epoch,
                              ErrorCode::invalid_txn_state, ErrorCode::transaction_abortable});
}

bool new_coordinator(const Scene& scene) {
  return has_received(scene, {ErrorCode::not_coordinator}) ||
         has_changed_broker(scene, {ApiKey::offset_commit, ApiKey::end_txn});
}

bool new_leader(const Scene& scene) {
  return has_received(scene, {ErrorCode::not_leader_or_follower, ErrorCode::fenced_leader_epoch}) ||
         has_changed_broker(scene, {ApiKey::produce, ApiKey::fetch, ApiKey::share_fetch});
}

bool lost_broker(const Scene& scene) {
  return scene.completion() != nullptr && is_unanswered(scene.target());
}

// The news may have to wait behind the fault's request, on their common connection.
bool rebalance(const Scene& scene) {
  const Entry* notice = scene.rebalance_notice();
  if (notice == nullptr) return false;
  const Entry* target = scene.target();
  return (target != nullptr && notice->issued_at() <= target->delivered_at.value_or(target->at)) ||
         scene.has_uncommitted_work(notice->process, notice->delivered_at.value_or(notice->at));
}

bool zombie(const Scene& scene) {
  const Options& options = scene.run().options;
  if (scene.completion() == nullptr) return false;
  const bool has_worked = any_in(scene.during(), [&](const Entry& it) {
    if (it.slot != Slot::b) return false;
    return must_successor_commit(scene.run()) ? is_accepted_commit(it)
                                              : it.has_fetched_records() || it.is(ApiKey::produce);
  });
  const bool is_locked_out =
      scene.length() >= options.hold_limit() || any_in(scene.during(), has_mark(Mark::ended));
  return has_worked || (options.has_outside_state() && is_locked_out);
}

bool slow_response(const Scene& scene) {
  const Entry* it = scene.target();
  return it != nullptr && (it->is_closed || it->delivered_at.value_or(it->at) - scene.strike().at >=
                                                milliseconds(1000));
}

bool timeout(const Scene& scene) {
  const Entry* target = scene.target();
  if (target == nullptr) return false;
  const Duration end = scene.completion() != nullptr ? scene.completion()->at : Duration::max();
  return (target->is_closed && target->at <= end) || any_in(scene.during(), [&](const Entry& it) {
           return it.process == target->process &&
                  (it.mark == Mark::ended || it.request.is_commit == false);
         });
}

bool outlasted_retries(const Scene& scene) {
  return scene.target() != nullptr && scene.target()->is_obstructed &&
         (any_in(scene.during(), has_mark(Mark::ended)) || scene.has_committed_past() ||
          scene.has_led_to_next() || scene.length() >= scene.run().options.hold_limit());
}

bool failing_record(const Scene& scene) {
  if (scene.target() == nullptr || !scene.target()->poisoned) return false;
  const std::optional<Scene> next = scene.next();
  if (!next || !lasts_through(scene.fault(), next->fault())) return outlasted_retries(scene);
  const bool was_refused = any_in(scene.after(), [](const Entry& it) {
    return it.is_obstructed &&
           (it.call.effect == Effect::refused || it.acks == 0 || (it.response && !it.succeeded()));
  });
  const TopicRecord& record = *scene.target()->poisoned;
  bool is_unfinished = any_in(next->after(), [](const Entry& it) { return it.is_obstructed; });
  for (const OffsetRange& it : next->in_flight())
    is_unfinished |=
        it.partition == record.partition && it.begin <= record.offset && record.offset < it.end;
  return was_refused && is_unfinished;
}

bool failing_shutdown(const Scene& scene) {
  return scene.target() != nullptr && scene.target()->is_obstructed &&
         any_in(scene.during(), has_mark(Mark::ended)) && successor(scene);
}

bool late_end(const Scene& scene) {
  bool is_open = false;
  for (const SharedEntry& it : scene.during())
    if (it->succeeded() && (it->is(ApiKey::produce) || it->is(ApiKey::end_txn)))
      is_open = it->is(ApiKey::produce);
  return is_open && scene.completion() != nullptr;
}

bool unreplicated_write(const Scene& scene) {
  const Entry* it = scene.target();
  return it != nullptr && scene.completion() != nullptr &&
         it->delivery != Delivery::never_arrived &&
         (it->acks < 0 || it->at <= scene.completion()->at);
}

// Offsets that it lists for the topic tell the program of the transaction, or hide it.
bool blocked_restore(const Scene& scene) {
  const Entry* killed = first_in(scene.during(), has_mark(Mark::killed));
  const Entry* write = scene.target();
  if (killed == nullptr || write == nullptr || !write->succeeded()) return false;
  const bool is_committed =
      write->request.transactional_id.empty() || any_in(scene.during(), [&](const Entry& it) {
        return is_accepted_commit(it) && it.at <= killed->at;
      });
  const std::string named = scene.fault().point.value_or(Point()).topic;
  const std::string& topic =
      named.empty() && !write->request.topics.empty() ? write->request.topics.front() : named;
  return is_committed && any_in(scene.during(), [&](const Entry& it) {
           if (it.process == killed->process || !it.delivered_at) return false;
           return (it.is(ApiKey::list_offsets) &&
                   std::ranges::count(it.request.topics, topic) > 0) ||
                  std::ranges::any_of(it.unstable,
                                      [&](const auto& open) { return open.first.topic == topic; });
         });
}

bool kill_at_commit(const Scene& scene) {
  std::set<std::string> working;
  return successor(scene) && any_in(scene.during(), [&](const Entry& it) {
           if (it.has_fetched_records() && it.delivered_at) working.insert(it.process);
           return is_accepted_commit(it) && it.is_closed && working.contains(it.process);
         });
}

bool kill_at_work(const Scene& scene) {
  return any_in(scene.during(), [&](const Entry& it) {
    return it.mark == Mark::killed && scene.has_uncommitted_work(it.process, it.at);
  });
}

}  // namespace shows

}  // namespace fencepost::check
