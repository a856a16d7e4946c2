// The faults that keep failing the program's writes.
#include "tools/check/inject/acts.h"

namespace fencepost::check {

using namespace std::chrono_literals;
using protocol::ApiKey;

namespace {

// How long a poison waits for the next attempt at its record, before and after another fault.
constexpr Duration poison_retry_wait = 10s;

// It ends with the process: exiting is a right answer, and must not become a crash loop. `is_over`
// gets the time since the last attempt. It also ends at a write that the next fault is waiting for.
void obstruct(Strike& it, Duration limit, Obstruction obstruction,
              const std::function<bool(Duration)>& is_over) {
  Testbed& bed = it.bed;
  const bool has_sequel = it.next != nullptr && leads_to(it.fault, *it.next, *bed.setup().known);
  bool has_sequel_come = false;
  bed.set_hold([&](const SharedEntry& entry, Phase phase) {
    if (has_sequel && !entry->is_obstructed && phase == Phase::before &&
        is_at_point(*entry, it.next->point.value_or(Point())))
      return has_sequel_come = true;
    return obstruction.holds(entry, phase);
  });
  obstruction.run(limit, [&] {
    return has_sequel_come || bed.supervisor().process(Slot::a) != it.held->process ||
           is_over(obstruction.quiet_for());
  });
  bed.set_hold({});
}

// A program that has committed its input may still retry, from a queue of its own.
void obstruct_until_given_up(Strike& it, Obstruction obstruction) {
  Testbed& bed = it.bed;
  Instant next_look_at = bed.gateway().now();
  bool has_given_up = false;
  obstruct(it, bed.setup().options.hold_limit(), std::move(obstruction), [&](Duration quiet) {
    if (!has_given_up && bed.gateway().now() >= next_look_at) {
      next_look_at = bed.gateway().now() + 200ms;
      has_given_up = is_last_fault_reached(bed);
      if (has_given_up) bed.set_flow(false);
    }
    return has_given_up && quiet >= std::max<Duration>(2s, bed.standing().progress.retry_pause) &&
           bed.ledger().are_offsets_complete();
  });
}

// A request that can have no error code loses its connection, as it does at a broker with acks=0.
void fail_attempt(Gateway& gateway, const SharedEntry& entry, protocol::ErrorCode error) {
  if (entry->kind == EntryKind::exchange || !entry->request.expects_response ||
      !gateway.respond_with_error(entry, error))
    gateway.disconnect(entry);
}

// Gives each request the fault's error. The result may outlive the strike.
Obstruction::Choice refusal_for(const Strike& it) {
  return [&bed = it.bed, &fault = it.fault](const SharedEntry& entry) {
    if (entry->is_closed) return true;
    bed.view(entry->slot).has_fatal_error |= is_fatal_error(fault);
    if (fault.dependency_error != nullptr)
      bed.gateway().dependencies().respond_with_error(entry, *fault.dependency_error);
    else
      fail_attempt(bed.gateway(), entry, fault.error);
    return true;
  };
}

bool can_have_error(const Strike& it) {
  const DependencyError* outside = it.fault.dependency_error;
  return outside == nullptr || it.held->call.protocol == outside->protocol;
}

// The records that came with the poisoned one may all be in its batch, and then none could pass it.
void feed_follower(Testbed& bed, const TopicRecord& record) {
  const std::size_t end =
      bed.fed().records + bed.early_commits().distance_to(record.partition, bed.fed().records);
  while (bed.fed().records < end && bed.fed().waves >= 2 && bed.waves_left() > 1)
    bed.feed_records(end - bed.fed().records);
}

// Returns when the program is retrying the poisoned record. Before a kill, it also gets the time to
// commit past that record. A second attempt at the trial strikes at the first write, because the
// program may set the record aside without any retry.
void await_retry(Strike& it, Obstruction& poison) {
  Testbed& bed = it.bed;
  if (bed.setup().effort > 1) return;
  const auto has_exited = [&] { return bed.supervisor().process(Slot::a) != it.held->process; };
  const auto is_passed = [&] {
    bed.early_commits().read(bed.history());
    return bed.early_commits().passed_record_in(it.held) != nullptr;
  };
  const bool is_before_kill = it.next->action == Action::kill;
  bed.set_flow(is_before_kill);  // a full queue could keep the program from noticing other faults
  poison.run(is_before_kill ? commit_wait(bed) : 0s, [&] { return has_exited() || is_passed(); });
  const auto is_retrying = [&] { return poison.has_waiting_attempt(); };
  if (!is_before_kill)
    bed.hold_for(std::min<Duration>(500ms + bed.standing().latency(), 3s));  // for the follower
  bed.hold_for(is_passed() ? poison_retry_wait : 1s, is_retrying);
  if (has_exited())
    bed.hold_for(bed.standing().timeout() / 2,
                 [&] { return is_retrying() || bed.ledger().are_offsets_complete(); });
}

}  // namespace

bool acts::cause_outage(Strike& it) {
  Testbed& bed = it.bed;
  const SharedEntry& held = it.held;
  const auto is_chosen = [&](const SharedEntry& entry) {
    return entry->dependency == held->dependency;
  };
  const auto refuse = [&](const SharedEntry& entry) {
    bed.gateway().disconnect(entry);
    return true;
  };
  obstruct_until_given_up(it, {bed, held, is_chosen, refuse});
  bed.note_completed(held->dependency + " is back");
  return true;
}

bool acts::keep_refusing(Strike& it) {
  if (!can_have_error(it)) return false;
  const auto is_chosen = [&](const SharedEntry& entry) { return is_at_point(*entry, it.point); };
  obstruct_until_given_up(it, {it.bed, it.held, is_chosen, refusal_for(it)});
  it.bed.note_completed("the refusals end");
  return true;
}

bool acts::poison_record(Strike& it) {
  if (!can_have_error(it)) return false;
  Testbed& bed = it.bed;
  const TopicRecord* record = it.trap.record();
  it.held->poisoned = std::make_shared<TopicRecord>(*record);
  bed.note(EntryKind::fault, "", "the failing record is " + place_text(*record));
  if (bed.setup().effort == 1) feed_follower(bed, *record);
  // Even if the point names no topic, the record must be able to reach a dead-letter topic.
  const auto is_chosen = [&bed, point = it.point, topics = it.held->request.topics,
                          record](const SharedEntry& entry) {
    return is_at_point(*entry, point, entry->slot) &&
           (topics.empty() ||
            std::ranges::find_first_of(topics, entry->request.topics) != topics.end()) &&
           bed.early_commits().records_in(entry).contains(record);
  };
  Obstruction poison(bed, it.held, is_chosen, refusal_for(it), true);
  if (it.next != nullptr && lasts_through(it.fault, *it.next)) {
    it.trap.release();
    await_retry(it, it.poison.emplace(std::move(poison)));
  } else {
    obstruct_until_given_up(it, std::move(poison));
    bed.note_completed("the refusals end");
  }
  return true;
}

void finish_poison(Testbed& bed, Obstruction& poison) {
  Supervisor& supervisor = bed.supervisor();
  // Two instances that exit at each refusal can take turns, and never be up at the same time.
  const int exits_max = supervisor.exit_count() + 4;
  poison.run(5min,
             [&] { return !supervisor.is_changing() || supervisor.exit_count() >= exits_max; });
  const std::size_t attempts = poison.attempts();
  const Duration end = supervisor.now() + poison_retry_wait + bed.standing().latency();
  poison.run(5min, [&] {
    return !poison.has_waiting_attempt() &&
           (poison.attempts() > attempts || bed.ledger().are_offsets_complete() ||
            supervisor.now() >= end);
  });
  // That attempt may be the new owner's, while the old one is still in its retry loop.
  const int exits = supervisor.exit_count();
  bed.set_flow(true);
  poison.run(
      3s, [&] { return supervisor.exit_count() > exits || bed.ledger().are_offsets_complete(); });
  bed.set_flow(false);
  supervisor.reset_exit_count();
  bed.note_completed("the refusals end");
}

// The first retry shows that the program is in its retry loop. One with a long backoff is in it
// too.
bool acts::restart_while_failing(Strike& it) {
  Testbed& bed = it.bed;
  const Point& point = it.point;
  int attempts = 0;
  const auto is_chosen = [&](const SharedEntry& entry) {
    return point.dependency.empty() ? is_at_point(*entry, point)
                                    : entry->dependency == point.dependency;
  };
  const auto refuse = [&](const SharedEntry& entry) {
    ++attempts;
    fail_attempt(bed.gateway(), entry, protocol::ErrorCode::not_enough_replicas);
    return true;
  };
  obstruct(it, 5min, {bed, it.held, is_chosen, refuse}, [&](Duration quiet) {
    if (attempts > 1 || quiet >= 1s) bed.supervisor().terminate(Slot::a);
    return false;
  });
  bed.note_completed("the failures end");
  return true;
}

bool refuse_call(Strike& it, const DependencyError& error) {
  Testbed& bed = it.bed;
  const SharedEntry& held = it.held;
  const auto refuse = [&](const SharedEntry& entry) {
    return bed.gateway().dependencies().respond_with_error(entry, error);
  };
  if (&error != &rate_limit || held->call.protocol != error.protocol) return refuse(held);
  // The client's timer may fire a little early.
  const Instant end = bed.gateway().now() + retry_after - 100ms;
  const auto is_chosen = [&](const SharedEntry& entry) {
    return entry->dependency == held->dependency && entry->call.route == held->call.route &&
           bed.gateway().now() < end;
  };
  obstruct(it, end - bed.gateway().now(), {bed, held, is_chosen, refuse},
           [](Duration) { return false; });
  return true;
}

bool acts::block_output(Strike& it) {
  Testbed& bed = it.bed;
  const SharedEntry& held = it.held;
  const std::string& topic = it.point.topic;
  Gateway& gateway = bed.gateway();
  const auto is_blocked = [&](const SharedEntry& entry) {
    if (entry->kind == EntryKind::exchange) return entry->dependency == held->dependency;
    return entry->is(ApiKey::produce) &&
           (topic.empty() || std::ranges::count(entry->request.topics, topic) > 0);
  };
  const auto refuse = [&](const SharedEntry& entry) {
    if (entry->kind == EntryKind::exchange) gateway.disconnect(entry);
    // Some clients commit on the connection that they write on.
    return entry->is_closed ||
           (entry->request.expects_response && gateway.blocks_group_request(entry) &&
            gateway.respond_with_error(entry, protocol::ErrorCode::not_enough_replicas));
  };
  obstruct(it, bed.setup().options.hold_limit(), {bed, held, is_blocked, refuse}, [&](Duration) {
    return bed.ledger().are_offsets_complete() && is_last_fault_reached(bed);
  });
  if (bed.supervisor().process(Slot::a) == held->process) bed.kill_program();
  bed.note_completed("the output can be written again");
  return true;
}

}  // namespace fencepost::check
