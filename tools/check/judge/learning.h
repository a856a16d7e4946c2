// Derives the expected output from two fault-free runs. They got the same records in different
// batches and partition order, so whatever differs between them cannot be demanded of a trial.
#pragma once

#include "tools/check/judge/comparison.h"
#include "tools/check/profile.h"

namespace fencepost::check {

struct Lesson {
  Expectation expectation;
  std::vector<std::string> notes;  // how the runs differ, and what follows from it
};

// If a run has plainly lost, duplicated or reordered records, it fails the returned expectation.
// The error says how the runs differ when no comparison fits both.
Result<Lesson> learn(const RecordList& input, const Output& first, const Output& second,
                     const Comparisons& requested);

// For --compare copy: the topic must have the records of the input. They keep the headers that the
// expectation has for them so far.
void expect_copies(const RecordList& input, const std::string& topic, Expectation& expectation);

// The records that a program never fetched, because it started at the end of the log.
Findings skipped_input(const RecordList& first_wave, const Profile& profile);

}  // namespace fencepost::check
