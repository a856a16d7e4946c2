// An ExactlyOnceSession whose handler is slow, aborts, throws or returns early at random, and which
// another thread stops.
#include "client/exactly_once_session.h"
#include "tests/client/simulation/actor.h"

namespace fencepost::simulation::workload {

namespace {

struct HandlerFailure {};

// Returns false if it has left its loop early.
bool copy_batch(Actor& actor, const client::Batch& batch, client::Transaction& transaction) {
  for (const client::ConsumedRecord& it : batch) {
    if (!actor.is_calm() && actor.dice.one_in(30 * static_cast<int>(batch.size()))) {
      actor.history.paths.insert(left_handler_path);
      return false;
    }
    Position unknown;
    actor.note_read(it, unknown);
    actor.unlocked([&] { transaction.send(actor.plan.output, it.key, it.value, it.headers); });
  }
  if (actor.is_calm()) return true;
  if (actor.dice.one_in(4)) actor.sleep(0, actor.dice.one_in(10) ? 6'000 : 500);
  if (actor.dice.one_in(10)) transaction.abort();
  if (actor.dice.one_in(60)) throw HandlerFailure();
  return true;
}

bool may_end_with(const Actor& actor, const Status& status, bool has_worked) {
  const Script& script = actor.plan.script;
  if (status.ok() || (!has_worked && actor.plan.is_disturbed())) return true;
  if (status.error_code == protocol::ErrorCode::fenced_instance_id)
    return actor.plan.is_disturbed();
  return status.next == NextStep::fix &&
         (script.has(FaultKind::deny_groups, FaultKind::deny_topic) ||
          actor.plan.harms(actor.plan.output) ||
          (actor.plan.relays_both && script.has(FaultKind::delete_topic, actor.plan.topics[1])));
}

}  // namespace

void relay(Actor& actor) {
  const auto topics = std::span(actor.plan.topics).first(actor.plan.relays_both ? 2 : 1);
  using Signals = client::ExactlyOnceSession::Signals;
  client::ExactlyOnceSession session({topics.begin(), topics.end()}, actor.options(),
                                     actor.history.mutex ? Signals::ignore : Signals::stop);
  std::optional<Instant> stopped_at;
  bool has_worked = false;
  bool has_ended = false;
  bool is_whole = true;
  const auto run = [&]() -> Status {
    try {
      return session.run([&](const client::Batch& batch, client::Transaction& transaction) {
        const auto lock = actor.lock();
        has_worked = true;
        is_whole = copy_batch(actor, batch, transaction);
      });
    } catch (const HandlerFailure&) {
      return {};
    }
  };
  actor.run_threads(2, [&](int thread) {
    if (thread == 0) {
      while (actor.is_running() && !has_ended && (actor.is_calm() || !actor.dice.one_in(30)))
        actor.sleep(100, 1'000);
      actor.unlocked([&session] { session.stop(); });
      stopped_at = actor.instance.now();
      return;
    }
    const Status status = actor.call("ExactlyOnceSession::run", std::chrono::hours(1), run);
    has_ended = true;
    if (status.error_code == protocol::ErrorCode::offset_out_of_range)
      actor.history.has_bad_offset = true;
    actor.require(
        may_end_with(actor, status, has_worked) || (!is_whole && status.next == NextStep::fix),
        "session ends", status.text);
    const Instant now = actor.instance.now();
    const Instant since =
        std::max(stopped_at.value_or(now), actor.history.held_until(actor.instance));
    actor.require(now <= since + std::chrono::seconds(30), "time limit of stop", "it is exceeded");
  });
}

}  // namespace fencepost::simulation::workload
