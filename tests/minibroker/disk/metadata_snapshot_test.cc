// Snapshots of the metadata log: the file by itself, and a log that begins with one.
#include "minibroker/disk/metadata_snapshot.h"

#include <algorithm>

#include "minibroker/config/configuration.h"
#include "minibroker/disk/metadata_log.h"
#include "minibroker/log/log_files.h"
#include "protocol/records/metadata_log.h"
#include "tests/golden.h"
#include "tests/minibroker/disk/recording_storage.h"

#include "tests/catch.h"

namespace fencepost::minibroker {
namespace {

constexpr Instant start = Instant(std::chrono::hours(1));
constexpr const char* metadata_folder = "__cluster_metadata-0/";

std::vector<SharedBytes> some_values(int count) {
  std::vector<SharedBytes> values;
  for (int i = 0; i < count; ++i) values.push_back(SharedBytes::copy_of(std::to_string(i)));
  return values;
}

// A controller that gets one topic after another, and the log of it.
struct LogBench {
  explicit LogBench(Storage& storage) : disk(storage) {
    image.settings = std::make_shared<const ClusterSettings>();
    image.addresses = image.brokers = {{1, {{"PLAINTEXT", {"one", 9092}}}}};
    Result<MetadataLog> opened = MetadataLog::open(disk, 0, notes);
    if (opened)
      log.emplace(std::move(*opened));
    else
      refusal = opened.error().text;
  }

  void add_topic() {
    const std::string name = "topic-" + std::to_string(topic_count());
    Uuid id;
    id.bytes.back() = static_cast<std::uint8_t>(topic_count() + 1);
    image.topics = log->metadata().image->topics;
    image.names_by_id = log->metadata().image->names_by_id;
    image.topics[name] = {name, id, {}, {{1, 0, {1}, {1}}}, 0};
    image.names_by_id[id] = name;
    log->write({std::make_shared<const MetadataImage>(image), feature_levels_of(image)},
               directory_ids, start, disk);
  }
  void write_snapshot() { log->write_snapshot(directory_ids, start, disk); }
  std::size_t topic_count() const { return log->metadata().image->topics.size(); }
  std::vector<std::string> names_ending_in(const std::string& suffix) {
    std::vector<std::string> names = disk.list("__cluster_metadata-0");
    std::erase_if(names, [&](const std::string& name) { return !name.ends_with(suffix); });
    return names;
  }

