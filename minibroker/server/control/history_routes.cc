// Routes that read the history from a cursor: all of it, or the requests that match a filter.
#include <functional>
#include <limits>

#include "minibroker/server/control/history_json.h"
#include "minibroker/server/control/routes.h"

namespace fencepost::minibroker::server {

namespace {

// An entry that is only listed does not count towards `until_count`.
enum class EntryMatch { none, listed, counted };
using EntryFilter = std::function<EntryMatch(const sim::HistoryEntry&)>;

ControlAnswer history_page(const sim::History* history, const ControlValues& values,
                           const std::string& list_name, const EntryFilter& filter) {
  if (history == nullptr) return conflict("the history is turned off (--history-mib 0)");
  const std::int64_t after = values.integer("after").value_or(0);
  const auto first = history->after(after);
  const auto end = history->entries().end();
  if (const auto wanted = values.integer("until_count")) {
    const auto count = std::ranges::count(first, end, EntryMatch::counted, filter);
    const std::string progress = std::to_string(count) + " of " + std::to_string(*wanted);
    if (count < *wanted)
      return wait_for(false, refuse(408, "timed out with " + progress + " " + list_name), values);
  }
  // Entries become text one by one: a JSON tree of all would take several times the memory.
  std::string body = "{\"" + list_name + "\":[";
  std::int64_t next = std::min(after, history->last_id());
  std::int64_t room = values.integer("limit").value_or(std::numeric_limits<std::int64_t>::max());
  for (auto it = first; it != end && room > 0; ++it) {
    const sim::HistoryEntry& entry = *it;
    next = entry.id;
    if (filter(entry) == EntryMatch::none) continue;
    if (body.back() != '[') body += ',';
    body += to_text(to_json(entry));
    --room;
  }
  body += "],\"next\":" + std::to_string(next) +
          ",\"missed\":" + std::to_string(history->missed_after(after)) +
          ",\"start\":" + std::to_string(history->start_id()) + "}\n";
  return {200, std::move(body)};
}

ControlAnswer list_history(ControlledCluster& controlled, const ControlValues& values) {
  return history_page(controlled.cluster().history(), values, "entries",
                      [](const sim::HistoryEntry&) { return EntryMatch::counted; });
}

ControlAnswer list_requests(ControlledCluster& controlled, const ControlValues& values) {
  const auto api_name = values.text("api");
  const protocol::Api* api = api_name ? api_named(*api_name) : nullptr;
  if (api_name && api == nullptr) return unknown_api(*api_name);
  const auto client_id = values.text("client_id");
  const auto transactional_id = values.text("transactional_id");
  const auto group_id = values.text("group_id");
  const auto topic = values.text("topic");
  const auto outcome = values.text("outcome");
  const auto filter = [&](const sim::HistoryEntry& entry) {
    const auto* sent = std::get_if<sim::RecordedRequest>(&entry.content);
    if (sent == nullptr) return EntryMatch::none;
    const sim::RequestSummary& it = sent->request;
    const bool matches = (api == nullptr || api->key == it.api_key) &&
                         (!client_id || *client_id == it.client_id) &&
                         (!transactional_id || *transactional_id == it.transactional_id) &&
                         (!group_id || *group_id == it.group_id) &&
                         (!topic || std::ranges::binary_search(it.topics, *topic)) &&
                         (!outcome || *outcome == to_string(sent->outcome));
    if (!matches) return EntryMatch::none;
    return outcome || sent->ended ? EntryMatch::counted : EntryMatch::listed;
  };
  return history_page(controlled.cluster().history(), values, "requests", filter);
}

}  // namespace

std::vector<ControlRoute> history_routes() {
  const auto query = FieldPlace::query;
  const ControlField after{"after", query, FieldType::integer,
                           "Only ids above this one; pass `next` of the previous response"};
  const ControlField limit{"limit", query, FieldType::integer, "Maximum number of entries", false,
                           {},      1};
  ControlField outcome{"outcome", query, FieldType::text, "Only this outcome"};
  for (int i = 0; i <= static_cast<int>(sim::RequestOutcome::unacknowledged); ++i)
    outcome.words.push_back(to_string(static_cast<sim::RequestOutcome>(i)));
  return {
      {"GET",
       "/v1/history",
       "Requests, responses, transaction states and events in order; `missed` counts evicted ones",
       {after,
        limit,
        {"until_count", query, FieldType::integer, "Wait for this many entries"},
        wait_field()},
       list_history},
      {"GET",
       "/v1/requests",
       "Each request with its client, API, ids, generation, producer epoch and outcome",
       {{"api", query, FieldType::text, "Only this API, such as EndTxn"},
        {"client_id", query, FieldType::text, "Only this client.id"},
        {"transactional_id", query, FieldType::text, "Only this transactional.id"},
        {"group_id", query, FieldType::text, "Only this group"},
        {"topic", query, FieldType::text, "Only requests that name this topic"},
        outcome,
        after,
        limit,
        {"until_count", query, FieldType::integer,
         "Wait for this many matches; pending requests count only with outcome=pending"},
        wait_field()},
       list_requests},
  };
}

}  // namespace fencepost::minibroker::server
