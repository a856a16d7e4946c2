// The arguments of every verb that sends one request.
#pragma once

#include "tools/scenario/language/verbs.h"

namespace fencepost::scenario::request_arguments {

constexpr ArgumentSpec version =
    ArgumentSpec{"version", ArgumentType::int16, "the highest API version to use"}.by_default(
        "the newest");
constexpr ArgumentSpec timeout =
    ArgumentSpec{"timeout", ArgumentType::duration, "how long to wait for the response"}.by_default(
        "30s");

}  // namespace fencepost::scenario::request_arguments
