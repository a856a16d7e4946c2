// Prints the small text files of a Kafka log directory as JSON. Only their syntax is checked, so
// that values which a broker would reject can be inspected.
#pragma once

#include <string_view>

#include "tools/wire/decode_bytes.h"

namespace fencepost::tools::wire {

using TextFileDecoder = Failure (*)(Printer& printer, std::string_view text);

// The decoder for a file name such as "meta.properties"; null if the name is not known.
TextFileDecoder find_text_file_decoder(std::string_view name);

}  // namespace fencepost::tools::wire
