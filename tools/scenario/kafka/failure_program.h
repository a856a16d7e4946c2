// Random programs with broker failures for `conform --kafka`, written as scenario files.
#pragma once

#include <cstdint>
#include <string>

namespace fencepost::kafka {

// Transactions on three brokers across two failures. Each failure is given time to settle, and the
// last steps read all logs, transactions and offsets. Each step is one line.
std::string failure_program(std::uint64_t seed);

}  // namespace fencepost::kafka
