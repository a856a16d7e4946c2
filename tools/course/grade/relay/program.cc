#include "tools/course/grade/relay/program.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "protocol/base/text.h"
#include "tools/scenario/language/words.h"

namespace fencepost::grade {

namespace {

using RelayNames = std::vector<std::string>;

struct PaletteLine {
  const char* name;
  LineRole role;
};

constexpr auto palette_lines = std::to_array<PaletteLine>({
    {"init", LineRole::init},
    {"poll", LineRole::poll},
    {"restore_to_stable", LineRole::restore},
    {"restore_to_end", LineRole::restore},
    {"restore_uncommitted", LineRole::restore},
    {"restore_until_quiet", LineRole::restore},
    {"begin", LineRole::begin},
    {"send", LineRole::send},
    {"send_or_skip", LineRole::send},
    {"save", LineRole::send},
    {"send_offsets", LineRole::send_offsets},
    {"send_last_offsets", LineRole::send_offsets},
    {"send_offsets_as_member", LineRole::send_offsets},
    {"commit", LineRole::commit},
    {"commit_or_redo", LineRole::commit},
    {"commit_or_retry", LineRole::commit},
    {"commit_or_resume", LineRole::commit},
    {"commit_or_skip", LineRole::commit},
    {"commit_or_reopen", LineRole::commit},
    {"commit_offsets", LineRole::commit_offsets},
    {"check_offset", LineRole::check_offset},
    {"check_assignment", LineRole::check_assignment},
});

RelayNames relay_line_names() {
  RelayNames names;
  for (const PaletteLine& it : palette_lines) names.emplace_back(it.name);
  return names;
}

RelayNames relay_setting_names() {
  RelayNames names;
  for (const auto& [name, values] : relay_settings()) names.push_back(name);
  return names;
}

RelayNames known_relay_names(const scenario::Node& map, const std::string& key,
                             const RelayNames& known, scenario::Mistakes& mistakes) {
  const scenario::Node* node = map.find(key);
  if (node == nullptr) return {};
  RelayNames names = mistakes.texts_of(*node, key);
  for (std::string& it : names)
    if (parse_boolean(lower_case(it))) it = lower_case(it);
  for (const std::string& it : names)
    if (std::ranges::count(known, it) == 0)
      mistakes.add(node->place,
                   fmt::format("no '{}' in '{}'{}", it, key, scenario::suggestion(it, known)));
  return names;
}

std::optional<std::string> forbidden_relay_edit(const RelayStage& stage,
                                                const RelayProgram& program) {
  for (const std::string& name : relay_setting_names())
    if (program.setting(name) != stage.starter.setting(name) &&
        std::ranges::count(stage.editable_settings, name) == 0)
      return "In this stage, " + name + " must stay " + stage.starter.setting(name) + ".";
  const auto fixed = [&stage](RelayNames lines) {
    for (const std::string& it : stage.editable_lines) std::erase(lines, it);
    return lines;
  };
  if (fixed(program.lines) != fixed(stage.starter.lines))
    return "In this stage, the other lines must stay: " + join(fixed(stage.starter.lines), ", ") +
           ".";
  return std::nullopt;
}

std::optional<std::string> refused_relay_setting(const RelayProgram& program) {
  const bool is_idempotent = program.setting("enable.idempotence") == "true";
  if (program.is_transactional() && !is_idempotent)
    return "The client refuses a transactional.id without enable.idempotence.";
  if (is_idempotent && program.setting("acks") != "all")
    return "The client refuses enable.idempotence unless acks is all.";
  if (is_idempotent && program.setting("retries") == "0")
    return "The client refuses enable.idempotence without retries.";
  return std::nullopt;
}

std::optional<std::string> refused_relay_call(const RelayProgram& program) {
  using enum LineRole;
  const RelayNames& lines = program.lines;
  const auto at = [&lines](LineRole role) { return std::ranges::find(lines, role, role_of); };
  const auto count = [&lines](LineRole role) { return std::ranges::count(lines, role, role_of); };
  const auto has = [&count](LineRole role) { return count(role) != 0; };
  if (!has(poll) || count(send) != 1) return "The relay must poll, and send with one line.";
  if (has(init) && at(init) != lines.begin())
    return "Initialize transactions once, before the loop. The client refuses a second call.";
  if (at(poll) != lines.begin() + count(init))
    return "Only the initialization belongs before the loop. The other lines handle each batch.";
  if (program.keeps_state() && (count(restore) != 1 || at(restore) > at(send)))
    return "One line must restore the total before the relay adds to it.";
  if (!program.is_transactional()) {
    if (has(init) || has(begin) || has(commit) || has(send_offsets))
      return "The client refuses calls for transactions without a transactional.id.";
    return std::nullopt;
  }
  if (!has(init)) return "With a transactional.id, the client must initialize transactions first.";
  if (!has(begin)) return "With a transactional.id, the client sends only after a begin.";
  if (!has(commit)) return "The transaction is never committed, so the next begin fails.";
  if (count(commit) > 1)
    return "Keep one line that commits. The client refuses a commit without a transaction.";
  if (at(commit) < at(begin)) return "The client cannot commit a transaction before its begin.";
  for (auto it = lines.begin(); it != lines.end(); ++it)
    if ((role_of(*it) == send || role_of(*it) == send_offsets) &&
        (it < at(begin) || it > at(commit)))
      return "The client sends records and offsets only between the begin and the commit.";
  return std::nullopt;
}

std::optional<RelayHarm> parse_relay_goal(const scenario::Node& root,
                                          scenario::Mistakes& mistakes) {
  RelayNames names;
  for (const RelayHarmText& it : relay_harm_texts) names.emplace_back(it.name);
  const RelayNames given = known_relay_names(root, "goal", names, mistakes);
  if (given.size() > 1) mistakes.add(root.find("goal")->place, "name one goal");
  if (given.empty() || !mistakes.empty()) return std::nullopt;
  return static_cast<RelayHarm>(std::ranges::find(names, given.front()) - names.begin());
}

}  // namespace

LineRole role_of(const std::string& line) {
  const std::span lines(palette_lines);
  const auto found = std::ranges::find(lines, line, &PaletteLine::name);
  CHECK(found != lines.end());
  return found->role;
}

const std::map<std::string, std::vector<std::string>>& relay_settings() {
  static const std::map<std::string, RelayNames> settings{
      {"enable.idempotence", {"false", "true"}},
      {"isolation.level", {"read_uncommitted", "read_committed"}},
      {"transactional.id", {"none", "random", "hostname", "fixed"}},
      {"transaction.timeout.ms", {"60000", "30000"}},
      {"session.timeout.ms", {"10000"}},
      {"acks", {"all", "1"}},
      {"retries", {"2147483647", "0"}},
      {"auto.offset.reset", {"earliest", "latest"}},
      // Producers ignore it.
      {"producer.isolation.level", {"none", "read_committed"}},
      {"partitions", {"assign", "subscribe"}},
  };
  return settings;
}

std::string RelayProgram::setting(const std::string& name) const {
  return settings.contains(name) ? settings.at(name) : relay_settings().at(name).front();
}

bool RelayProgram::keeps_state() const {
  return std::ranges::count(lines, "save") != 0;
}

bool RelayStage::has_fault(const std::string& name) const {
  return std::ranges::count(faults, name) != 0;
}

RelayProgram parse_relay_program(const scenario::Node& root, scenario::Mistakes& mistakes) {
  RelayProgram program{{}, known_relay_names(root, "lines", relay_line_names(), mistakes)};
  const scenario::Node* settings = root.find("settings");
  if (settings == nullptr || !settings->is_map() || program.lines.empty()) {
    mistakes.add(root.place, "write 'settings' and 'lines' as in starter.yaml");
    return program;
  }
  for (const std::string& line : relay_line_names())
    if (std::ranges::count(program.lines, line) > 1)
      mistakes.add(root.find("lines")->place, "use the line '" + line + "' only once");
  mistakes.check_keys(*settings, relay_setting_names(), "'settings'");
  for (const auto& [name, values] : relay_settings())
    for (const std::string& value : known_relay_names(*settings, name, values, mistakes))
      program.settings[name] = value;
  return program;
}

void parse_relay_stage(const scenario::Node& root, RelayStage& stage,
                       scenario::Mistakes& mistakes) {
  for (const std::string key : {"stage", "faults", "edit", "repair"})
    if (root.find(key) == nullptr) mistakes.add(root.place, "'" + key + "' is missing");
  if (!mistakes.empty()) return;
  stage.number =
      static_cast<int>(mistakes.integer_of(*root.find("stage"), "stage", 1, 1000).value_or(0));
  stage.repair_task = mistakes.text_of(*root.find("repair"), "repair").value_or("");
  stage.faults = known_relay_names(root, "faults",
                                   {"lose_response", "lose_request", "commit_timeout",
                                    "commit_lost", "aborted_input", "crash", "stall"},
                                   mistakes);
  if (stage.has_fault("aborted_input") && stage.faults.size() > 1)
    mistakes.add(root.find("faults")->place, "aborted_input must be the only fault");
  if (stage.has_fault("aborted_input") && stage.starter.keeps_state())
    mistakes.add(root.find("faults")->place, "aborted_input needs a relay that copies its input");
  if (const scenario::Node* node = root.find("faults_max"))
    stage.faults_max = static_cast<int>(mistakes.integer_of(*node, "faults_max", 1, 2).value_or(1));
  stage.goal = parse_relay_goal(root, mistakes);
  const scenario::Node& edit = *root.find("edit");
  mistakes.check_keys(edit, {"settings", "lines"}, "'edit'");
  stage.editable_settings = known_relay_names(edit, "settings", relay_setting_names(), mistakes);
  stage.editable_lines = known_relay_names(edit, "lines", relay_line_names(), mistakes);
  if (const std::optional<std::string> why = why_not_runnable(stage, stage.starter))
    mistakes.add(root.place, "starter.yaml cannot run: " + *why);
}

std::optional<std::string> why_not_runnable(const RelayStage& stage, const RelayProgram& program) {
  std::optional<std::string> why = forbidden_relay_edit(stage, program);
  if (!why) why = refused_relay_setting(program);
  return why ? why : refused_relay_call(program);
}

}  // namespace fencepost::grade
