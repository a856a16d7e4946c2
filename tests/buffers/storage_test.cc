// Segment files, and the snapshots of producers, metadata and Processors, at swept sizes.
#include "minibroker/disk/metadata_snapshot.h"
#include "minibroker/log/segment_scan.h"
#include "tests/buffers/sweep.h"
#include "tests/fencing/processor_world.h"
#include "tests/minibroker/log/disk_bench.h"

#include "tests/catch.h"

namespace fencepost::tests {

namespace {

// Returns the batch as the log must store it.
std::string append_batch(minibroker::DiskBench& bench, protocol::CompressionType codec,
                         protocol::NewRecord record) {
  record.timestamp = 1000;
  const SharedBytes stored = protocol::build_batch(
      {bench.log.log_end_offset(), minibroker::test_leader_epoch, codec}, {record});
  const minibroker::AppendOutcome outcome = bench.log.append_as_leader(
      protocol::build_batch({.compression = codec}, {record}), minibroker::AppendOrigin::client,
      minibroker::test_leader_epoch, minibroker::no_guard, minibroker::test_start);
  REQUIRE(outcome.error == protocol::ErrorCode::none);
  replicate_all(bench.log);
  return std::string(stored.text());
}

void require_recovery(minibroker::DiskBench& bench, const std::string& batches) {
  bench.write();
  const auto recovered = bench.recover(bench.disk);
  REQUIRE_THAT(error_text(recovered), Catch::Matchers::Equals(""));
  REQUIRE(recovered->notes.empty());
  std::string read;
  // One read ends with its segment.
  for (const auto& segment : recovered->log.segments().all())
    read +=
        recovered->log.read(segment.base_offset, bench.log.log_end_offset(), 1 << 30, true).text();
  REQUIRE((read == batches));
  REQUIRE(same(recovered->log, bench.log));
}

}  // namespace

TEST_CASE_METHOD(Sweep, "A batch may end anywhere near the end of a segment", "[storage]") {
  // These are also the sizes of the first chunk in memory and of the index interval.
  const std::size_t segment_bytes = GENERATE(1024U, 4096U);
  for (std::size_t size = segment_bytes - 180; size < segment_bytes - 100; ++size) {
    CAPTURE(sweep_seed(), segment_bytes, size);
    minibroker::DiskBench bench(
        minibroker::small_segments(static_cast<std::int64_t>(segment_bytes)));
    std::string batches = append_batch(bench, {}, {.value = bytes(size)});
    if (random.below(2) == 0) bench.write();
    batches += append_batch(bench, {}, {.value = bytes(1)});
    REQUIRE(bench.log.segments().all().size() == (batches.size() > segment_bytes ? 2U : 1U));
    batches += append_batch(bench, {}, {.value = bytes(1)});
    require_recovery(bench, batches);
  }
}

TEST_CASE_METHOD(Sweep, "A log recovers batches of every size and codec", "[storage]") {
  for (const protocol::CompressionType codec : all_codecs) {
    CAPTURE(sweep_seed(), codec);
    minibroker::DiskBench bench(minibroker::small_segments(1 << 18));
    std::string batches;
    for (const std::size_t size : sizes(is_exhaustive() ? 1 << 17 : 1 << 10, 12)) {
      CAPTURE(size);
      for (const Content content : all_contents)
        batches += append_batch(bench, codec, {.value = bytes(size, content)});
      batches += append_batch(bench, codec, to_new_record(generator.next()));
      if (random.below(4) == 0) bench.write();
    }
    require_recovery(bench, batches);
  }
}

TEST_CASE_METHOD(Sweep, "A producer snapshot of any size is read whole or refused", "[storage]") {
  minibroker::ProducerEntries producers;
  for (const std::size_t count : sizes(256, 1)) {
    while (producers.size() < count)
      producers[static_cast<std::int64_t>(random.next() >> 1)].last_timestamp =
          static_cast<std::int64_t>(random.next() >> 1);
    CAPTURE(sweep_seed(), count);
    const SharedBytes file(minibroker::snapshot_file(producers));
    REQUIRE((minibroker::read_snapshot_file(file).value() == producers));
    REQUIRE_FALSE(minibroker::read_snapshot_file(file.slice(0, random.below(file.size()))).ok());
  }
}

TEST_CASE_METHOD(Sweep, "A metadata snapshot of any size is read whole or refused", "[storage]") {
  std::vector<SharedBytes> values;
  for (const std::size_t count : sizes(2048, 1)) {
    while (values.size() < count) values.push_back(SharedBytes::copy_of(generator.value()));
    CAPTURE(sweep_seed(), count);
    const SharedBytes file = minibroker::write_metadata_snapshot(1, 0, 0, values);
    REQUIRE((minibroker::read_metadata_snapshot(file).value() == values));
    const SharedBytes cut = file.slice(0, random.below(file.size()));
    REQUIRE_FALSE(minibroker::read_metadata_snapshot(cut).ok());
  }
}

TEST_CASE_METHOD(Sweep, "A Processor recovers states of any size in every codec", "[storage]") {
  for (const protocol::CompressionType codec : all_codecs) {
    CAPTURE(sweep_seed(), codec);
    fencing::ProcessorWorld world;
    world.options.settings.push_back("compression.type=" + std::string(to_string(codec)));
    fencing::Texts input;
    fencing::Texts probes;
    for (const std::size_t size : sizes(is_exhaustive() ? 1 << 19 : 1 << 7, 1)) {
      const std::string key = std::to_string(size) + "=";
      // Single random bytes could be commands of the fold.
      const bool is_binary = size > 1 && random.below(2) == 0;
      input.push_back(key + (is_binary ? generator.binary(size) : generator.json(size)));
      probes.push_back(key);
    }
    world.produce_and_process(input);
    fencing::Texts recovered;
    world.fold = [&recovered](fencing::KeyState state, const fencing::InputRecord& record) {
      recovered.push_back(std::string(record.key).append("=").append(state.value()));
      return fencing::NewState(state);
    };
    world.produce_and_process(probes);
    REQUIRE((recovered == input));
  }
}

}  // namespace fencepost::tests
