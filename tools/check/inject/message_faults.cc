// The faults that fail, lose or delay one request or its response.
#include "tools/check/inject/acts.h"

namespace fencepost::check {

using namespace std::chrono_literals;
using protocol::ApiKey;

namespace {

// Returns how long the client has waited, if it gave up before the limit.
std::optional<Duration> hold_call(Strike& it, Duration limit) {
  const SharedEntry call = it.trap.held();
  const Instant start = it.bed.gateway().now();
  const bool has_given_up =
      it.bed.hold_for(limit, [&] { return call->is_closed || call->call.is_abandoned; });
  if (has_given_up) it.bed.gateway().disconnect(call);
  it.trap.release();
  return has_given_up ? std::optional(it.bed.gateway().now() - start) : std::nullopt;
}

// The call is meant to succeed. So if the client times out, its next call takes a little less time.
bool slow_down_call(Strike& it) {
  const std::optional<Duration> timeout = hold_call(it, it.bed.setup().options.stall_limit());
  it.bed.set_flow(false);
  if (timeout && it.trap.spring(it.fault, true)) hold_call(it, *timeout * 8 / 10);
  it.bed.note_completed("the delay ends");
  return true;
}

}  // namespace

bool acts::respond_with_error(Strike& it) {
  if (it.fault.dependency_error != nullptr) return refuse_call(it, *it.fault.dependency_error);
  // An order can break only if a later write is on its way.
  if (it.bed.setup().options.is_ordered && it.held->is(ApiKey::produce)) {
    it.bed.feed_spare_wave();
    it.bed.wait_at_most(500ms + it.bed.standing().latency(),
                        [&] { return it.bed.gateway().has_pipeline(it.held); });
  }
  return it.fault.error == protocol::ErrorCode::message_too_large
             ? it.bed.gateway().refuse_batch(it.held, it.fault.error)
             : it.bed.gateway().respond_with_error(it.held, it.fault.error);
}

bool acts::disconnect(Strike& it) {
  it.bed.gateway().disconnect(it.held);
  return true;
}

bool acts::slow_down(Strike& it) {
  if (it.fault.is_slow_call()) return slow_down_call(it);
  it.trap.release();
  for (int round = 0; round < 3; ++round) {
    it.trap.set_stalling(true);
    it.bed.hold_for(1s);
    it.trap.set_stalling(false);
    it.bed.gateway().step(0s);
  }
  return true;
}

bool acts::stall(Strike& it) {
  // Retries are stalled too, so that the timeout also reaches the application.
  constexpr Duration stall_min = 11s;
  it.held->is_stalled = true;
  it.trap.set_stalling(true);
  const Instant start = it.bed.gateway().now();
  const int aborts = it.bed.view(Slot::a).aborts;
  const bool has_expired =
      it.bed.hold_for(it.bed.setup().options.stall_limit() * it.bed.setup().effort, [&] {
        return (it.bed.gateway().now() - start >= stall_min && is_last_fault_reached(it.bed)) ||
               it.bed.supervisor().process(Slot::a) != it.held->process ||
               it.bed.view(Slot::a).aborts > aborts;
      });
  it.bed.note_completed(has_expired || it.held->is_closed
                            ? "the stall ends"
                            : "the stall ends, with the client still waiting");
  return true;
}

// The client retries on a new connection. The original arrives after the next Produce.
bool acts::deliver_late(Strike& it) {
  it.trap.release();
  it.bed.gateway().disconnect(it.held);
  it.held->note = "delayed";
  it.bed.settle();
  if (!it.trap.spring({it.fault.action, Point{Phase::after, ApiKey::produce}})) return false;
  const auto response = it.bed.gateway().call(it.held->broker, it.held->frame);
  if (response)
    it.bed.note_completed("the delayed EndTxn arrives -> " +
                              to_string(summarize_response(it.held->request, *response)),
                          it.held->process);
  return response.has_value();
}

}  // namespace fencepost::check
