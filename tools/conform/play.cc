#include "tools/conform/play.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

namespace fencepost::conform {

namespace {

constexpr Duration answer_time_max = std::chrono::seconds(15);
// An answer that has not come by then waits for another member.
constexpr Duration waiting_begins = milliseconds(150);
constexpr Duration glance = milliseconds(50);
// How much later than the other one a side may be.
constexpr Duration lag_max = std::chrono::seconds(3);

using nlohmann::json;

constexpr const char* classic_group = "\"~g\"";

// What members are given, wherever an answer tells it.
void erase_assignments(json& answer) {
  if (answer.is_object())
    for (const char* name : {"assignment", "memberAssignment", "targetAssignment"})
      answer.erase(name);
  for (json& part : answer)
    if (part.is_structured()) erase_assignments(part);
  // A list was sorted by its whole items, so its order still shows the assignments.
  if (answer.is_array()) std::sort(answer.begin(), answer.end());
}

// Whether two answers differ only in what each cluster has drawn by lot. When the leader of a group
// has gone, Kafka takes whichever member its hash table names first. In a group of both protocols
// the brokers share the partitions out, in the order of the member ids.
bool is_same_but_for_chance(const Step& step, const std::string& one, const std::string& other,
                            bool is_mixed) {
  // Behind the answer that gave a member its id.
  const auto last = [](const std::string& text) {
    const std::size_t at = text.rfind(", then {");
    return json::parse(at == std::string::npos ? text : text.substr(at + 7), nullptr, false);
  };
  const bool is_shared_out = is_mixed && step.body.find(classic_group) != std::string::npos;
  std::array<json, 2> answers{last(one), last(other)};
  for (json& answer : answers) {
    if (!answer.is_object()) return false;
    const bool is_new_round =
        step.api == protocol::ApiKey::join_group && answer.value("generationId", -1) > 1;
    if (!is_shared_out && !is_new_round) return false;
    if (is_shared_out) erase_assignments(answer);
    if (is_new_round) {
      answer.erase("leader");
      answer.erase("members");
    }
  }
  return answers[0] == answers[1];
}

class Play {
 public:
  Play(const Program& program, const Contestant& one, const Contestant& other,
       const std::string& prefix)
      : program_(program),
        players_{Player(*one.side, one.known, prefix), Player(*other.side, other.known, prefix)},
        join_delay_(std::max(one.known.join_delay, other.known.join_delay)),
        assignment_interval_(one.known.assignment_interval) {
    // Time in this process costs nothing, so that side is asked first whether anything waits.
    if (other.side->is_simulated()) first_ = 1;
  }

  Played run() {
    std::size_t next = 0;
    for (; next < program_.steps.size() && goes_on(); ++next) step(next);
    played_.is_stopped =
        !played_.difference && is_stuck_ && (played_.is_stopped || next < program_.steps.size());
    played_.is_interrupted = is_interrupted();
    return std::move(played_);
  }

 private:
  using Answers = std::array<std::optional<Answer>, 2>;

  bool is_interrupted() {
    return players_[0].side().is_interrupted() || players_[1].side().is_interrupted();
  }
  bool goes_on() { return !has_diverged_ && !is_stuck_ && !is_interrupted(); }

  void step(std::size_t index) {
    const Step& step = program_.steps[index];
    const std::string connection = Player::connection_of(step);
    if (step.fault != BrokerFault::none) {
      for (Player& player : players_) player.inject(step.fault);
      look_at_waiting();
    }
    if (waiting_.contains(connection) || !goes_on()) return;
    if (step.api == protocol::ApiKey::consumer_group_heartbeat) avoid_end_of_assignment_interval();
    const std::array<Instant, 2> began{players_[0].side().now(), players_[1].side().now()};
    for (Player& player : players_) player.begin(step);
    played_.exchanges.resize(index + 1);
    Answers answers = take(connection, Player::may_wait(step));
    if (!is_degraded_) retry_slower_side(step, answers);
    if (is_interrupted()) return;
    compare(index, answers);
    if (has_diverged_) return;
    if (!answers[0]) {
      waiting_[connection] = index;
      for (Player& player : players_) player.make_sure_it_waits(step);
    }
    if (answers[0])
      for (Player& player : players_) settle(player, step);
    keep_pace(began);
    if (step.api == protocol::ApiKey::consumer_group_heartbeat) last_heartbeat_ = clock();
    look_at_waiting();
  }

  Instant clock() { return players_[0].side().now(); }

  // The two clocks differ a little, so a heartbeat near the end of the interval could get a new
  // assignment on one side only. So a series of heartbeats lasts at most half an interval, and the
  // next series starts more than one interval after it.
  void avoid_end_of_assignment_interval() {
    if (series_began_ && clock() - *series_began_ < assignment_interval_ / 2) return;
    const Duration pause = last_heartbeat_ + assignment_interval_ * 11 / 10 - clock();
    if (series_began_ && pause > Duration())
      for (Player& player : players_) player.side().pass(pause);
    series_began_ = clock();
  }

