#include "tools/check/cause/handoffs.h"

#include "tools/check/history/message_contents.h"
#include "tools/check/wire/exchange_names.h"

namespace fencepost::check {

using protocol::ApiKey;

namespace {

Fate fate_of_call(const Entry& entry) {
  if (entry.delivery == Delivery::never_arrived) return Fate::never_arrived;
  if (entry.call.effect == Effect::refused) return Fate::refused;
  if (entry.call.effect != Effect::done) return Fate::rolled_back;
  return entry.delivery == Delivery::answered ? Fate::stored : Fate::unconfirmed;
}

class HandoffReader {
 public:
  HandoffReader(const Output& topics, const Provenance& provenance) : provenance_(provenance) {
    for (const auto& [topic, records] : topics)
      for (const TopicRecord& it : records) logged_[it.partition][it.payload].insert(it.offset);
  }

  Handoffs read(const History& history) && {
    for (const SharedEntry& entry : history) {
      if (entry->kind == EntryKind::exchange && entry->exchange != session_exchange)
        read_call(entry);
      if (entry->kind == EntryKind::request) read_request(entry);
    }
    return std::move(found_);
  }

 private:
  struct Open {
    std::vector<std::size_t> members;  // indices of handoffs
    History commits;
    ObservedTransaction seen;
  };

  // A statement in a transaction counts as rolled back, until the transaction ends otherwise.
  void read_call(const SharedEntry& entry) {
    const Fate fate = fate_of_call(*entry);
    std::vector<std::size_t>& members =
        open_[entry->dependency][std::to_string(entry->call.connection)].members;
    if (entry->call.effect == Effect::uncommitted && !entry->is_closed)
      members.push_back(found_.all.size());
    else
      for (const std::size_t index : std::exchange(members, {})) {
        if (fate <= Fate::unconfirmed) found_.all[index].fate = fate;
        found_.all[index].transaction.end = entry;
      }
    found_.all.push_back(
        {entry, fate, call_text(*entry), {}, provenance_.sources_in(entry->call.data)});
  }

  Fate fate_of_write(const Entry& entry, const TopicRecord& record) {
    if (entry.delivery == Delivery::never_arrived) return Fate::never_arrived;
    if (entry.response && record.offset < 0) return Fate::refused;
    const std::set<std::int64_t>& offsets = logged_[record.partition][record.payload];
    if (entry.response ? offsets.contains(record.offset) : !offsets.empty())
      return entry.delivery == Delivery::answered ? Fate::stored : Fate::unconfirmed;
    if (!entry.request.transactional_id.empty()) return Fate::rolled_back;
    return entry.delivery == Delivery::answered ? Fate::truncated : Fate::never_arrived;
  }

  void read_request(const SharedEntry& entry) {
    const std::string& id = entry->request.transactional_id;
    std::map<std::string, Open>& own = open_[entry->process];
    for (const TopicRecord& it : produced_records(*entry)) {
      if (!id.empty()) own[id].members.push_back(found_.all.size());
      found_.all.push_back({entry,
                            fate_of_write(*entry, it),
                            it.partition.topic,
                            it,
                            {provenance_.source_of(it.payload).record}});
      found_.all.back().sources.erase(nullptr);
    }
    const bool has_worked =
        entry->response ? entry->succeeded() : entry->delivery == Delivery::unanswered;
    if (entry->is(ApiKey::end_txn)) read_end(entry, own);
    if (!has_worked) return;
    if (entry->is(ApiKey::offset_commit) || entry->finishes_records())
      found_.commits.push_back(entry);
    if (entry->is(ApiKey::txn_offset_commit))
      own[id].commits.push_back(own[id].seen.offsets = entry);
    if (entry->is(ApiKey::init_producer_id)) own.erase(id);
    if (entry->is(ApiKey::add_partitions_to_txn)) own.try_emplace(id);
    if (entry->is(ApiKey::sync_group) || entry->is(ApiKey::consumer_group_heartbeat))
      for (auto& [other, open] : own)
        if (!open.seen.offsets) open.seen.rebalance = entry;
  }

  void read_end(const SharedEntry& entry, std::map<std::string, Open>& own) {
    Open& open = own[entry->request.transactional_id];
    open.seen.end = entry;
    if (entry->delivery != Delivery::answered || entry->is_stalled) open.seen.unanswered = entry;
    for (const std::size_t index : open.members) found_.all[index].transaction = open.seen;
    if (open.seen.is_committed())
      found_.commits.insert(found_.commits.end(), open.commits.begin(), open.commits.end());
    if (entry->succeeded()) own.erase(entry->request.transactional_id);
  }

  const Provenance& provenance_;
  std::map<TopicPartition, std::map<Payload, std::set<std::int64_t>>> logged_;
  // By process and transactional id, or by dependency and connection.
  std::map<std::string, std::map<std::string, Open>> open_;
  Handoffs found_;
};

}  // namespace

RecordList distinct_input(const Output& topics, const Options& options) {
  RecordList input;
  std::set<Payload> seen;
  for (const auto& [topic, records] : topics)
    for (const TopicRecord& it : records)
      if (options.is_input(topic) && seen.insert(it.payload).second) input.push_back(it);
  return input;
}

Handoffs handoffs_in(const History& history, const Output& topics, const Provenance& provenance) {
  return HandoffReader(topics, provenance).read(history);
}

std::optional<std::int64_t> offset_for(const TopicPartition& partition,
                                       const minibroker::sim::MessageSummary& message) {
  for (const auto& it : message.partitions)
    if (it.partition == partition) return it.offset;
  return std::nullopt;
}

// A response begins with a whole batch, and the client drops the records before its position.
bool delivers(const Entry& entry, const TopicRecord& record) {
  for (const FetchedRange& it : entry.fetched)
    if (it.begin <= record.offset && record.offset < it.end && it.partition == record.partition)
      return !entry.is_closed && offset_for(it.partition, entry.request) <= record.offset;
  return false;
}

std::string call_text(const Entry& entry) {
  return (is_readable_exchange(entry.exchange) ? exchange_text(entry.shown_exchange()) + " on "
                                               : "a request to ") +
         entry.dependency;
}

}  // namespace fencepost::check
