#include "tools/simulation/workloads/deployment/layout.h"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include "protocol/base/text.h"

namespace fencepost::simulation {

namespace {
namespace sales_folds {

using fencing::Context;
using fencing::InputRecord;
using fencing::KeyState;
using fencing::NewState;

NewState pass_on(KeyState, const InputRecord& record, Context& context) {
  if (record.value) context.forward(record.key, record.value);
  return std::nullopt;
}

NewState ignore(KeyState, const InputRecord&, Context&) {
  return std::nullopt;
}

NewState remember(KeyState, const InputRecord& record, Context&) {
  return std::string(record.value.value_or(""));
}

NewState crash(KeyState, const InputRecord&, Context&) {
  throw std::logic_error("the canary has a bug");
}

NewState number(KeyState state, const InputRecord& record, Context& context) {
  if (!record.value) return NewState(state);
  const int count = parse_number<int>(state.value_or("")).value_or(0) + 1;
  context.forward(record.key, fmt::format("{}/{}", *record.value, count));
  return std::to_string(count);
}

fencing::ContextFold look_up(bool is_last) {
  return [is_last](KeyState rate, const InputRecord& record, Context& context) -> NewState {
    std::string value(record.value.value());
    if (value.starts_with('=')) return value;
    const std::string priced = value + std::string(rate.value_or(""));
    if (is_last)
      context.emit(priced_topic, record.key, priced);
    else
      context.forward(record.key, priced);
    return NewState(rate);
  };
}

fencing::ContextFold publish(const std::string& prefix) {
  return [prefix](KeyState, const InputRecord& record, Context& context) -> NewState {
    context.emit(priced_topic, record.key, prefix + std::string(record.value.value()));
    return std::nullopt;
  };
}

}  // namespace sales_folds

void toggle_name(std::string& name) {
  constexpr std::string_view suffix = "_v2";
  if (name.ends_with(suffix))
    name.resize(name.size() - suffix.size());
  else
    name += suffix;
}

}  // namespace

fencing::Topology topology_of(const Layout& layout) {
  fencing::Topology topology{"shop", {}, layout.settings};
  topology.settings.insert(
      topology.settings.end(),
      {fmt::format("time.grace.ms={}", layout_grace_ms), "time.confirm.records=1",
       layout.starts_at_end ? "auto.offset.reset=latest" : "auto.offset.reset=earliest"});
  topology.partitions = layout.partitions;
  std::vector<fencing::TopologyStage>& stages = topology.stages;
  stages.push_back({layout.sales,
                    sales_topic,
                    {},
                    layout.numbers_sales ? sales_folds::number : sales_folds::pass_on});
  for (const std::string& name : layout.middle)
    stages.push_back({name, {}, {stages.back().name}, sales_folds::pass_on});
  std::vector<std::string> joined{stages.back().name};
  if (layout.has_web) {
    stages.push_back({"web", web_topic, {}, sales_folds::pass_on});
    joined.emplace_back("web");
  }
  stages.insert(layout.lists_rates_last ? stages.end() : stages.begin(),
                {"rates", rates_topic, {}, sales_folds::pass_on});
  joined.insert(layout.lists_rates_last ? joined.end() : joined.begin(), "rates");
  stages.push_back({layout.join, {}, joined, sales_folds::look_up(layout.publish.empty())});
  if (!layout.publish.empty())
    stages.push_back({layout.publish, {}, {layout.join}, sales_folds::publish("")});
  if (layout.has_audit)
    stages.push_back(
        {"audit",
         {},
         {layout.audits_late && !layout.middle.empty() ? layout.middle.back() : layout.sales},
         sales_folds::publish("audit ")});
  if (layout.has_bystander) stages.push_back({"bystander", rates_topic, {}, sales_folds::ignore});
  if (!layout.table.empty())
    stages.push_back({layout.table, priced_topic, {}, sales_folds::remember});
  if (layout.crashes_in_branch)
    stages.push_back({layout.crashing, {}, {layout.sales}, sales_folds::crash});
  else if (!layout.crashing.empty())
    stages.push_back({layout.crashing, rates_topic, {}, sales_folds::crash});
  return topology;
}

std::size_t middle_stages_for(ChangeKind kind) {
  if (kind == ChangeKind::swap_middle) return 2;
  if (kind == ChangeKind::move_branch) return 1;
  return kind == ChangeKind::rename_middle || kind == ChangeKind::retire_middle ? 1 : 0;
}

Layout changed(Layout layout, ChangeKind kind) {
  std::vector<std::string>& middle = layout.middle;
  layout.is_released = false;
  layout.starts_at_end = kind == ChangeKind::grow_under_latest;
  switch (kind) {
    case ChangeKind::rename_first:
      toggle_name(layout.sales);
      break;
    case ChangeKind::rename_middle:
      toggle_name(middle.front());
      break;
    case ChangeKind::rename_last:
      toggle_name(layout.publish.empty() ? layout.join : layout.publish);
      break;
    case ChangeKind::retire_middle:
      middle.pop_back();
      break;
    case ChangeKind::insert_middle: {
      int number = 1;
      while (std::ranges::count(middle, fmt::format("middle{}", number)) > 0) ++number;
      middle.push_back(fmt::format("middle{}", number));
      break;
    }
    case ChangeKind::swap_middle:
      std::swap(middle[0], middle[1]);
      break;
    case ChangeKind::move_branch:
      layout.audits_late = !layout.audits_late;
      break;
    case ChangeKind::toggle_branch:
      layout.has_audit = !layout.has_audit;
      break;
    case ChangeKind::toggle_source:
      layout.has_web = !layout.has_web;
      break;
    case ChangeKind::reorder_list:
      layout.lists_rates_last = !layout.lists_rates_last;
      break;
    case ChangeKind::raise_partitions:
      ++layout.partitions;
      break;
    case ChangeKind::add_bystander:
      layout.has_bystander = true;
      break;
    case ChangeKind::grow_under_latest:
    case ChangeKind::delete_join:
    case ChangeKind::block_start:
    case ChangeKind::drop_unconnected:
    case ChangeKind::crash_canary:
    case ChangeKind::none:
    case ChangeKind::add_input_partition:
    case ChangeKind::edit_key:
      break;
  }
  return layout;
}

std::string_view describe_change(const Layout& layout, ChangeKind kind) {
  switch (kind) {
    case ChangeKind::none:
      return "restart";
    case ChangeKind::rename_first:
      return "rename a first stage";
    case ChangeKind::rename_middle:
      return "rename a middle stage";
    case ChangeKind::rename_last:
      return layout.publish.empty() ? "rename the join" : "rename a stateless last stage";
    case ChangeKind::retire_middle:
      return "retire a middle stage";
    case ChangeKind::insert_middle:
      return "insert a middle stage";
    case ChangeKind::swap_middle:
      return "swap two middle stages";
    case ChangeKind::move_branch:
      return "move a branch past the middle stages";
    case ChangeKind::toggle_branch:
      return layout.has_audit ? "retire a branch" : "add a branch";
    case ChangeKind::toggle_source:
      return layout.has_web ? "retire a source" : "add a source";
    case ChangeKind::reorder_list:
      return "reorder the list of stages";
    case ChangeKind::add_input_partition:
      return layout.numbers_sales ? "grow the input of a stateful stage"
                                  : "grow the input of a stateless stage";
    case ChangeKind::raise_partitions:
      return "raise Topology::partitions";
    case ChangeKind::add_bystander:
      return "add an unconnected stage";
    case ChangeKind::grow_under_latest:
      return "grow an input under auto.offset.reset=latest";
    case ChangeKind::delete_join:
      return "delete the topics of the join";
    case ChangeKind::block_start:
      return "start without a coordinator";
    case ChangeKind::drop_unconnected:
      return "roll unconnected stages in and out";
    case ChangeKind::crash_canary:
      return "try two versions that crash, and roll back";
    case ChangeKind::edit_key:
      return "edit a key's state";
  }
  return {};
}

}  // namespace fencepost::simulation
