#include "tools/course/engine/relay_responses.h"

#include "tools/course/grade/relay/game.h"
#include "tools/scenario/view/cluster_state.h"

namespace fencepost::engine {

namespace {

Json relay_move_json(const grade::RelayMove& move) {
  return {{"id", move.id()}, {"actor", move.actor}, {"kind", move.kind}, {"line", move.line}};
}

Json played_relay_move_json(const grade::PlayedRelayMove& played) {
  Json move = relay_move_json(played.move);
  move["outcome"] = played.traffic.answer.outcome;
  move["duration_ms"] = to_milliseconds(played.traffic.duration);
  move["values"] = Json::object();
  move["records"] = Json::array();
  for (const scenario::Node::Entry& entry : played.traffic.answer.values.entries) {
    move["values"][entry.key] = scenario::to_string(entry.value);
    // A relay's records have different keys, and only the last of its snapshots counts.
    if (entry.key == "state")
      for (const scenario::Node::Entry& it : entry.value.entries)
        move["records"].push_back(it.key + "=" + it.value.text);
    if (entry.key == "offsets") move["values"]["offset"] = entry.value.entries.at(0).value.text;
  }
  move["requests"] = Json::array();
  for (const scenario::Exchange& it : played.traffic.requests) {
    const char* fate = it.answered ? "answered" : "request_lost";
    move["requests"].push_back({{"api", std::string(to_string(it.key))},
                                {"error", to_string(it.error)},
                                {"fate", it.is_answer_lost ? "response_lost" : fate}});
  }
  return move;
}

Json relay_process_json(const grade::RelayProcess& process) {
  constexpr std::array state_names{"running", "retrying", "replacing", "aborting",
                                   "exiting", "idle",     "failed",    "crashed"};
  Json json = {{"name", process.name()},
               {"state", state_names.at(static_cast<std::size_t>(process.state()))}};
  const grade::RelayProcess::Memory& memory = process.memory();
  if (memory.producer_epoch) json["epoch"] = *memory.producer_epoch;
  if (memory.generation) json["generation"] = *memory.generation;
  if (memory.total) json["total"] = *memory.total;
  return json;
}

}  // namespace

Json relay_stage_json(const grade::RelayStage& stage) {
  Json choices = Json::object();
  for (const std::string& it : stage.editable_settings)
    choices[it] = grade::relay_settings().at(it);
  return {{"stage", stage.number},
          {"faults", stage.faults},
          {"repair", stage.repair_task},
          {"choices", std::move(choices)},
          {"palette", stage.editable_lines},
          {"starter", {{"settings", stage.starter.settings}, {"lines", stage.starter.lines}}}};
}

Json relay_position_json(const grade::RelayStage& stage, const std::string& submission,
                         const std::vector<std::string>& schedule) {
  scenario::Mistakes mistakes;
  const scenario::Node root = scenario::parse_document(submission, mistakes.list());
  const grade::RelayProgram program = grade::parse_relay_program(root, mistakes);
  if (!mistakes.empty()) return errors_json(mistakes.list());
  if (const std::optional<std::string> why = grade::why_not_runnable(stage, program))
    return errors_json({{root.place, *why}});
  grade::RelayGame game(stage, program);
  Json response = errors_json({});
  for (const char* list : {"history", "choices", "processes"}) response[list] = Json::array();
  scenario::ClusterState before = scenario::state_of(game.world().cluster());
  for (const std::string& id : schedule) {
    if (game.harm()) break;
    before = scenario::state_of(game.world().cluster());
    const Result<grade::PlayedRelayMove> played = game.play(id);
    if (!played) return errors_json({{root.place, played.error().text}});
    response["history"].push_back(played_relay_move_json(*played));
  }
  for (const grade::RelayMove& it : game.moves())
    response["choices"].push_back(relay_move_json(it));
  for (const grade::RelayProcess& it : game.processes())
    response["processes"].push_back(relay_process_json(it));
  response["cluster"] = scenario::changes_between({}, scenario::state_of(game.world().cluster()));
  response["cluster_before"] = scenario::changes_between({}, before);
  response["received"] = game.received();
  const std::optional<grade::RelayHarm> harm = game.harm();
  response["harm"] = harm ? Json(text_of(*harm).name) : Json();
  response["violation"] = harm ? Json(text_of(*harm).message) : Json();
  response["reaches_goal"] = game.has_reached_goal();
  return response;
}

}  // namespace fencepost::engine