  Storage& disk;
  MetadataImage image;
  DirectoryIds directory_ids{{1, Uuid{}}};
  std::vector<std::string> notes;
  std::optional<MetadataLog> log;
  std::string refusal;
};

void flip_last_byte(Storage& disk, const std::string& path) {
  const SharedBytes file = *disk.read(path);
  ByteVector bytes(file.view().begin(), file.view().end());
  bytes.back() ^= 1;
  disk.replace(path, SharedBytes(std::move(bytes)));
}

}  // namespace

TEST_CASE("A snapshot is named after the end of what it stands for, in Kafka's digits",
          "[disk][snapshot]") {
  const SnapshotId id{42, 3};
  CHECK(snapshot_name(id) == "00000000000000000042-0000000003.checkpoint");
  CHECK(parse_snapshot_name(snapshot_name(id)) == id);
  for (const std::string name :
       {"", "bootstrap.checkpoint", "42-3.checkpoint", "00000000000000000042.log",
        "00000000000000000042-0000000003", "00000000000000000042-0000000003.checkpoint.tmp",
        "00000000000000000042-0000000003.checkpoint.deleted"})
    CHECK_FALSE(parse_snapshot_name(name));
}

TEST_CASE("A snapshot gives back its records, from more than one batch", "[disk][snapshot]") {
  const int count = GENERATE(0, 1, 1024, 2500);
  const std::vector<SharedBytes> values = some_values(count);
  const SharedBytes file = write_metadata_snapshot(3, 1000, 2000, values);
  const auto read = read_metadata_snapshot(file);
  REQUIRE(read.ok());
  CHECK(*read == values);
  const auto batches = protocol::open_batches(file);
  REQUIRE(batches.ok());
  CHECK(batches->size() == 2 + static_cast<std::size_t>(count + 1023) / 1024);
  for (const auto& batch : *batches) CHECK(batch.header().partition_leader_epoch == 3);
}

TEST_CASE("A snapshot is byte for byte what Kafka writes", "[disk][snapshot]") {
  for (const golden::Row& row : golden::rows("segment-files.tsv.gz")) {
    if (!row[0].ends_with(".checkpoint")) continue;
    const SharedBytes file = golden::from_hex(row[1]);
    const auto values = read_metadata_snapshot(file);
    REQUIRE(values.ok());
    const auto first = protocol::RecordBatchView::open(file);
    const auto header =
        protocol::Codec<protocol::SnapshotHeaderRecord>::decode(*first->records()->at(0).value, 0);
    CHECK(to_hex(write_metadata_snapshot(first->header().partition_leader_epoch,
                                         header->last_contained_log_timestamp,
                                         first->header().base_timestamp, *values)
                     .view()) == row[1]);
    return;
  }
  FAIL("Kafka's snapshot is missing");
}

TEST_CASE("A snapshot that is cut off or damaged anywhere is none", "[disk][snapshot]") {
  const SharedBytes file = write_metadata_snapshot(3, 1000, 2000, some_values(3));
  for (std::size_t at = 0; at < file.size(); ++at) {
    INFO("byte " << at);
    CHECK_FALSE(read_metadata_snapshot(file.slice(0, at)).ok());
    // The epochs of the batches are not under their checksums, and nobody reads them.
    ByteVector bytes(file.view().begin(), file.view().end());
    bytes[at] ^= 0x55;
    const auto read = read_metadata_snapshot(SharedBytes(std::move(bytes)));
    if (read) CHECK(*read == some_values(3));
  }
}

TEST_CASE("A snapshot takes the place of all that the log has said", "[disk][snapshot]") {
  MemoryStorage disk;
  {
    LogBench bench(disk);
    for (int i = 0; i < 3; ++i) bench.add_topic();
    bench.write_snapshot();
    bench.add_topic();
    bench.write_snapshot();
    CHECK(bench.names_ending_in(".checkpoint").size() == 1);
    CHECK(bench.names_ending_in(".log") ==
          std::vector<std::string>{segment_path("", bench.log->end_offset(), ".log").substr(1)});
    bench.add_topic();
  }
  LogBench bench(disk);
  REQUIRE(bench.refusal.empty());
  CHECK(bench.notes.empty());
  CHECK(bench.topic_count() == 5);
  bench.add_topic();
  CHECK(LogBench(disk).topic_count() == 6);
}

TEST_CASE("A snapshot is due after so many bytes, or when a record is so old", "[disk][snapshot]") {
  MemoryStorage disk;
  LogBench bench(disk);
  ClusterSettings settings;
  REQUIRE(configure(settings, "metadata.log.max.record.bytes.between.snapshots=1000").ok());
  REQUIRE(configure(settings, "metadata.log.max.snapshot.interval.ms=60000").ok());
  bench.image.settings = std::make_shared<const ClusterSettings>(settings);
  CHECK_FALSE(bench.log->is_snapshot_due(start));
  bench.add_topic();
  CHECK_FALSE(bench.log->is_snapshot_due(start + std::chrono::seconds(59)));
  CHECK(bench.log->is_snapshot_due(start + std::chrono::minutes(1)));
  for (int i = 0; i < 10; ++i) bench.add_topic();
  CHECK(bench.log->is_snapshot_due(start));
  bench.write_snapshot();
  CHECK_FALSE(bench.log->is_snapshot_due(start + std::chrono::hours(1)));
}

TEST_CASE("A process or a machine that ends at a snapshot loses no metadata", "[disk][snapshot]") {
  const bool has_power = GENERATE(true, false);
  RecordingStorage disk;
  std::vector<std::size_t> written;  // changes of the disk when there was a topic more
  {
    LogBench bench(disk);
    for (int i = 0; i < 4; ++i) {
      bench.add_topic();
      (void)disk.sync();
      written.push_back(disk.change_count());
      bench.write_snapshot();
    }
  }
  for (std::size_t count = 0; count <= disk.change_count(); ++count) {
    INFO("ended after change " << count);
    const auto left = disk.after(count);
    if (!has_power) left->lose_unsynced();
    LogBench bench(*left);
    REQUIRE(bench.refusal.empty());
    CHECK(bench.notes.empty());
    const auto known = std::ranges::count_if(written, [&](std::size_t it) { return it <= count; });
    CHECK(bench.topic_count() >= static_cast<std::size_t>(known));
    const std::size_t topic_count = bench.topic_count();
    bench.add_topic();
    bench.write_snapshot();
    CHECK(bench.names_ending_in(".checkpoint").size() == 1);
    CHECK(LogBench(*left).topic_count() == topic_count + 1);
  }
}

TEST_CASE("A damaged snapshot is passed over while the log has what it says, and refused then",
          "[disk][snapshot]") {
  RecordingStorage disk;
  LogBench writer(disk);
  writer.add_topic();
  const std::size_t before = disk.change_count();
  writer.write_snapshot();
  const std::string name = writer.names_ending_in(".checkpoint").at(0);
  std::size_t count = before;
  while (!disk.after(count)->exists(metadata_folder + name)) ++count;
  const auto left = disk.after(count);
  flip_last_byte(*left, metadata_folder + name);
  const LogBench bench(*left);
  REQUIRE(bench.refusal.empty());
  CHECK(bench.topic_count() == 1);
  REQUIRE(bench.notes.size() == 1);
  CHECK(bench.notes[0].starts_with(metadata_folder + name + " is damaged: "));

  flip_last_byte(disk, metadata_folder + name);
  CHECK(LogBench(disk).refusal.starts_with(metadata_folder + name + " is damaged: "));
  disk.remove(metadata_folder + name);
  CHECK(LogBench(disk).refusal.find("the segments before this one are missing") !=
        std::string::npos);
}

}  // namespace fencepost::minibroker
