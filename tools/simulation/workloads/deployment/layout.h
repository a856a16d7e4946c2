// The versions of one application, which joins sales with the rate of their time, and the changes
// between them. Every version has the same right results, so one batch computation judges them all.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "fencing/topology.h"

namespace fencepost::simulation {

inline constexpr const char* rates_topic = "rates";
inline constexpr const char* sales_topic = "sales";
inline constexpr const char* web_topic = "web-sales";
inline constexpr const char* priced_topic = "priced";
inline constexpr const char* record_topic = "shop--deployment";
// Records wait between the stages for this long.
inline constexpr std::int64_t layout_grace_ms = 1'200;

// A rate is "=N", and a sale "N". A record without a value only moves the time.
struct Layout {
  std::string sales = "sales";           // the name of the stage that reads them
  std::vector<std::string> middle = {};  // stateless stages between that and the join
  std::string join = "join";
  std::string publish = {};    // a stateless last stage; empty: the join is the last
  bool numbers_sales = false;  // the first stage has state, and appends "/COUNT" to a key's sales
  bool has_audit = false;      // a branch that emits "audit SALE"
  bool has_web = false;        // a second source of sales
  bool lists_rates_last = false;
  std::int32_t partitions = 1;  // Topology::partitions
  bool is_released = false;     // it stores no shape, and checks none
  std::vector<std::string> settings = {};
  bool has_bystander = false;      // a stage that is connected to no other
  bool starts_at_end = false;      // auto.offset.reset=latest
  bool audits_late = false;        // the branch follows the last middle stage
  std::string table = {};          // an unconnected stage with state; empty: none
  std::string crashing = {};       // a stage that fails at its first record; empty: none
  bool crashes_in_branch = false;  // that stage follows the sales, instead of being unconnected
};

enum class ChangeKind {
  none,
  rename_first,
  rename_middle,
  rename_last,
  retire_middle,
  insert_middle,
  swap_middle,
  move_branch,
  toggle_branch,
  toggle_source,
  reorder_list,
  add_input_partition,
  raise_partitions,
  add_bystander,
  grow_under_latest,
  delete_join,
  block_start,
  drop_unconnected,
  crash_canary,
  edit_key,
};
inline constexpr int change_kind_count = static_cast<int>(ChangeKind::edit_key) + 1;

// Without the settings of a client.
fencing::Topology topology_of(const Layout& layout);
// The number of middle stages that it needs.
std::size_t middle_stages_for(ChangeKind kind);
// A second rename restores the name, so a stage that was retired returns.
Layout changed(Layout layout, ChangeKind kind);
// Such as "rename a middle stage", for that change of this layout.
std::string_view describe_change(const Layout& layout, ChangeKind kind);

}  // namespace fencepost::simulation