  Answers take(const std::string& connection, bool may_wait) {
    Player& first = players_[first_];
    Player& second = players_[1 - first_];
    Answers answers;
    // Where nothing is under way in this process, nothing will come: no time is to pass for it.
    const Duration wait = join_delay_ + (first.side().is_simulated() ? Duration() : waiting_begins);
    answers[first_] = first.take(connection, may_wait ? wait : answer_time_max);
    const Duration patience = answers[first_] ? answer_time_max : glance;
    answers[1 - first_] = second.take(connection, patience);
    if (answers[1 - first_] && !answers[first_]) answers[first_] = first.take(connection, lag_max);
    return answers;
  }

  void settle(Player& player, const Step& step) const {
    using protocol::ApiKey;
    if (is_degraded_) player.settle_replicas(step);
    player.settle(step);
    // The group coordinator learns of new partitions later than their leader does.
    if ((step.api == ApiKey::create_topics || step.api == ApiKey::create_partitions) &&
        std::ranges::count(program_.steps, ApiKey::consumer_group_heartbeat, &Step::api) > 0)
      player.settle_metadata(step);
  }

  // A loaded broker may still be busy after the usual retries, when the other side is done.
  void retry_slower_side(const Step& step, Answers& answers) {
    if (!answers[0] || !answers[1] || answers[0]->is_busy == answers[1]->is_busy) return;
    const std::size_t slower = answers[0]->is_busy ? 0 : 1;
    Player& player = players_[slower];
    if (player.side().is_simulated()) return;
    const Instant deadline = player.side().now() + lag_max;
    while (answers[slower] && answers[slower]->is_busy && player.side().now() < deadline) {
      played_.is_retried = true;
      player.begin(step);
      answers[slower] = player.take(Player::connection_of(step), answer_time_max);
    }
  }

  // What one step has let go on.
  void look_at_waiting() {
    for (auto it = waiting_.begin(); it != waiting_.end() && !has_diverged_;) {
      Player& first = players_[first_];
      Player& second = players_[1 - first_];
      Answers answers;
      answers[first_] = first.take(it->first, Duration());
      answers[1 - first_] = second.take(it->first, answers[first_] ? lag_max : Duration());
      if (answers[1 - first_] && !answers[first_]) answers[first_] = first.take(it->first, lag_max);
      if (is_interrupted()) return;
      compare(it->second, answers);
      it = answers[0] ? waiting_.erase(it) : std::next(it);
    }
  }

  void compare(std::size_t index, const Answers& answers) {
    const std::string none = "no response yet";
    if (answers[0])
      played_.exchanges[index] = {answers[0]->request, answers[0]->text};
    else if (is_degraded_)
      played_.exchanges[index].answer = none;
    if (!answers[0] && !answers[1]) return;
    const std::string one = answers[0] ? answers[0]->text : none;
    const std::string other = answers[1] ? answers[1]->text : none;
    const bool is_sent =
        (!answers[0] || answers[0]->is_sent) && (!answers[1] || answers[1]->is_sent);
    if (!is_sent) {
      if (played_.unsent.empty()) played_.unsent = to_line(program_.steps[index]) + ": " + one;
      return;
    }
    Tally& tally = played_.tallies[program_.steps[index].api];
    const Step& step = program_.steps[index];
    is_mixed_ = is_mixed_ || (step.api == protocol::ApiKey::consumer_group_heartbeat &&
                              step.body.find(classic_group) != std::string::npos);
    if (one != other && is_same_but_for_chance(step, one, other, is_mixed_)) {
      is_stuck_ = true;  // from here on the two groups go different ways
      played_.is_stopped = true;
      played_.exchanges[index].answer.clear();
      return;
    }
    if (one != other) {
      if (!played_.difference) played_.difference = Difference{index, one, other};
      has_diverged_ = !is_degraded_ || !answers[0] || !answers[1];
      ++tally.different;
      return;
    }
    ++tally.equal;
    // A transaction whose markers cannot be written stays busy for ever.
    if (answers[0]->is_busy && !is_degraded_) is_stuck_ = true;
  }

  // What takes time on one side takes it on the other too, as far as that one can choose.
  void keep_pace(const std::array<Instant, 2>& began) {
    const Duration spent[2] = {players_[0].side().now() - began[0],
                               players_[1].side().now() - began[1]};
    for (std::size_t i = 0; i < 2; ++i) {
      const Duration behind = spent[1 - i] - spent[i];
      if (players_[i].side().is_simulated() && behind > Duration()) players_[i].side().pass(behind);
    }
  }

  const Program& program_;
  std::array<Player, 2> players_;
  Duration join_delay_;
  Duration assignment_interval_;
  std::optional<Instant> series_began_;  // of ConsumerGroupHeartbeats, on the first side's clock
  Instant last_heartbeat_{};
  std::size_t first_ = 0;
  std::map<std::string, std::size_t> waiting_;  // steps, by connection
  // In a degraded program, "busy" is a result, and the steps after a difference are still recorded.
  bool is_degraded_ = players_[0].side().broker_for("").has_value();
  bool has_diverged_ = false;
  bool is_stuck_ = false;
  bool is_mixed_ = false;  // the classic group may have members of the consumer protocol
  Played played_;
};

}  // namespace

Played play(const Program& program, const Contestant& one, const Contestant& other,
            const std::string& prefix) {
  return Play(program, one, other, prefix).run();
}

}  // namespace fencepost::conform
