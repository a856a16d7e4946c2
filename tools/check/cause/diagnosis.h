// Tells what happened to one wrong record, and names the mistake if that history shows it. It
// explains a verdict and never decides one.
#pragma once

#include "tools/check/cause/journey.h"

namespace fencepost::check {

struct Diagnosis {
  std::string id;  // stable, for scripts
  std::string text;
  std::string lab;
  History evidence = {};          // the few entries that matter, in order
  bool is_shown = true;           // false: the history shows no cause
  bool fits_client_race = false;  // the history has the precondition of a known race in librdkafka
  std::string stage = {};
  std::vector<std::string> story = {};  // the record, and then a line for each step
};

inline constexpr const char* unknown_cause = "unknown";

Diagnosis diagnose(const Violation& violation);

}  // namespace fencepost::check
