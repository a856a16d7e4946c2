// The lag of a group as `fencepost probe --group` prints it: for people, as JSON and as metrics.
#pragma once

#include <string>
#include <vector>

#include "client/admin/group_lag.h"
#include "tools/cli/table.h"

namespace fencepost::tools::txn {

// The checks that failed and could hide a blocked partition.
std::vector<Error> lag_gaps(const client::GroupLag& lag);
// 1 if a partition is blocked. Otherwise 3 or 1 if there are gaps, depending on whether a retry
// could close one.
int lag_exit_code(const client::GroupLag& lag);

// Adds rows of subject, fact and value about gaps, estimates and logs that could not be read.
void add_lag_caveats(const std::string& group, const client::GroupLag& lag, Table& table);

std::string lag_text(const client::GroupLag& lag);
// One object per partition. Like every line of `probe --json`, it has subject, fact and value.
std::string lag_json_lines(const client::GroupLag& lag);
std::string lag_metrics(const std::string& group, const client::GroupLag& lag);

}  // namespace fencepost::tools::txn
