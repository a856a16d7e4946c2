// What was given on the command line, in a file, or on the standard input.
#pragma once

#include <string>

#include "protocol/base/result.h"

namespace fencepost::tools::wire {

// Holds Kafka's default limit for a request, 100 MiB, as hex.
inline constexpr std::size_t input_mebibytes_max = 256;

// Both refuse larger input. They read nothing of such a file, and a pipe only up to the limit.

// The argument itself; of "-" everything that the standard input has.
Result<std::string> argument_or_stdin(const std::string& argument,
                                      std::size_t mebibytes_max = input_mebibytes_max);
Result<std::string> read_file(const std::string& path,
                              std::size_t mebibytes_max = input_mebibytes_max);

}  // namespace fencepost::tools::wire
