// Takes times and random ids out of the output before it is compared.
#pragma once

#include "tools/check/run/testbed.h"

namespace fencepost::check {

// Applies --ignore-field, --ignore-key and --ignore-header to records for that output.
RecordList without_ignored(RecordList records, const std::string& topic, const Options& options);

// Applies without_ignored(), and then --normalize to the values. Errors: invalid_argument if the
// command fails or does not print one line for each value; stalled if it does not end; io.
Result<Output> normalize(const RunSetup& setup, Output output);

}  // namespace fencepost::check
