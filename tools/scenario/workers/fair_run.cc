#include "tools/scenario/workers/fair_run.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/base/text.h"

namespace fencepost::scenario {

namespace {

// The readers of a stage that repeats its output for ever get new offsets in every round, so no
// state would repeat. They wait for that stage, which then shows its cycle or comes to rest.
void keep_first_busy_stage(const Workers& workers, std::vector<Turn>& turns) {
  const auto rank_of = [&workers](const Turn& turn) {
    return workers.ranks().at(workers.instances()[turn.instance].program->worker.name);
  };
  if (turns.empty()) return;
  const std::ptrdiff_t first = rank_of(std::ranges::min(turns, {}, rank_of));
  std::erase_if(turns, [&](const Turn& turn) { return rank_of(turn) > first; });
}

// Each instance takes one turn, and then finishes its callback. False if none could.
bool run_rotation(Workers& workers, WorkerHost& host) {
  constexpr int steps_in_a_row_max = 100;  // a step may be retried for ever
  const bool is_flooded = workers.flooding(host.look()) >= 2;
  bool has_moved = false;
  for (std::size_t i = 0; i < workers.instances().size(); ++i)
    for (int count = 0; count < steps_in_a_row_max && host.may_go_on(); ++count) {
      std::vector<Turn> turns = workers.turns(host.stepper().stage(), host.look());
      if (is_flooded) keep_first_busy_stage(workers, turns);
      const auto turn = std::ranges::find(turns, i, &Turn::instance);
      if (turn == turns.end() || (count > 0 && turn->kind != TurnKind::step)) break;
      const std::size_t before = host.trace.size();
      if (turn->kind == TurnKind::poll) turn->records = workers.poll_limit();
      workers.take(*turn, host);
      has_moved = true;
      if (host.trace.size() > before && host.trace[before].outcome != "NONE") break;
    }
  return has_moved;
}

bool has_pending_timeout(const Workers& workers, WorkerHost& host) {
  const ClusterView& view = host.look();
  std::map<std::string, std::size_t> members;
  for (const Instance& it : workers.instances())
    members[it.program->worker.group] += it.is_member(host.stepper().stage(), view) ? 1U : 0U;
  for (const auto& [id, count] : members)
    if (const minibroker::GroupState* group = view.group(id);
        group != nullptr &&
        (group->members.size() > count || (count > 0 && group->state != "Stable")))
      return true;
  return !view.gaps.empty() || std::ranges::any_of(view.transactions, is_unfinished);
}

WorkersEnd cycle_since(std::size_t first, const WorkerHost& host) {
  std::vector<std::string> lines;
  for (const TracedStep& it : std::span(host.trace).subspan(first)) lines.push_back(to_string(it));
  return {WorkersEnd::Kind::stuck,
          "this cycle repeats for ever, without progress:\n  " + fencepost::join(lines, "\n  ")};
}

WorkersEnd idle_or_exited(const Workers& workers) {
  for (const Instance& it : workers.instances()) {
    const auto serves_its_group = [&it](const Instance& other) {
      return other.is_alive() && other.program->worker.group == it.program->worker.group &&
             (!it.program->worker.reads_table ||
              other.program->worker.input == it.program->worker.input);
    };
    if (std::ranges::none_of(workers.instances(), serves_its_group))
      return {WorkersEnd::Kind::stuck,
              fmt::format("{} has exited{}, and no instance is left", it.program->name,
                          it.last_error.empty() ? "" : " after " + it.last_error)};
  }
  return {};
}

}  // namespace

WorkersEnd run_until_idle(Workers& workers, WorkerHost& host, bool is_final) {
  constexpr int rotations_max = 5000;
  constexpr int short_run_rotations = 100;
  std::map<std::uint64_t, std::size_t> seen;  // with the length of the trace
  std::set<std::uint64_t> waited_in, seen_without_logs;
  for (int rotation = 0; rotation < rotations_max; ++rotation) {
    // A long run reads the logs only once the rest has repeated, and so finds a cycle a lap later.
    const Stage& stage = host.stepper().stage();
    if (rotation >= short_run_rotations &&
        seen_without_logs.insert(workers.key_without_logs(stage, host.look())).second) {
      run_rotation(workers, host);
      continue;
    }
    const std::uint64_t key = workers.key(stage, host.look(), false);
    const auto [earlier, is_new] = seen.emplace(key, host.trace.size());
    if (is_new && run_rotation(workers, host)) continue;
    if (!host.may_go_on()) return {WorkersEnd::Kind::unknown};
    if (!is_final || !has_pending_timeout(workers, host) || !waited_in.insert(key).second)
      return is_new ? idle_or_exited(workers) : cycle_since(earlier->second, host);
    constexpr Duration pause = std::chrono::seconds(8);
    for (Duration waited{};
         waited < workers.longest_timeout() && has_pending_timeout(workers, host); waited += pause)
      workers.pass_time(pause, host);
    seen.clear();
  }
  return {WorkersEnd::Kind::unknown,
          fmt::format("the workers are still busy after {} rounds", rotations_max)};
}

}  // namespace fencepost::scenario
