// What the path of a file in a Kafka log directory says about the file.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace fencepost::tools::wire {

struct LogFileName {
  std::string_view name;       // without the folder, and without a suffix such as .deleted
  std::string_view extension;  // of `name`: ".log"
  std::string_view topic;
  std::optional<std::int64_t> base_offset;

  [[nodiscard]] bool has_batches() const {
    return extension == ".log" || extension == ".checkpoint";
  }
};

// The result points into `path`.
LogFileName parse_file_name(std::string_view path);

}  // namespace fencepost::tools::wire
