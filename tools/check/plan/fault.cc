#include "tools/check/plan/fault.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "protocol/api_traits.h"
#include "protocol/base/text.h"
#include "tools/check/wire/exchange_names.h"

namespace fencepost::check {

using protocol::ApiKey;
using protocol::ErrorCode;

namespace {

constexpr auto error_table = std::to_array<InjectableError>({
    {ApiKey::add_partitions_to_txn, Phase::before, ErrorCode::topic_authorization_failed},
    {ApiKey::add_partitions_to_txn, Phase::before, ErrorCode::invalid_producer_id_mapping},
    {ApiKey::produce, Phase::before, ErrorCode::topic_authorization_failed},
    {ApiKey::produce, Phase::before, ErrorCode::unknown_server_error},
    {ApiKey::produce, Phase::before, ErrorCode::transaction_abortable, 11},
    {ApiKey::produce, Phase::before, ErrorCode::not_enough_replicas},
    {ApiKey::produce, Phase::before, ErrorCode::kafka_storage_error, 4},
    {ApiKey::produce, Phase::after, ErrorCode::not_enough_replicas_after_append},
    {ApiKey::produce, Phase::after, ErrorCode::unknown_server_error},
    {ApiKey::produce, Phase::before, ErrorCode::message_too_large},
    {ApiKey::produce, Phase::before, ErrorCode::out_of_order_sequence_number},
    {ApiKey::produce, Phase::before, ErrorCode::unknown_producer_id},
    {ApiKey::add_offsets_to_txn, Phase::before, ErrorCode::group_authorization_failed},
    {ApiKey::txn_offset_commit, Phase::before, ErrorCode::group_authorization_failed},
    {ApiKey::txn_offset_commit, Phase::before, ErrorCode::topic_authorization_failed},
    {ApiKey::txn_offset_commit, Phase::before, ErrorCode::transaction_abortable, 4},
    {ApiKey::txn_offset_commit, Phase::before, ErrorCode::unknown_server_error},
    {ApiKey::end_txn, Phase::before, ErrorCode::unknown_server_error},
    {ApiKey::end_txn, Phase::after, ErrorCode::coordinator_not_available},
    {ApiKey::offset_commit, Phase::before, ErrorCode::group_authorization_failed},
    {ApiKey::offset_commit, Phase::after, ErrorCode::coordinator_not_available},
    {ApiKey::offset_fetch, Phase::before, ErrorCode::coordinator_load_in_progress},
});

std::string_view phase_name(Phase phase) {
  return phase == Phase::before ? "before" : "after";
}

// Removes the separator and what follows from the text, and returns what follows.
std::optional<std::string> cut_suffix(std::string& text, char separator) {
  const std::size_t at = text.find(separator);
  if (at == std::string::npos) return std::nullopt;
  std::string suffix = text.substr(at + 1);
  text.resize(at);
  return suffix;
}

Result<Point> parse_point(std::string text) {
  Point point;
  point.occurrence = parse_number<int>(cut_suffix(text, '@').value_or("1")).value_or(0);
  if (point.occurrence < 1) return invalid_argument("@ must be followed by a number from 1");
  const std::string detail = cut_suffix(text, '/').value_or("");
  const std::string target = cut_suffix(text, ':').value_or("");
  const protocol::Api* api = protocol::find_api(target);
  if ((api == nullptr && !is_dependency_name(target) && target != file_target) ||
      (text != "before" && text != "after"))
    return invalid_argument("expected before or after and a request, as in kill:after:EndTxn");
  point.phase = text == "before" ? Phase::before : Phase::after;
  if (api != nullptr) {
    point.api = api->key;
    point.topic = detail;
  } else if (target == file_target) {
    point.dependency = target;
    point.file = parse_number<int>(detail).value_or(0);
    if (!detail.empty() && point.file < 1)
      return invalid_argument("files have numbers from 1, as in File/2");
  } else {
    point.dependency = target;
    point.exchange = detail;
  }
  return point;
}

std::string describe_exchange(Action action, const Point& point) {
  if (point.dependency == file_target)
    return fmt::format(" before its write number {} to {}", point.occurrence,
                       point.file == 0 ? "a file" : fmt::format("file number {}", point.file));
  const bool is_before = point.phase == Phase::before;
  std::string text =
      fmt::format(" {} {} {} {}", phase_name(point.phase), point.dependency,
                  is_before ? "receives" : "has handled", exchange_text(point.exchange));
  if (point.occurrence > 1 || point.exchange.empty())
    text += fmt::format(" number {}", point.occurrence);
  if (action == Action::block_output) return text + ", with " + point.dependency + " down too";
  return action == Action::disconnect && !is_before ? text + ", so that the response is lost"
                                                    : text;
}

Result<ErrorCode> parse_injected_error(const std::string& name, const Point& point) {
  std::vector<std::string> known;
  for (const InjectableError& it : error_table) {
    if (it.api != point.api || it.phase != point.phase) continue;
    if (to_string(it.error) == name) return it.error;
    known.push_back(to_string(it.error));
  }
  return invalid_argument(known.empty() ? "no error is injected there"
                                        : "the errors there are " + join(known, ", "));
}

Result<Fault> parse_dependency_fault(Action action, const Point& point, const std::string& code) {
  if (point.dependency == file_target &&
      (action != Action::slow_kill || point.phase != Phase::before))
    return invalid_argument("the only fault at a file is slow-kill:before:File");
  if (!definition_of(action).points.at_dependency)
    return invalid_argument(
        point.dependency + " is no Kafka request, and the faults at a dependency are " +
        join(fault_names([](Action it) { return definition_of(it).points.at_dependency; }), ", "));
  if (!has_trait(action, Trait::has_error_code)) return Fault{action, point};
  std::vector<std::string> known;
  for (const DependencyError* it : dependency_errors) {
    if (it->phase != point.phase) continue;
    if (it->code == code) return Fault{action, point, ErrorCode::none, it};
    known.push_back(fmt::format("{} ({})", it->code, name_of(it->protocol)));
  }
  return invalid_argument("the errors there are " + join(known, ", "));
}

Result<Fault> parse_fault(std::string text) {
  const std::optional<std::string> where = cut_suffix(text, ':');
  const std::string written = text;
  const std::optional<std::string> named_error = cut_suffix(text, '=');
  const std::vector<std::string> names = fault_names([](Action) { return true; });
  const auto action = static_cast<Action>(std::ranges::find(names, text) - names.begin());
  if (action == Action::end || (named_error && !has_trait(action, Trait::has_error_code)))
    return invalid_argument("unknown fault '" + written + "'; the faults are " + join(names, ", "));
  const Points& points = definition_of(action).points;
  if (!where && !points.at_once)
    return invalid_argument(fmt::format("{0} needs a request, as in {0}:before:EndTxn", text));
  if (!where) return Fault{action};
  if (!points.at_kafka && !points.at_dependency)
    return invalid_argument(text + " takes no request");
  const Result<Point> point = parse_point(*where);
  if (!point) return point.error();
  if (points.only_before && point->phase != Phase::before)
    return invalid_argument("a request can be refused only before it takes effect");
  const std::string error = named_error.value_or("");
  if (!point->dependency.empty()) return parse_dependency_fault(action, *point, error);
  if (!points.at_kafka)
    return invalid_argument(fmt::format("{0} needs a dependency, as in {0}:before:db", text));
  if (points.only_api && (point->phase != Phase::before || point->api != points.only_api))
    return invalid_argument(fmt::format("write {}:before:{}", text, to_string(*points.only_api)));
  if (!has_trait(action, Trait::has_error_code)) return Fault{action, *point};
  const Result<ErrorCode> code = parse_injected_error(error, *point);
  if (!code) return code.error();
  return Fault{action, *point, *code};
}

}  // namespace

std::span<const InjectableError> injectable_errors() {
  return error_table;
}

bool is_fatal_error(const Fault& fault) {
  return has_trait(fault.action, Trait::has_error_code) && fault.dependency_error == nullptr &&
         !is_retriable(fault.error) && fault.error != ErrorCode::transaction_abortable;
}

bool has_action(const Faults& faults, Action action) {
  return std::ranges::count(faults, action, &Fault::action) > 0;
}

bool has_trait(const Faults& faults, Trait trait) {
  return std::ranges::any_of(faults, [&](const Fault& it) { return has_trait(it.action, trait); });
}

std::string obstacle_on_kafka(const Faults& faults) {
  for (const Fault& it : faults)
    if (const std::string_view text = definition_of(it.action).obstacle_on_kafka; !text.empty())
      return std::string(text);
  return "";
}

std::vector<std::string> fault_names(const std::function<bool(Action)>& is_chosen) {
  std::vector<std::string> names;
  for (std::size_t number = 0; number < action_count; ++number)
    if (const auto action = static_cast<Action>(number); is_chosen(action))
      names.emplace_back(name_of(action));
  return names;
}

bool is_data_request(ApiKey api) {
  return is_fetch(api) || api == ApiKey::add_partitions_to_txn || api == ApiKey::produce ||
         api == ApiKey::add_offsets_to_txn || api == ApiKey::txn_offset_commit ||
         api == ApiKey::end_txn || api == ApiKey::offset_commit || api == ApiKey::share_acknowledge;
}

bool is_fetch(ApiKey api) {
  return traits_of(api).use == protocol::ApiUse::fetch;
}

bool is_heartbeat(ApiKey api) {
  return traits_of(api).use == protocol::ApiUse::heartbeat;
}

bool strikes_at_startup(const Fault& fault) {
  return fault.point && !is_data_request(fault.point->api) && !is_heartbeat(fault.point->api);
}

bool strikes_at_lookup(const Fault& fault, const Profile& profile) {
  const Point point = fault.point.value_or(Point());
  const bool is_any =
      point.exchange.empty() &&
      std::ranges::count(profile.exchanges, point.dependency, &RecurringExchange::dependency) == 0;
  return std::ranges::any_of(profile.lookups, [&](const RecurringExchange& it) {
    return it.dependency == point.dependency && (is_any || it.name == point.exchange);
  });
}

bool leads_to(const Fault& first, const Fault& next, const Profile& profile) {
  const Point point = next.point.value_or(Point());
  if (!has_trait(first.action, Trait::fails_attempt)) return false;
  if (!point.exchange.empty())
    return !profile.seen_exchanges.contains({point.dependency, point.exchange});
  return point.api == ApiKey::produce && !point.topic.empty() &&
         !profile.written_topics.contains(point.topic);
}

bool lasts_through(const Fault& first, const Fault& next) {
  return first.action == Action::poison && !next.point &&
         (next.action == Action::restart || next.action == Action::join ||
          next.action == Action::kill);
}

bool waits_for_hold(const Faults& faults) {
  for (auto it = faults.begin(); it != faults.end(); ++it)
    if (has_trait(it->action, Trait::is_held) &&
        (it + 1 == faults.end() || !lasts_through(*it, it[1])))
      return true;
  return false;
}

Point write_to(const std::string& topic, const Profile& profile) {
  return {.topic = profile.written_topics.size() == 1 ? "" : topic};
}

std::size_t records_per_write(Point point, const Profile& profile) {
  point.occurrence = 1;
  const auto found = profile.carriers.find(name_of(point));
  return found == profile.carriers.end() ? 0 : found->second;
}

int writes_per_record(const Point& point, const Profile& profile) {
  const auto found = profile.writes_per_record.find(name_of(point));
  return found == profile.writes_per_record.end() ? 1 : found->second;
}

bool is_dependency_name(std::string_view name) {
  return !name.empty() && name.front() >= 'a' && protocol::find_api(name) == nullptr &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-") == std::string_view::npos;
}

std::string_view name_of(Action action) {
  return definition_of(action).name;
}

Point point_at(const RecurringExchange& exchange, Phase phase) {
  return {.phase = phase,
          .occurrence = exchange.occurrence,
          .dependency = exchange.dependency,
          .exchange = exchange.name};
}

std::string name_of(const Point& point) {
  std::string name =
      point.dependency.empty() ? std::string(to_string(point.api)) : point.dependency;
  if (!point.topic.empty()) name += "/" + point.topic;
  if (!point.exchange.empty()) name += "/" + point.exchange;
  if (point.file > 0) name += "/" + std::to_string(point.file);
  return point.occurrence > 1 ? fmt::format("{}@{}", name, point.occurrence) : name;
}

std::string name_of(const Faults& faults) {
  std::vector<std::string> names;
  for (const auto& [action, point, error, outside] : faults) {
    std::string& name = names.emplace_back(name_of(action));
    if (has_trait(action, Trait::has_error_code))
      name += "=" + (outside != nullptr ? std::string(outside->code) : to_string(error));
    if (point) name += fmt::format(":{}:{}", phase_name(point->phase), name_of(*point));
  }
  return join(names, "+");
}

std::string describe(const Faults& faults) {
  std::vector<std::string> parts;
  for (const auto& [action, point, error, outside] : faults) {
    std::string& text = parts.emplace_back(definition_of(action).description);
    if (has_trait(action, Trait::has_error_code))
      text += outside != nullptr ? fmt::format("{} ({})", outside->code, outside->text)
                                 : to_string(error);
    if (point && !point->dependency.empty()) {
      text += describe_exchange(action, *point);
    } else if (point) {
      text += fmt::format(" {} {}", phase_name(point->phase), to_string(point->api));
      if (point->occurrence > 1) text += fmt::format(" number {}", point->occurrence);
      if (!point->topic.empty()) text += " for " + point->topic;
      text += " takes effect";
    }
    if (action == Action::open_state) text += ", and kill the program once it has committed";
  }
  return parts.empty() ? "none" : join(parts, "; then ");
}

Result<Faults> parse_faults(std::string_view name) {
  Faults faults;
  for (const std::string& part : split_at(name, '+')) {
    const Result<Fault> fault = parse_fault(part);
    if (!fault) return fault.error();
    if (has_trait(fault->action, Trait::opens_trial) && !faults.empty())
      return invalid_argument(part + " must be the first fault of a trial");
    faults.push_back(*fault);
  }
  return faults;
}

}  // namespace fencepost::check
