// Columns are aligned within a step: a reader compares the requests of one step, not of two.
#include "tools/scenario/report/report.h"

#include <fmt/format.h>

#include <algorithm>

#include "minibroker/server/control/state_json.h"
#include "protocol/base/terminal_text.h"
#include "protocol/base/text.h"

namespace fencepost::scenario {

namespace {

using minibroker::server::Json;
using minibroker::server::to_text;

constexpr std::string_view indent = "              ";
constexpr std::size_t request_width_max = 76;

std::string seconds(Duration time) {
  const std::int64_t ms = to_milliseconds(time);
  return fmt::format("{}.{:03}s", ms / 1000, ms % 1000);
}

std::string step_title(const Step& step) {
  const std::string actor = step.actor.empty() ? "" : step.actor + ".";
  return actor + std::string(step.verb->name) + (step.source.empty() ? "" : "  " + step.source);
}

std::string answer_side(const Exchange& it) {
  if (it.is_held && !it.answered) return "(held)";
  if (it.is_answer_lost) return it.answer.empty() ? "(no answer)" : it.answer + " (lost)";
  return it.answer.empty() ? "(no answer)" : it.answer;
}

// A request that was repeated with the same answer is shown once.
struct Row {
  std::string api, request, answer;
  int times = 1;
};

std::vector<Row> rows_of(const std::vector<Exchange>& exchanges) {
  std::vector<Row> rows;
  for (const Exchange& it : exchanges) {
    Row row{fmt::format("{} v{}", protocol::to_string(it.key), it.version), it.request,
            answer_side(it), 1};
    const bool is_repeat = !rows.empty() && rows.back().api == row.api &&
                           rows.back().request == row.request && rows.back().answer == row.answer;
    if (is_repeat)
      ++rows.back().times;
    else
      rows.push_back(std::move(row));
  }
  return rows;
}

std::string expected_text(const Outcome& outcome) {
  std::string text;
  for (const std::string& name : outcome.errors) text += (text.empty() ? "" : " or ") + name;
  if (!outcome.values.is_null()) text += (text.empty() ? "" : " ") + to_string(outcome.values);
  return text;
}

Json json_value(const Node& node) {
  if (node.is_list()) {
    Json list = Json::array();
    for (const Node& item : node.items) list.push_back(json_value(item));
    return list;
  }
  if (node.is_map()) {
    Json map = Json::object();
    for (const Node::Entry& entry : node.entries) map[entry.key] = json_value(entry.value);
    return map;
  }
  return node.is_null() ? Json(nullptr) : Json(node.text);
}

Json json_of(const Exchange& it) {
  return {{"actor", it.actor},
          {"host", it.host},
          {"api", std::string(protocol::to_string(it.key))},
          {"version", it.version},
          {"request", it.request},
          {"answer", answer_side(it)},
          {"error", it.answered ? Json(to_string(it.error)) : Json(nullptr)}};
}

}  // namespace

Report::Report(ReportMode mode, bool has_colours, Write write, Write record)
    : mode_(mode),
      has_colours_(has_colours),
      write_(std::move(write)),
      record_(std::move(record)) {}

void Report::line(Style style, const std::string& text) {
  digest_.add(text);
  digest_.add("\n");
  show(style, text);
}

void Report::show(Style style, const std::string& text) {
  if (mode_ != ReportMode::text) return;
  const char* colour = "";
  switch (style) {
    case Style::plain:
      break;
    case Style::title:
      colour = "\x1b[1m";
      break;
    case Style::dim:
      colour = "\x1b[2m";
      break;
    case Style::good:
      colour = "\x1b[32m";
      break;
    case Style::bad:
      colour = "\x1b[31m";
      break;
  }
  const bool is_coloured = has_colours_ && *colour != '\0';
  // Names and values may come from a real cluster. Notes may have several lines.
  std::vector<std::string> lines = split_at(text, '\n');
  std::ranges::transform(lines, lines.begin(), escape_controls);
  const std::string shown = fencepost::join(lines, "\n");
  write_(is_coloured ? colour + shown + "\x1b[0m\n" : shown + "\n");
}

void Report::show_replay() {
  show(Style::bad, fmt::format("{}replay    {}", indent, replay_));
}

void Report::fail_variant(const std::string& cause) {
  variant_ok_ = false;
  if (first_failure_.empty()) first_failure_ = "  " + escape_controls(cause);
}

void Report::object(const Json& json) {
  const std::string text = to_text(json);
  if (mode_ == ReportMode::json) write_(text + "\n");
  if (record_) record_(text);
}

void Report::begin(const Scenario& scenario, const Variant& variant, const std::string& where,
                   std::string replay) {
  file_ = scenario.file;
  variant_ = variant.name;
  replay_ = std::move(replay);
  variant_ok_ = true;
  ++scenario_variants_;
  digest_.add(scenario.title);
  show(Style::title, fmt::format("{}: {}", file_, scenario.title));
  line(Style::plain,
       fmt::format("  {}{}", variant.name.empty() ? "" : "variant " + variant.name + ", ", where));
  if (scenario_variants_ == 1) {
    if (!scenario.question.empty()) line(Style::plain, "  question  " + scenario.question);
    for (std::size_t i = 0; i < scenario.look.size(); ++i)
      line(Style::plain, (i == 0 ? "  look at   " : "            ") + scenario.look[i]);
  }
  line(Style::plain, "");
  cluster_ = {};
  if (record_)
    record_(to_text({{"file", file_},
                     {"title", scenario.title},
                     {"question", scenario.question},
                     {"look", scenario.look},
                     {"variant", variant_},
                     {"where", where},
                     {"replay", replay_}}));
}

void Report::exchange_lines(const std::vector<Exchange>& exchanges) {
  const std::vector<Row> rows = rows_of(exchanges);
  std::size_t api_width = 0;
  std::size_t request_width = 0;
  for (const Row& row : rows) {
    api_width = std::max(api_width, row.api.size());
    request_width = std::max(request_width, std::min(row.request.size(), request_width_max));
  }
  for (const Row& row : rows)
    line(Style::dim, fmt::format("{}{:<{}}  {:<{}}  -> {}{}", indent, row.api, api_width,
                                 row.request, request_width, row.answer,
                                 row.times > 1 ? fmt::format("  ({} times)", row.times) : ""));
}

void Report::outcome_lines(const StepReport& step) {
  if (step.mismatch) {
    show(Style::bad,
         fmt::format("{}NOT AS EXPECTED  at {}:{}", indent, file_, step.step->place.line));
    line(Style::bad, fmt::format("{}expected  {}", indent, step.mismatch->expected));
    line(Style::bad, fmt::format("{}actual    {}", indent, step.mismatch->actual));
    show_replay();
  } else if (step.expected != nullptr && step.answer) {
    line(Style::good, fmt::format("{}as expected: {}", indent, expected_text(*step.expected)));
  }
}

void Report::step(const StepReport& step) {
  if (step.mismatch)
    fail_variant(fmt::format("step {}: expected {}, actual {}", step.number,
                             step.mismatch->expected, step.mismatch->actual));
  if (!step.step->note.empty()) line(Style::plain, fmt::format("{}# {}", indent, step.step->note));
  if (step.step->verb->name == "note") {
    line(Style::plain,
         fmt::format("{}# {}", indent, step.step->arguments.text("text").value_or("")));
  } else {
    line(Style::title, fmt::format("{:>4} {:>8}  {}", step.number, seconds(step.started),
                                   step_title(*step.step)));
  }
  exchange_lines(step.exchanges);
  if (!step.remark.empty()) line(Style::plain, std::string(indent) + step.remark);
  const bool is_local = step.answer && !step.answer->detail.empty() && !step.mismatch;
  if (is_local)
    line(Style::plain, fmt::format("{}{}: {}", indent, step.answer->outcome, step.answer->detail));
  for (const std::string& text : step.state) line(Style::plain, std::string(indent) + text);
  outcome_lines(step);
  if (!has_objects()) return;
  object(json_of(step));
  if (step.cluster) cluster_ = *step.cluster;
}

Json Report::json_of(const StepReport& step) const {
  Json exchanges = Json::array(), writes = Json::array();
  for (const Exchange& it : step.exchanges) exchanges.push_back(scenario::json_of(it));
  for (const WriteFact& it : step.writes)
    writes.push_back({{"actor", it.actor},
                      {"partition", to_string(it.partition)},
                      {"base_offset", it.base_offset}});
  Json json = {{"file", file_},
               {"variant", variant_},
               {"step", step.number},
               {"line", step.step->place.line},
               {"actor", step.step->actor},
               {"verb", std::string(step.step->verb->name)},
               {"arguments", json_value(step.step->written)},
               {"note", step.step->note},
               {"started_ms", to_milliseconds(step.started)},
               {"ended_ms", to_milliseconds(step.ended)},
               {"exchanges", std::move(exchanges)},
               {"remark", step.remark},
               {"outcome", step.answer ? Json(step.answer->outcome) : Json(nullptr)},
               {"detail", step.answer ? step.answer->detail : ""},
               {"values", step.answer ? json_value(step.answer->values) : Json(nullptr)},
               {"writes", std::move(writes)},
               {"state", step.state},
               {"ok", !step.mismatch.has_value()}};
  if (step.cluster) json["changes"] = changes_between(cluster_, *step.cluster);
  if (step.expected != nullptr && step.answer) json["expected"] = expected_text(*step.expected);
  if (step.mismatch) {
    json["expected"] = step.mismatch->expected;
    json["actual"] = step.mismatch->actual;
    json["replay"] = replay_;
  }
  return json;
}

void Report::property(const PropertyReport& property) {
  std::string text = "holds";
  if (!property.is_checked) text = "not checked: it needs the simulated cluster";
  if (property.broken) text = "broken: " + *property.broken;
  if (property.was_expected_broken && property.ok()) text += " (as this scenario is there to show)";
  if (property.was_expected_broken && !property.ok()) text += ", but was expected to be broken";
  if (!property.ok()) fail_variant("property " + property.name + ": " + text);
  line(property.ok() ? Style::good : Style::bad,
       fmt::format("     property  {}: {}", property.name, text));
  if (!property.ok()) show_replay();
  if (has_objects())
    object({{"file", file_},
            {"variant", variant_},
            {"property", property.name},
            {"is_checked", property.is_checked},
            {"broken", property.broken ? Json(*property.broken) : Json(nullptr)},
            {"ok", property.ok()}});
}

void Report::failure(const std::string& text) {
  fail_variant(text);
  line(Style::bad, fmt::format("     FAILED    {}", text));
  show_replay();
  if (has_objects())
    object({{"file", file_}, {"variant", variant_}, {"failure", text}, {"ok", false}});
}

void Report::skip(const std::string& reason) {
  skip_reason_ = reason;
  if (has_objects()) object({{"file", file_}, {"variant", variant_}, {"skipped", reason}});
}

void Report::skipped(const Scenario& scenario, const Variant& variant, const std::string& reason) {
  begin(scenario, variant, "not run", "");
  skip(reason);
  end(0, {});
}

void Report::note(const std::string& text) {
  line(Style::plain, "     " + text);
}

void Report::end(std::uint64_t cluster_digest, Duration virtual_time) {
  digest_.add(static_cast<std::int64_t>(cluster_digest));
  ++variants_;
  if (const auto reason = std::exchange(skip_reason_, {}); reason && variant_ok_) {
    ++skipped_variants_;
    skips_.push_back("skipped" + (variant_.empty() ? "" : " " + variant_) + ": " + *reason);
    return line(Style::plain, "     skipped  " + *reason + "\n");
  }
  if (!variant_ok_) {
    ++failed_variants_;
    scenario_ok_ = false;
  }
  line(variant_ok_ ? Style::good : Style::bad,
       fmt::format("     {}  after {} of its time", variant_ok_ ? "green" : "RED",
                   seconds(virtual_time)));
  line(Style::plain, "");
}

void Report::end_scenario(const Scenario& scenario) {
  ++scenarios_;
  const char* verdict = std::ssize(skips_) == scenario_variants_ ? "skip " : "green";
  for (const std::string& it : std::exchange(skips_, {}))
    first_failure_ += "  " + escape_controls(it);
  if (mode_ == ReportMode::quiet)
    write_(fmt::format("{}  {}  {} variant{}{}\n", scenario_ok_ ? verdict : "RED  ", scenario.file,
                       scenario_variants_, scenario_variants_ == 1 ? "" : "s", first_failure_));
  first_failure_.clear();
  scenario_ok_ = true;
  scenario_variants_ = 0;
}

bool Report::summary() {
  const bool ok = failed_variants_ == 0;
  const std::string digest = fmt::format("{:016x}", digest_.value());
  std::string result = ok ? "all green" : fmt::format("{} red", failed_variants_);
  if (skipped_variants_ > 0)
    result = fmt::format("{} green, {} red, {} skipped", confirmed_variants(), failed_variants_,
                         skipped_variants_);
  const std::string text =
      fmt::format("{} scenario{} ({} variant{}), {}\n", scenarios_, scenarios_ == 1 ? "" : "s",
                  variants_, variants_ == 1 ? "" : "s", result);
  if (has_objects())
    object({{"scenarios", scenarios_},
            {"variants", variants_},
            {"failed", failed_variants_},
            {"skipped", skipped_variants_},
            {"digest", digest},
            {"ok", ok}});
  if (mode_ != ReportMode::json) write_("digest " + digest + "\n" + text);
  return ok;
}

}  // namespace fencepost::scenario
