// The files of a partition, by their names.
#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "protocol/codec.h"
#include "protocol/reader.h"
#include "protocol/records/segment_files.h"
#include "tools/cli/read_input.h"
#include "tools/wire/decode_bytes.h"
#include "tools/wire/decode_segment.h"
#include "tools/wire/file_name.h"
#include "tools/wire/text_files.h"

namespace fencepost::tools::wire {

using namespace protocol;

namespace {

Error unknown_file_name() {
  return invalid_argument(
      "the file name is not one of a Kafka log directory: expected .log, .index, .timeindex, "
      ".txnindex, .snapshot, .checkpoint, or a text file such as leader-epoch-checkpoint");
}

Failure decode_offset_index(Printer& printer, std::int64_t base_offset, const SharedBytes& bytes) {
  const auto entries = read_offset_index(bytes.view(), base_offset);
  if (!entries) return entries.error();
  Annotation annotation(bytes);
  std::size_t at = 0;
  for (const OffsetIndexEntry& entry : *entries) {
    annotation.add("relativeOffset", "int32", std::to_string(entry.offset - base_offset), at,
                   at + 4);
    annotation.add("position", "int32", std::to_string(entry.position), at + 4, at + 8);
    at += offset_index_entry_bytes;
    if (!printer.is_annotated())
      printer.json(fmt::format(R"({{"offset":{},"position":{}}})", entry.offset, entry.position));
  }
  if (printer.is_annotated()) printer.annotation(annotation);
  return std::nullopt;
}

Failure decode_time_index(Printer& printer, std::int64_t base_offset, const SharedBytes& bytes) {
  const auto entries = read_time_index(bytes.view(), base_offset);
  if (!entries) return entries.error();
  Annotation annotation(bytes);
  std::size_t at = 0;
  for (const TimeIndexEntry& entry : *entries) {
    annotation.add("timestamp", "int64", std::to_string(entry.timestamp), at, at + 8);
    annotation.add("relativeOffset", "int32", std::to_string(entry.offset - base_offset), at + 8,
                   at + 12);
    at += time_index_entry_bytes;
    if (!printer.is_annotated())
      printer.json(fmt::format(R"({{"timestamp":{},"offset":{}}})", entry.timestamp, entry.offset));
  }
  if (printer.is_annotated()) printer.annotation(annotation);
  return std::nullopt;
}

// Messages one after another, each behind its version.
Failure annotate_versioned(Printer& printer, std::string_view name, const SharedBytes& bytes) {
  const MessageType& type = *find_message_type(name);
  Annotation annotation(bytes);
  Reader reader(bytes);
  while (reader.remaining() > 0 && !reader.failed()) {
    const std::size_t begin = reader.offset();
    annotation.open(std::string(name), "", begin);
    const std::int16_t version = reader.int16();
    if (!reader.failed())
      annotation.add("version", "int16", std::to_string(version), begin, reader.offset());
    if (!reader.failed()) type.annotate(reader, version, annotation);
    annotation.close_all(reader.offset());
  }
  printer.annotation(annotation);
  return std::nullopt;
}

Failure decode_transaction_index(Printer& printer, const SharedBytes& bytes) {
  const auto entries = read_transaction_index(bytes.view());
  if (printer.is_annotated()) {
    annotate_versioned(printer, "AbortedTxn", bytes);
  } else if (entries) {
    for (const AbortedTxn& entry : *entries) printer.json(Codec<AbortedTxn>::to_json(entry, 0));
  }
  if (entries) return std::nullopt;
  return entries.error();
}

Failure decode_snapshot(Printer& printer, const SharedBytes& bytes) {
  const auto snapshot = read_producer_snapshot(bytes.view());
  if (printer.is_annotated())
    annotate_versioned(printer, "ProducerSnapshot", bytes);
  else if (snapshot)
    printer.json(Codec<ProducerSnapshot>::to_json(*snapshot, 1));
  if (snapshot) return std::nullopt;
  return snapshot.error();
}

}  // namespace

Failure decode_file(Printer& printer, std::string_view path, const SharedBytes& bytes,
                    std::string_view topic) {
  const LogFileName name = parse_file_name(path);
  if (name.has_batches()) {
    ByteView rest = bytes.view();
    return decode_segment(printer, topic.empty() ? name.topic : topic, [&rest](auto buffer) {
      const std::size_t count = std::min(buffer.size(), rest.size());
      std::copy_n(rest.begin(), count, buffer.begin());
      rest = rest.subspan(count);
      return count;
    });
  }
  if (const TextFileDecoder decode = find_text_file_decoder(name.name))
    return decode(printer, bytes.text());
  if (name.extension == ".txnindex") return decode_transaction_index(printer, bytes);
  if (name.extension == ".snapshot") return decode_snapshot(printer, bytes);
  const bool is_offset_index = name.extension == ".index";
  if (!is_offset_index && name.extension != ".timeindex") return unknown_file_name();
  if (!name.base_offset)
    return invalid_argument(
        "an index file must be named after its base offset, such as 00000000000000000000.index");
  return is_offset_index ? decode_offset_index(printer, *name.base_offset, bytes)
                         : decode_time_index(printer, *name.base_offset, bytes);
}

Failure decode_path(Printer& printer, const std::string& path, std::string_view topic) {
  std::error_code ignored;  // the folder that names the topic may be the current one
  const std::string whole = std::filesystem::absolute(path, ignored).lexically_normal().string();
  const LogFileName name = parse_file_name(whole);
  const auto io_failure = [&path] {
    return Error{ErrorKind::io, path + ": " + std::strerror(errno), 0, {}};
  };
  std::ifstream file(path, std::ios::binary);
  if (!file) return io_failure();
  if (name.has_batches()) {
    Failure failure =
        decode_segment(printer, topic.empty() ? name.topic : topic, [&file](auto buffer) {
          file.read(reinterpret_cast<char*>(buffer.data()), std::ssize(buffer));
          return static_cast<std::size_t>(file.gcount());
        });
    return file.bad() ? io_failure() : failure;
  }
  // Checked before reading, because a renamed segment may be large.
  if (!name.extension.ends_with("index") && name.extension != ".snapshot" &&
      find_text_file_decoder(name.name) == nullptr)
    return unknown_file_name();
  const Result<std::string> content = read_file(path);
  if (!content) return content.error();
  return decode_file(printer, whole, SharedBytes::copy_of(*content), topic);
}

}  // namespace fencepost::tools::wire
