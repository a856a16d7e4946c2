// The verb tables as Markdown.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "protocol/base/text.h"
#include "tools/scenario/language/verbs.h"
#include "tools/scenario/parse/schema.h"

namespace fencepost::scenario {

namespace {

std::string argument_row(const VerbSpec& verb, const ArgumentSpec& spec) {
  std::string type = spec.choices.empty()
                         ? std::string(to_string(spec.type))
                         : fmt::format("`{}`", fmt::join(split_at(spec.choices, '|'), "`, `"));
  if (spec.type == ArgumentType::choice_or_duration) type += ", or a duration";
  const std::string_view fallback = spec.default_value.empty() ? "none" : spec.default_value;
  return fmt::format("| `{}`{} | {} | {} | {} |\n", spec.name,
                     spec.name == verb.shorthand ? " (bare)" : "", type,
                     spec.is_required ? "**required**" : fallback, spec.meaning);
}

constexpr std::string_view argument_table_head =
    "\n| argument | type | default | meaning |\n|---|---|---|---|\n";

// The rows that many of these verbs have word for word, in the order of their first use. A bare or
// required argument stays with its verb, because a reader cannot write the step without it.
std::vector<std::string> common_argument_rows(std::span<const VerbSpec> verbs) {
  constexpr int uses_min = 4;
  std::vector<std::string> rows;
  for (const VerbSpec& verb : verbs)
    for (const ArgumentSpec& spec : verb.arguments)
      if (!spec.is_required && spec.name != verb.shorthand)
        rows.push_back(argument_row(verb, spec));
  std::vector<std::string> common;
  for (const std::string& row : rows)
    if (std::ranges::count(rows, row) >= uses_min && std::ranges::count(common, row) == 0)
      common.push_back(row);
  return common;
}

std::string verb_section(const VerbSpec& verb, const std::vector<std::string>& common_rows,
                         std::string_view common_anchor) {
  std::string text = fmt::format("\n### {}{}\n\n`{}`: {}.\n",
                                 verb.kind == VerbKind::world     ? ""
                                 : verb.kind == VerbKind::control ? "In a worker: "
                                                                  : "ACTOR.",
                                 verb.name, verb.name, verb.meaning);
  std::string own_rows;
  std::vector<std::string_view> common_names;
  for (const ArgumentSpec& spec : verb.arguments) {
    const std::string row = argument_row(verb, spec);
    if (std::ranges::count(common_rows, row) == 0) {
      own_rows += row;
    } else {
      common_names.push_back(spec.name);
    }
  }
  if (!own_rows.empty()) text.append(argument_table_head).append(own_rows);
  if (!common_names.empty())
    text += fmt::format("\n[Common arguments](#{}): `{}`.\n", common_anchor,
                        fmt::join(common_names, "`, `"));
  if (!verb.returns.empty()) text += "\n| result | meaning |\n|---|---|\n";
  for (const ReturnSpec& spec : verb.returns)
    text += fmt::format("| `{}` | {} |\n", spec.name, spec.meaning);
  return text;
}

std::string verb_chapter(std::string_view title, std::string_view anchor,
                         std::span<const VerbSpec> verbs) {
  const std::vector<std::string> common_rows = common_argument_rows(verbs);
  std::string text = fmt::format(
      "\n## {}\n\nThese arguments are common to several verbs. Each verb below names those that it "
      "takes.\n{}",
      title, argument_table_head);
  for (const std::string& row : common_rows) text += row;
  for (const VerbSpec& verb : verbs) text += verb_section(verb, common_rows, anchor);
  return text;
}

}  // namespace

std::string verb_reference() {
  std::string text = R"(# Verbs

`fencepost run --verbs` prints this page, from the tables that the parser and the schema use.
[REFERENCE.md](REFERENCE.md) describes the rest of a scenario file.

A *bare* argument can be written without its name: `P.end_txn: commit`. A *remembered* default is
what the actor has from its earlier steps. `expect` and `require` can name any *result*.
)";
  text += verb_chapter("Verbs of actors", "verbs-of-actors", actor_verbs());
  text += verb_chapter("Verbs without an actor", "verbs-without-an-actor", world_verbs());
  text += "\n## Verbs of workers\n\nThese stand only in the callbacks of a [worker](WORKERS.md).\n";
  for (const VerbSpec& verb : control_verbs()) text += verb_section(verb, {}, "");
  return text;
}

}  // namespace fencepost::scenario
