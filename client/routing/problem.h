// What went wrong, as a value that code can decide by. One table gives each error its cause. The
// released results (Error, Verdict and NextStep) are derived from it, and their text is never read.
#pragma once

#include <optional>
#include <string>

#include "protocol/base/result.h"
#include "protocol/error_code.h"

namespace fencepost::client {

// What is affected. Everything outside of it goes on.
enum class Scope { call, record, partition, topic, transaction, client };

enum class Cause {
  passing,     // the same request may succeed later
  aborted,     // a new transaction or position may succeed, but not this one
  rebalanced,  // the group has moved on without this generation
  missing,     // there is no such topic or partition, or a broker has not heard of it yet
  denied,      // by an ACL
  invalid,     // a call, a record or a setting is wrong
  fenced,      // a newer producer or member has this one's id
  closed,      // the client has ended
};

struct Problem {
  Scope scope = Scope::call;
  Cause cause = Cause::passing;
  std::string detail = {};       // for people: what happened, without the next step
  const char* remedy = nullptr;  // for people: replaces the usual advice
  protocol::ErrorCode code = protocol::ErrorCode::none;  // none unless a broker sent it
  bool may_have_happened = false;
};

// Nothing means success.
using Failure = std::optional<Problem>;

// The code must be an error.
Cause cause_of(protocol::ErrorCode code);
// Whether somebody has to change something first.
bool needs_repair(Cause cause);
// For a request that is safe to repeat for as long as it takes.
bool is_worth_retrying(protocol::ErrorCode code);
// `step` names the request, such as "Fetch of in-0".
Problem problem_of(Scope scope, const std::string& step, protocol::ErrorCode code);
Problem problem_of(Scope scope, const Error& error);
Problem wrong_call(std::string detail, const char* remedy = nullptr);
// Refuses a name that no topic can have, and that could fail a request shared with other topics.
Failure check_topic_name(std::string_view name);

}  // namespace fencepost::client
