// What became of a variant. A Report fills it in, and verdicts and JUnit files are made from it.
#pragma once

#include <string>

#include "protocol/base/time.h"

namespace fencepost::scenario {

struct VariantResult {
  // The first thing that went wrong.
  struct Failure {
    enum class Kind { none, step, property, run };
    Kind kind = Kind::none;
    std::string text = {};
    int step = 0;              // in the file, from 1
    std::string outcome = {};  // of that step
  };

  std::string file;
  std::string variant;
  std::string replay = {};
  Failure failure = {};
  std::string skipped = {};    // the reason
  std::string unchecked = {};  // the first property that was not checked, with the reason
  bool is_offered = true;      // false: it was skipped for its `needs`
  Duration duration = {};
  std::string known_bug = {};  // the first step that showed one, with the cause

  [[nodiscard]] bool has_failed() const { return failure.kind != Failure::Kind::none; }
};

}  // namespace fencepost::scenario
