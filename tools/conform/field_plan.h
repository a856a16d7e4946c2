// The plan of a field walk: a cluster, valid requests to vary, and the fields not to compare.
// tests/real-kafka/FIELDS.md describes the file.
#pragma once

#include <string>
#include <vector>

#include "tools/conform/program.h"
#include "tools/scenario/language/scenario.h"

namespace fencepost::conform {

// A request to one broker. Each % in its body stands for a text that is unique to the case.
struct FieldStep {
  Step step;
  int broker = 1;
  std::string repeats_while;  // the request is sent again while its response contains this
};

struct BaseRequest {
  std::string name;               // "Fetch in a session"
  std::vector<FieldStep> before;  // these must succeed, and are not compared
  FieldStep request;
  std::vector<FieldStep> after;   // these show the request's effect, and are compared
  std::vector<std::string> only;  // beginnings of the paths to vary; empty: all
  std::vector<std::string> skip;  // endings of the names of cases to leave out
  std::string values;             // a JSON object with further values by path or type
  int first_version = 0;
};

// Endings of paths such as "Metadata.brokers.port".
struct FieldExceptions {
  std::vector<std::string> present;  // any two positive numbers or non-empty texts are equal
  std::vector<std::string> ignored;  // "PATH=TEXT" ignores the list elements with that value
  std::vector<std::string> ordered;  // other lists may be in any order
};

struct FieldPlan {
  scenario::Scenario cluster;
  FieldExceptions exceptions;
  std::vector<FieldStep> prepare;
  std::vector<BaseRequest> bases;
};

// Error invalid_argument names the line.
Result<FieldPlan> read_field_plan(const std::string& text);

}  // namespace fencepost::conform
