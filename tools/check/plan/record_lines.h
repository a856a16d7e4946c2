// Records as JSON lines: the format of --records, and of the files that --verify reads.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "tools/check/options.h"
#include "tools/check/records.h"

namespace fencepost::check {

// `timestamp` is the default for the first record. Error invalid_argument names the line.
Result<RecordList> parse_record_lines(std::string_view text, const Options& options,
                                      std::int64_t timestamp);

// A key or value that is not UTF-8 becomes key_base64 or value_base64.
nlohmann::ordered_json record_json(const TopicRecord& record);
std::string record_lines(const RecordList& records);

}  // namespace fencepost::check
