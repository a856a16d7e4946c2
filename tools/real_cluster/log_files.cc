#include "tools/real_cluster/log_files.h"
#include <fstream>
#include <limits>
#include "protocol/base/text.h"
#include "protocol/records/record_batch_layout.h"
#include "tools/cli/scalars.h"
#include "tools/real_cluster/distribution.h"

namespace fencepost::kafka {

namespace {

namespace fs = std::filesystem;

std::int64_t offset_in_name(const fs::path& file) {
  return parse_number<std::int64_t>(file.stem().string()).value_or(-1);
}

struct SegmentPrefix {
  std::uintmax_t bytes = 0;
  std::int64_t end_offset = 0;
};

// The complete batches of a segment that lie below `limit`.
SegmentPrefix batches_below(const fs::path& segment, std::int64_t limit) {
  namespace layout = protocol::batch_layout;
  std::error_code ignored;
  const std::uintmax_t size = fs::file_size(segment, ignored);
  std::ifstream file(segment, std::ios::binary);
  SegmentPrefix prefix{0, offset_in_name(segment)};
  std::string header(layout::records_at, '\0');
  while (file.seekg(static_cast<std::streamoff>(prefix.bytes))
             .read(header.data(), std::ssize(header))) {
    const std::uint8_t* bytes = as_bytes(header).data();
    const auto length = load_big_endian<std::uint32_t>(bytes + layout::batch_length_at);
    const std::int64_t last_offset =
        load_big_endian<std::int64_t>(bytes) +
        load_big_endian<std::int32_t>(bytes + layout::last_offset_delta_at);
    const std::uintmax_t end = prefix.bytes + layout::log_overhead_bytes + length;
    if (length == 0 || end > size || last_offset >= limit) break;
    prefix = {end, last_offset + 1};
  }
  return prefix;
}

}  // namespace

std::map<TopicPartition, std::int64_t> log_end_offsets(const fs::path& data) {
  std::map<TopicPartition, std::int64_t> offsets;
  for (const fs::path& folder : entries_of(data)) {
    const auto partition = tools::parse_partition(folder.filename().string());
    if (!partition || partition->topic == "__cluster_metadata") continue;
    for (const fs::path& file : entries_of(folder))
      if (file.extension() == ".log")
        offsets[*partition] =
            batches_below(file, std::numeric_limits<std::int64_t>::max()).end_offset;
  }
  return offsets;
}

Result<void> cut_log(const fs::path& data, const TopicPartition& partition, std::int64_t offset) {
  const std::vector<fs::path> files = entries_of(data / to_string(partition));
  fs::path last;  // the segment in which the log will end
  for (const fs::path& file : files)
    if (file.extension() == ".log" && (last.empty() || offset_in_name(file) <= offset)) last = file;
  std::error_code error;
  fs::resize_file(last, batches_below(last, offset).bytes, error);
  for (const fs::path& file : files) {
    // A snapshot holds the producer state before its offset.
    const bool is_before =
        offset_in_name(file) < offset_in_name(last) + (file.extension() == ".snapshot" ? 1 : 0);
    if (!error && !is_before && file != last) fs::remove(file, error);
  }
  if (error)
    return Error{ErrorKind::io,
                 "cannot cut the log of " + to_string(partition) + ": " + error.message()};
  return {};
}

}  // namespace fencepost::kafka
