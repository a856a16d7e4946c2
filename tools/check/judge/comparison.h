// Compares the committed output of a run with the expected output.
#pragma once

#include <set>

#include "tools/check/options.h"
#include "tools/check/records.h"

namespace fencepost::check {

enum class Harm {
  aborted,
  lost,
  duplicated,
  unexpected,
  reordered,
  wrong_value,
  wrong_header,
  rejected,
  hang,
  crash_loop,
  consumer_stopped,
  client_defect,
  commits_stopped
};

constexpr bool concerns_record(Harm harm) {
  return harm < Harm::rejected;
}

struct Finding {
  Harm harm = Harm::lost;
  TopicRecord record;       // without an offset if lost; empty unless the harm concerns a record
  std::string detail = {};  // "first at out-0@3"
  std::optional<Payload> overtaken = {};  // what was due in the place of this record
  std::set<std::string> found_in = {};    // the topics in which a lost record is instead
  bool is_final = false;  // a wrong value or header that no later record can replace
};
using Findings = std::vector<Finding>;

inline bool concerns_row(const Finding& finding) {
  return finding.record.partition.topic == observed_topic;
}

// Whether the record has the key of a transaction marker, which is its version and its type.
bool is_marker_copy(const TopicRecord& record);

// Whether further output cannot make up for it.
bool is_irreparable(const Finding& finding);

struct Expectation {
  Output output;
  std::map<std::string, Comparison> comparisons;  // by topic; never automatic
  Output topics = {};                             // all that a fault-free run has left in Kafka
  std::map<std::string, std::set<std::string>> headers = {};  // by topic, the names that count
};

// What a comparison has let pass, beyond the expected records.
struct Surplus {
  std::size_t repeats = 0;
  std::size_t new_values = 0;
};
using Surpluses = std::map<std::string, Surplus>;  // by topic
Surpluses accepted_surplus(const Expectation& expected, const Output& actual);

using RecordsByKey = std::map<Nullable, std::vector<const TopicRecord*>>;
RecordsByKey group_by_key(const RecordList& records);

// `has_read_aborted`: the program has fetched aborted input, which explains surplus records.
Findings compare_topic(const RecordList& expected, const RecordList& actual, Comparison comparison,
                       bool has_read_aborted = false);
// Sorted by harm.
Findings compare(const Expectation& expected, const Output& actual, bool has_read_aborted);

// Shortened and safe to print.
std::string shortened(const Nullable& bytes, std::size_t shown_bytes = 80);
// "k1=100001", shortened and safe to print.
std::string payload_text(const Payload& payload);
// The same, or only the line for one that --observe printed.
std::string record_text(const TopicRecord& record);
// "out-0@3", or only the topic for a record without an offset.
std::string place_text(const TopicRecord& record);

}  // namespace fencepost::check
