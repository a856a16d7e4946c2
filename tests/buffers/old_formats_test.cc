// Messages of the formats before Kafka 0.11, which brokers still serve from old segments.
#include "client/consumer/visible_records.h"
#include "protocol/writer.h"
#include "tests/buffers/sweep.h"

#include "tests/catch.h"

namespace fencepost::tests {

namespace {

// Its checksum is not set, because nothing behind the magic is read.
SharedBytes old_message(std::int64_t offset, int magic, const SharedBytes& value) {
  protocol::Writer writer;
  writer.int64(offset);
  writer.int32(14 + 8 * magic + static_cast<std::int32_t>(value.size()));
  writer.uint32(0);
  writer.int8(static_cast<std::int8_t>(magic));
  writer.int8(0);
  if (magic == 1) writer.int64(1000);
  writer.int32(-1);
  writer.int32(static_cast<std::int32_t>(value.size()));
  writer.shared(value);
  return writer.finish().flatten();
}

Result<client::VisibleRecords> fetch_from(std::int64_t offset, const SharedBytes& bytes) {
  protocol::FetchResponse::PartitionData response;
  response.records = protocol::Records{bytes};
  return client::visible_records(response, offset, client::IsolationLevel::read_committed);
}

}  // namespace

TEST_CASE_METHOD(Sweep, "An old message of any size is named by format and offset", "[formats]") {
  const int magic = GENERATE(0, 1);
  const std::string named = "the message at offset 9 has format v" + std::to_string(magic);
  for (std::size_t size = 0; size < protocol::record_batch_overhead_bytes; ++size) {
    const SharedBytes message = old_message(9, magic, bytes(size));
    CAPTURE(magic, size);
    REQUIRE(error_text(protocol::open_batches(message)).starts_with(named));
    REQUIRE(error_text(fetch_from(7, message)).find(named) != std::string::npos);
  }
}

TEST_CASE_METHOD(Sweep, "The records before an old message are delivered", "[formats]") {
  const SharedBytes message = old_message(8, GENERATE(0, 1), bytes(3));
  for (std::size_t cut = 0; cut <= message.size(); ++cut) {
    Frame response(protocol::build_batch({.base_offset = 7}, {{0, std::nullopt, bytes(3)}}));
    response.append(message.slice(0, cut));
    const auto visible = fetch_from(7, response.flatten());
    REQUIRE_THAT(error_text(visible), Catch::Matchers::Equals(""));
    REQUIRE(visible->records.size() == 1);
    REQUIRE(visible->position == 8);
  }
}

}  // namespace fencepost::tests
