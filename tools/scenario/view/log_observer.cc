#include "tools/scenario/view/log_observer.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "protocol/base/utf8.h"
#include "protocol/messages/list_offsets.h"
#include "protocol/messages/metadata.h"
#include "protocol/records/record_batch.h"
#include "tools/scenario/view/tracking.h"

namespace fencepost::scenario {

namespace {

using minibroker::BatchState;
using minibroker::BatchSummary;
using minibroker::PartitionState;

constexpr int fetch_by_name_version = 12;
constexpr std::int64_t of_log_end = -1;
constexpr std::int64_t of_log_start = -2;
// Only a read from the start shows compaction. Each look pays for this much of one, so a short log
// is read whole after every step, and the cost of a long one stays linear.
constexpr std::int64_t reread_bytes_per_look = 16384;

void add_to_fetch(protocol::FetchRequest& request, const std::string& topic, int index,
                  std::int64_t offset) {
  if (request.topics.empty() || request.topics.back().topic != topic)
    request.topics.emplace_back().topic = topic;
  auto& wanted = request.topics.back().partitions.emplace_back();
  wanted.partition = index;
  wanted.fetch_offset = offset;
  wanted.partition_max_bytes = 1 << 20;
  request.max_bytes = 16 << 20;
  request.max_wait_ms = prompt_fetch_wait_ms;
}

void add_to_listing(protocol::ListOffsetsRequest& request, const std::string& topic, int index,
                    std::int64_t timestamp) {
  if (request.topics.empty() || request.topics.back().name != topic)
    request.topics.emplace_back().name = topic;
  request.topics.back().partitions.push_back({index, -1, timestamp, {}});
}

Result<BatchSummary> summary_of_fetched(const protocol::RecordBatchView& batch) {
  const protocol::RecordBatchHeader& header = batch.header();
  BatchSummary summary{header.base_offset,
                       header.last_offset(),
                       header.producer_id,
                       header.producer_epoch,
                       header.base_sequence,
                       BatchState::plain,
                       {}};
  if (header.is_control_batch()) {
    summary.state = BatchState::other_control;
    if (const auto marker = protocol::read_marker(batch); marker && *marker)
      summary.state = (*marker)->type == protocol::ControlType::commit ? BatchState::commit_marker
                                                                       : BatchState::abort_marker;
    return summary;
  }
  if (header.is_transactional() && header.has_producer_id()) summary.state = BatchState::open;
  const auto records = batch.records();
  if (!records) return records.error();
  for (const protocol::Record& it : *records)
    summary.records.push_back(readable_or_null(it.key) + "=" + readable_or_null(it.value));
  return summary;
}

bool has_open_batch_below_stable_offset(
    const PartitionState& state, const std::map<std::int64_t, std::vector<std::size_t>>& open) {
  return std::ranges::any_of(open, [&state](const auto& it) {
    return state.batches[it.second.front()].base_offset < state.last_stable_offset;
  });
}

// A broker that keeps its markers to itself leaves holes in their place.
bool has_holes_but_no_marker(const PartitionState& state) {
  std::int64_t offsets = 0;
  for (const BatchSummary& it : state.batches) {
    if (it.state == BatchState::commit_marker || it.state == BatchState::abort_marker) return false;
    offsets += it.last_offset - it.base_offset + 1;
  }
  return offsets < state.high_watermark - state.log_start_offset;
}

auto all_but_batches(const PartitionState& it) {
  return std::tie(it.leader_id, it.leader_epoch, it.replicas, it.in_sync_replicas,
                  it.log_start_offset, it.last_stable_offset, it.high_watermark, it.log_end_offset);
}

}  // namespace

LogObserver::Readings LogObserver::list_partitions(BrokerLinks& links, std::vector<Gap>& gaps) {
  using enum protocol::ErrorCode;
  protocol::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  for (const std::string& it : names_.topics)
    request.topics->emplace_back().name = names_.naming.real(it);
  const auto metadata = links.await(links.send(links.any_broker(), request));
  const auto hide = [&gaps](const std::string& topic, const Error& error) {
    gaps.push_back(gap_from(Gap::Part::log, "topic " + topic, error, {topic, -1}));
  };
  Readings readings;
  if (!metadata) {
    for (const std::string& it : names_.topics) hide(it, metadata.error());
    return readings;
  }
  brokers_.clear();
  listed_.clear();
  for (const auto& it : metadata->brokers) brokers_[it.node_id] = {it.host, it.port};
  std::set<std::string> omitted = names_.topics;
  for (const auto& topic : metadata->topics) {
    const std::string name = names_.naming.shown(topic.name.value_or(""));
    if (omitted.erase(name) == 0) continue;
    if (topic.error_code != none) {
      const bool is_absent = topic.error_code == unknown_topic_or_partition ||
                             topic.error_code == invalid_topic_exception;
      if (!is_absent || (known_topics_.contains(name) && !names_.has_deleted_topics))
        hide(name, error_from(protocol::ApiKey::metadata, topic.error_code));
      continue;
    }
    known_topics_.insert(name);
    for (const auto& it : topic.partitions) {
      listed_.insert({name, it.partition_index});
      PartitionState& state = readings[{name, it.partition_index}].now;
      state.topic = name;
      state.index = it.partition_index;
      state.leader_id = brokers_.contains(it.leader_id) ? it.leader_id : -1;
      state.leader_epoch = it.leader_epoch;
      state.replicas = it.replica_nodes;
      state.in_sync_replicas = it.isr_nodes;
    }
  }
  for (const std::string& it : omitted) hide(it, malformed("the Metadata response leaves it out"));
  return readings;
}

// A long log is read on from its last known batch, which shows whether it was truncated.
void LogObserver::resume(Readings& readings) {
  for (PartitionState& before : std::exchange(partitions_, {})) {
    const auto at = readings.find({before.topic, before.index});
    if (at == readings.end()) continue;
    Reading& it = at->second;
    Progress& progress = progress_[at->first];
    progress.credit_bytes += reread_bytes_per_look;
    it.is_from_start = before.batches.empty() || progress.credit_bytes >= progress.size_bytes ||
                       before.leader_id != it.now.leader_id ||
                       before.leader_epoch != it.now.leader_epoch;
    it.offset = it.is_from_start ? before.log_start_offset : before.batches.back().last_offset;
    it.before = std::move(before);
  }
}

void LogObserver::fetch_together(BrokerLinks& links, Readings& readings) const {
  constexpr int debugging_replica = -2;  // is told the log end, and changes nothing
  struct Leader {
    protocol::ListOffsetsRequest ends;
    protocol::FetchRequest batches;
    BrokerLinks::Sent<protocol::ListOffsetsRequest> sent_ends;
    BrokerLinks::Sent<protocol::FetchRequest> sent_batches;
  };
  std::map<int, Leader> leaders;
  for (const auto& [name, it] : readings) {
    if (it.now.leader_id < 0) continue;
    Leader& leader = leaders[it.now.leader_id];
    add_to_fetch(leader.batches, names_.naming.real(name.topic), name.partition, it.offset);
    if (it.now.replicas.size() > 1)
      add_to_listing(leader.ends, names_.naming.real(name.topic), name.partition, of_log_end);
  }
  for (auto& [id, it] : leaders) {
    it.ends.replica_id = debugging_replica;
    if (!it.ends.topics.empty()) it.sent_ends = links.send(brokers_.at(id), it.ends);
    it.sent_batches = links.send(brokers_.at(id), it.batches, fetch_by_name_version);
  }
  Reading unasked;
  const auto reading_of = [&](const std::string& topic, int index) -> Reading& {
    const auto at = readings.find({names_.naming.shown(topic), index});
    return at == readings.end() ? unasked : at->second;
  };
  for (const auto& [id, leader] : leaders) {
    if (!leader.ends.topics.empty())
      if (const auto ends = links.await(leader.sent_ends))
        for (const auto& topic : ends->topics)
          for (const auto& it : topic.partitions)
            reading_of(topic.name, it.partition_index).now.log_end_offset = it.offset;
    if (const auto fetched = links.await(leader.sent_batches)) {
      for (const auto& topic : fetched->responses)
        for (const auto& it : topic.partitions)
          reading_of(topic.topic, it.partition_index).first = it;
    } else {
      for (const auto& topic : leader.batches.topics)
        for (const auto& it : topic.partitions)
          reading_of(topic.topic, it.partition).first = fetched.error();
    }
  }
}

LogObserver::Fetched LogObserver::fetch(BrokerLinks& links, const PartitionState& state,
                                        std::int64_t offset) const {
  protocol::FetchRequest request;
  add_to_fetch(request, names_.naming.real(state.topic), state.index, offset);
  if (offset < state.high_watermark) {  // a broker on object storage may need time for it
    request.min_bytes = 1;
    request.max_wait_ms = 500;
  }
  const auto response =
      links.await(links.send(brokers_.at(state.leader_id), request, fetch_by_name_version));
  if (!response) return response.error();
  if (response->responses.empty() || response->responses[0].partitions.empty())
    return Reading().first;
  return response->responses[0].partitions[0];
}

// Under read_committed, so that the end is the last stable offset.
Result<std::int64_t> LogObserver::list_offset(BrokerLinks& links, const PartitionState& state,
                                              std::int64_t timestamp) const {
  protocol::ListOffsetsRequest request;
  request.replica_id = -1;
  request.isolation_level = 1;
  add_to_listing(request, names_.naming.real(state.topic), state.index, timestamp);
  const auto response = links.await(links.send(brokers_.at(state.leader_id), request));
  if (!response) return response.error();
  if (response->topics.empty() || response->topics[0].partitions.empty())
    return malformed("the ListOffsets response leaves it out");
  const auto& found = response->topics[0].partitions[0];
  if (found.error_code == protocol::ErrorCode::none) return found.offset;
  return error_from(protocol::ApiKey::list_offsets, found.error_code);
}

Result<std::int64_t> LogObserver::read_on(BrokerLinks& links, Reading& reading) const {
  PartitionState& state = reading.now;
  state.batches.clear();
  std::int64_t offset = reading.offset;
  std::int64_t size_bytes = 0;
  for (bool is_first = true; is_first || offset < state.high_watermark; is_first = false) {
    const Fetched data = is_first ? reading.first : fetch(links, state, offset);
    if (!data) return data.error();
    if (data->error_code != protocol::ErrorCode::none)
      return error_from(protocol::ApiKey::fetch, data->error_code);
    if (is_first) {
      state.log_start_offset = std::max<std::int64_t>(data->log_start_offset, 0);
      state.high_watermark = data->high_watermark;
      state.last_stable_offset = data->last_stable_offset;
    }
    const auto batches = protocol::open_batches(data->records.value_or(protocol::Records()).bytes);
    if (!batches) return batches.error();
    const std::int64_t wanted = offset;
    for (const protocol::RecordBatchView& batch : *batches) {
      const protocol::RecordBatchHeader& header = batch.header();
      if (header.last_offset() < offset || offset >= state.high_watermark) continue;
      offset = std::min(header.last_offset(), state.high_watermark - 1) + 1;
      if (header.base_offset >= state.high_watermark) break;
      Result<BatchSummary> summary = summary_of_fetched(batch);
      if (!summary) return summary.error();
      state.batches.push_back(std::move(*summary));
      size_bytes += header.batch_length;
    }
    if (!is_first && offset == wanted)
      return malformed(
          fmt::format("Fetch returns nothing at offset {}, below the high watermark", offset));
  }
  return size_bytes;
}

Result<std::size_t> LogObserver::complete(BrokerLinks& links, Reading& reading,
                                          Progress& progress) const {
  PartitionState& now = reading.now;
  std::vector<BatchSummary>& known = reading.before.batches;
  Result<std::int64_t> size_bytes = read_on(links, reading);
  const bool continues =
      now.log_start_offset == reading.before.log_start_offset &&
      (reading.is_from_start || (!now.batches.empty() && now.batches.front() == known.back()));
  const bool is_out_of_range =
      reading.first && reading.first->error_code == protocol::ErrorCode::offset_out_of_range;
  if (is_out_of_range || (size_bytes && !continues)) {
    const Result<std::int64_t> start = list_offset(links, now, of_log_start);
    if (!start) return start.error();
    reading.is_from_start = true;
    reading.offset = *start;
    reading.first = fetch(links, now, *start);
    size_bytes = read_on(links, reading);
    now.log_start_offset = *start;
  }
  if (!size_bytes) return size_bytes.error();
  if (now.last_stable_offset < 0) {  // a broker need not tell it under read_uncommitted
    const Result<std::int64_t> stable = list_offset(links, now, of_log_end);
    if (!stable) return stable.error();
    now.last_stable_offset = *stable;
  }
  // A leader reads its offsets one after another, while the log may grow.
  now.last_stable_offset = std::min(now.last_stable_offset, now.high_watermark);
  now.log_end_offset = std::max(now.log_end_offset, now.high_watermark);
  std::vector<BatchSummary> added = std::exchange(now.batches, {});
  if (reading.is_from_start) {
    progress = {{}, *size_bytes};
    append_summaries(std::move(added), now.batches, progress.open);
    return static_cast<std::size_t>(std::ranges::mismatch(now.batches, known).in1 -
                                    now.batches.begin());
  }
  added.erase(added.begin());
  if (!added.empty()) progress.size_bytes += *size_bytes;
  now.batches = std::move(known);
  return append_summaries(std::move(added), now.batches, progress.open);
}

bool LogObserver::look(BrokerLinks& links, std::vector<Gap>& gaps) {
  const std::size_t previous_count = partitions_.size();
  Readings readings = list_partitions(links, gaps);
  resume(readings);
  fetch_together(links, readings);
  bool is_changed = false;
  for (auto& [name, it] : readings) {
    const std::size_t known_count = it.before.batches.size();
    Result<std::size_t> unchanged = std::size_t{0};
    if (it.now.leader_id >= 0)
      unchanged = complete(links, it, progress_[name]);
    else
      gaps.push_back({Gap::Part::log, to_string(name) + " has no leader", true, name});
    const bool is_odd = unchanged && it.now.leader_id >= 0 &&
                        has_open_batch_below_stable_offset(it.now, progress_[name].open);
    if (is_odd && has_holes_but_no_marker(it.now))
      unchanged = malformed("Fetch returns no transaction markers");
    if (!unchanged) {
      gaps.push_back(gap_from(Gap::Part::log, to_string(name), unchanged.error(), name));
      continue;
    }
    if (it.now.high_watermark < it.now.log_end_offset)
      gaps.push_back(
          {Gap::Part::log,
           to_string(name) + " has batches above its high watermark, which no client can fetch",
           true, name});
    if (all_but_batches(it.now) != all_but_batches(it.before) ||
        *unchanged < std::max(known_count, it.now.batches.size())) {
      std::size_t& first = changes_.try_emplace(name, *unchanged).first->second;
      first = std::min(first, *unchanged);
      is_changed = true;
      // A marker may have come between the two offsets of one response. A new gap causes another
      // look.
      if (is_odd)
        gaps.push_back(
            {Gap::Part::log, to_string(name) + " changed while it was read", true, name});
    }
    partitions_.push_back(std::move(it.now));
  }
  return is_changed || partitions_.size() != previous_count;
}

}  // namespace fencepost::scenario
