// Prints a log segment while holding only one record batch in memory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string_view>

#include "tools/wire/decode_bytes.h"

namespace fencepost::tools::wire {

// Fills the buffer with the next bytes and returns their number, which is smaller only at the end.
using ReadBytes = std::function<std::size_t(std::span<std::uint8_t> buffer)>;

// Stops at the first unreadable batch. A wrong CRC is returned after all batches are printed.
Failure decode_segment(Printer& printer, std::string_view topic, const ReadBytes& read);

}  // namespace fencepost::tools::wire
