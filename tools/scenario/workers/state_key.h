// Reduces a state with workers to what decides its future. Epochs, generations, aborted batches and
// the time only ever grow, so a worker that goes round without progress would never repeat a state.
// Here they count only as far as a broker or a reader can tell them apart.
#pragma once

#include <span>

#include "protocol/base/digest.h"
#include "tools/scenario/language/pipeline.h"
#include "tools/scenario/workers/instance.h"

namespace fencepost::scenario {

// A write that its sender has given up on.
struct LateMessage {
  std::string name;
  std::uint64_t content = 0;  // a digest of it
  client::ProducerIdentity producer;
  std::string group;
  std::pair<std::string, std::int32_t> member;  // of a commit
};

// What a file makes significant.
struct KeyRules {
  KeyRules(const Scenario& scenario, const Variant& variant);

  std::set<std::string> named_ids;  // the transactional ids without $unique
  // By instance: the ids that only it uses. They are not among `named_ids`, and count by their
  // index.
  std::map<std::string, std::vector<std::string>> own_ids;
  std::set<std::string> consumed;   // topics whose offsets matter
  std::set<std::string> inspected;  // topics that the script reads or changes
  std::set<std::string> stores;     // topics and tables of which only the last values matter
  std::set<std::string> symmetric;  // workers whose instances are interchangeable
  bool reads_aborted = false;
  // Of one record in a log. It is one more than the script writes, so a duplicate always shows.
  std::int64_t copies_max = 2;
  // The results of a pipeline that nobody reads, each with the most copies of a record that its
  // properties tell apart. Their order does not matter.
  std::map<std::string, std::int64_t> results;
  bool has_offset_ids = false;  // a step recognizes a record by its partition and offset

 private:
  void add_results(const Pipeline& pipeline);
  // Returns false if a transactional id tells the worker's instances apart.
  bool add_own_ids(const Worker& worker, const Scenario& scenario, const Variant& variant);
};

class StateKey {
 public:
  StateKey(const KeyRules& rules, const Stage& stage, const ClusterView& view)
      : rules_(rules), stage_(stage), view_(view) {}

  std::uint64_t of(const Instance& instance);
  std::uint64_t of(std::span<const Instance> instances, std::span<const LateMessage> late,
                   bool uses_symmetry);
  // The part whose cost does not grow with the logs and tables. Equal keys have equal parts.
  Digest without_logs(std::span<const Instance> instances, std::span<const LateMessage> late,
                      bool uses_symmetry);

 private:
  void add_epoch(Digest& digest, client::ProducerIdentity identity,
                 bool is_in_transaction = true) const;
  void add_member(Digest& digest, const std::string& group_id,
                  const std::pair<std::string, std::int32_t>& member) const;
  void add_flow(Digest& digest, const Instance& instance, int partition) const;
  void add_recovery(Digest& digest, const Instance& instance) const;
  std::uint64_t with_own_transactions(Digest digest, const Instance& instance);
  void add_coordinators(Digest& digest);
  void add_log(Digest& digest, const minibroker::PartitionState& log);
  void add_rows(Digest& digest, const std::string& table, const std::vector<TableRow>& rows) const;

  const KeyRules& rules_;
  const Stage& stage_;
  const ClusterView& view_;
  std::map<std::int64_t, std::int64_t> owners_;  // stand for producer ids; 0 if nobody has the id
  std::set<std::int64_t> given_owners_;          // for own ids
};

void add_state(Digest& digest, const KeyedState& state);

}  // namespace fencepost::scenario
