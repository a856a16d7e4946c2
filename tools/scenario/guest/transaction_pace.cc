#include "tools/scenario/guest/transaction_pace.h"

#include <fmt/format.h>

#include <algorithm>

#include "tools/scenario/language/default_timeouts.h"

namespace fencepost::scenario {

void TransactionPace::note(const Step& step, Instant began, Duration throttled, const Stage& stage,
                           const ClusterOffer& offer) {
  // A new actor connects to three brokers, and looks up a leader and a coordinator.
  constexpr int round_trips_per_step = 12;
  const Duration explained = step.verb->id == Verb::clock_advance
                                 ? Duration()
                                 : round_trips_per_step * offer.round_trip + throttled;
  throttled_ += throttled;
  for (auto& [name, it] : producers_) {
    const auto actor = stage.actors().find(name);
    const bool is_open =
        actor == stage.actors().end()
            ? it.opened.has_value()
            : actor->second->is_transaction_used || !actor->second->added_partitions.empty();
    if (is_open && !it.opened) it = {it.line, it.timeout, began};
    if (!it.opened) continue;
    const auto is_overrun = [](const Producer& producer, Instant time) {
      return time - *producer.opened > producer.timeout && producer.waited < producer.timeout / 2;
    };
    const bool was_overrun = is_overrun(it, began);
    it.waited += std::max(stage.now() - began - explained, Duration());
    if (!overrun_ && (was_overrun || is_overrun(it, stage.now())))
      overrun_ = fmt::format(
          "with a round trip of {} ms{}, the steps up to line {} took longer than the "
          "transaction_timeout of line {} ({} ms); raise it, or run closer to the cluster",
          to_milliseconds(offer.round_trip),
          throttled_ > Duration() ? " and throttling by a quota" : "", step.place.line, it.line,
          to_milliseconds(it.timeout));
    if (!is_open) it.opened.reset();
  }
  if (step.verb->id != Verb::init_producer_id) return;
  if (step.arguments.text("transactional_id") || producers_.contains(step.actor))
    producers_[step.actor] = {
        step.place.line,
        step.arguments.duration("transaction_timeout")
            .value_or(offer.transaction_timeout.nearest(default_transaction_timeout))};
}

}  // namespace fencepost::scenario
