// Tells the writes to files that may carry records from the others, such as those to a log. Files
// get numbers in the order of their first writes, because their names can differ from run to run.
#pragma once

#include "tools/check/judge/provenance.h"
#include "tools/check/plan/fault.h"
#include "tools/process/write_stall.h"

namespace fencepost::check {

class FileWrites {
 public:
  // `input` must outlive it.
  explicit FileWrites(const Provenance& input) : input_(input) {}

  // In a fault-free run: takes each write, and at the end the rows that --observe has printed.
  void note(const tools::FileWrite& write);
  [[nodiscard]] WrittenFiles learn(const RecordList& rows) const;

  // In a trial: counts the write, and returns whether it is the one at that point. If no file was
  // seen to carry records, every write counts, because the records may be encoded.
  bool is_at(const Point& point, const tools::FileWrite& write, const WrittenFiles& known);
  [[nodiscard]] bool may_carry_record(const tools::FileWrite& write,
                                      const WrittenFiles& known) const;

 private:
  // All files that start empty share a number, because a program may create one for each batch.
  // A file that is rewritten has its own.
  struct Numbering {
    std::map<std::string, int> numbers;
    int count = 0;
    int of_new_files = 0;

    int number_of(const tools::FileWrite& write, const WrittenFiles& known);
  };

  const Provenance& input_;
  // Of a fault-free run. The writes lack their data.
  std::vector<tools::FileWrite> all_;
  std::vector<tools::FileWrite> with_records_;
  std::set<std::string> lines_with_ids_;
  bool has_binary_id_ = false;
  // Of a trial.
  Numbering numbering_;
  int writes_at_point_ = 0;
};

}  // namespace fencepost::check
