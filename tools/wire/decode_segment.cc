#include "tools/wire/decode_segment.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

#include "protocol/records/record_batch_layout.h"
#include "tools/wire/batch_json.h"

namespace fencepost::tools::wire {

namespace {

namespace layout = protocol::batch_layout;

constexpr std::size_t read_step_bytes = 1 << 20;

// Grows step by step, because a damaged length may promise far more than the file holds.
void read_up_to(const ReadBytes& read, std::size_t size, ByteVector& bytes) {
  while (bytes.size() < size) {
    const std::size_t filled = bytes.size();
    const std::size_t wanted = std::min(size - filled, read_step_bytes);
    bytes.resize(filled + wanted);
    const std::size_t count = read(std::span(bytes).subspan(filled));
    if (count < wanted) return bytes.resize(filled + count);
  }
}

// The next batch, or enough bytes to tell why there is none. Empty at the end of the file.
SharedBytes read_next_batch(const ReadBytes& read) {
  ByteVector bytes;
  read_up_to(read, layout::records_at, bytes);
  if (bytes.size() == layout::records_at && bytes[layout::magic_at] == 2) {
    std::int32_t length = 0;
    layout::get(bytes, layout::batch_length_at, length);
    if (length > 0)
      read_up_to(read, layout::log_overhead_bytes + static_cast<std::size_t>(length), bytes);
  }
  return SharedBytes(std::move(bytes));
}

// With log.preallocate, the active segment ends in zeros. Their number, if nothing else follows.
std::optional<std::size_t> count_unused_bytes(ByteView head, const ReadBytes& read) {
  if (head.size() < layout::records_at) return std::nullopt;  // a torn batch begins with zeros too
  std::size_t count = 0;
  for (ByteVector bytes(head.begin(), head.end()); !bytes.empty();) {
    if (std::ranges::any_of(bytes, [](std::uint8_t byte) { return byte != 0; }))
      return std::nullopt;
    count += bytes.size();
    bytes.clear();
    read_up_to(read, read_step_bytes, bytes);
  }
  return count;
}

}  // namespace

Failure decode_segment(Printer& printer, std::string_view topic, const ReadBytes& read) {
  Failure failure;
  for (std::size_t position = 0;;) {
    const SharedBytes bytes = read_next_batch(read);
    if (bytes.empty()) return failure;
    const auto batch = protocol::RecordBatchView::open(bytes);
    if (const auto unused = batch ? std::nullopt : count_unused_bytes(bytes.view(), read)) {
      printer.json(fmt::format(R"({{"position":{},"unusedBytes":{}}})", position, *unused));
      return failure;
    }
    if (printer.is_annotated()) {
      protocol::Annotation annotation(bytes);
      protocol::annotate_batches(annotation, 0, bytes.size());
      printer.annotation(annotation, position);
    }
    const Result<std::string> json = batch ? batch_json(*batch, topic) : batch.error();
    if (!json) {
      Error error = json.error();
      error.offset += position;
      // An annotation shows what is wrong with the records, and continues with the next batch.
      if (!batch || !printer.is_annotated()) return error;
      if (!failure) failure = std::move(error);
    } else if (!printer.is_annotated()) {
      printer.json(
          fmt::format(R"({{"position":{},{})", position, std::string_view(*json).substr(1)));
    }
    if (!failure && !batch->is_crc_valid())
      failure = malformed("the CRC does not match the content", position + layout::crc_at, "crc");
    position += bytes.size();
  }
}

}  // namespace fencepost::tools::wire
