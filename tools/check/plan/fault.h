// Faults and their names. A trial is a sequence of faults, such as "restart+kill:after:EndTxn".
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "protocol/api.h"
#include "protocol/base/result.h"
#include "protocol/error_code.h"
#include "tools/check/plan/definition.h"
#include "tools/check/profile.h"
#include "tools/check/wire/errors.h"

namespace fencepost::check {

// Stands for a dependency in a point at a write to a file. No real one has a capital letter.
constexpr const char* file_target = "File";

struct Point {
  Phase phase = Phase::before;
  protocol::ApiKey api = protocol::ApiKey::produce;
  std::string topic = {};  // empty: any
  int occurrence = 1;
  // If set, the point is an exchange with that dependency. It counts as a write, so `api` stays.
  std::string dependency = {};
  std::string exchange = {};  // empty: any
  // At file_target: which of the files with records, in the order of their first writes; 0: any.
  int file = 0;
  bool operator==(const Point&) const = default;
};

struct Fault {
  Action action = Action::kill;
  std::optional<Point> point = {};  // none: at once
  protocol::ErrorCode error = protocol::ErrorCode::none;
  const DependencyError* dependency_error = nullptr;  // in place of `error`
  bool operator==(const Fault&) const = default;
  [[nodiscard]] bool is_at_file() const { return point && point->dependency == file_target; }
  [[nodiscard]] bool is_slow_call() const {
    return action == Action::slow && point && !point->dependency.empty();
  }
};
using Faults = std::vector<Fault>;

// An error that a broker can return with no other trace in the cluster's state. Errors of fencing
// and rebalancing are not here: other faults bring about their causes.
struct InjectableError {
  protocol::ApiKey api;
  Phase phase;
  protocol::ErrorCode error;
  int api_version_min = 0;
};
std::span<const InjectableError> injectable_errors();

// Whether a correct program may stop at this fault, because only an operator can remedy its error.
bool is_fatal_error(const Fault& fault);
bool has_action(const Faults& faults, Action action);
bool has_trait(const Faults& faults, Trait trait);
// Why the trial cannot be done on real Kafka; empty if it can.
std::string obstacle_on_kafka(const Faults& faults);

// Whether the request reads, writes or commits records.
bool is_data_request(protocol::ApiKey api);
bool is_fetch(protocol::ApiKey api);
bool is_heartbeat(protocol::ApiKey api);
// Whether the fault strikes at a request that a running program need not send again.
bool strikes_at_startup(const Fault& fault);
// The same for an exchange with a dependency.
bool strikes_at_lookup(const Fault& fault, const Profile& profile);

// Whether `next` strikes at a write or an exchange that only the failures of `first` bring about.
bool leads_to(const Fault& first, const Fault& next, const Profile& profile);

// Whether `first` is a poison whose record keeps failing while `next` strikes.
bool lasts_through(const Fault& first, const Fault& next);
// Whether a fault of the trial lasts until the program gives up, or until --hold.
bool waits_for_hold(const Faults& faults);
// The point before a Produce to that topic. It names the topic only if the program writes several.
Point write_to(const std::string& topic, const Profile& profile);
// The most records that one write at that point had without faults; 0 if none are recognised there.
std::size_t records_per_write(Point point, const Profile& profile);
// How many writes at that point one record needed without faults; 1 if none are recognised there.
int writes_per_record(const Point& point, const Profile& profile);

// Lower-case letters, digits, "_" and "-", from a letter on, and not the name of a request.
bool is_dependency_name(std::string_view name);

std::string_view name_of(Action action);
// In the order of Action.
std::vector<std::string> fault_names(const std::function<bool(Action)>& is_chosen);
std::string name_of(const Faults& faults);
// "Produce/out", "db/COMMIT@2".
std::string name_of(const Point& point);
Point point_at(const RecurringExchange& exchange, Phase phase);
// "kill the program after EndTxn takes effect"
std::string describe(const Faults& faults);
// The reverse of name_of(). Error: invalid_argument.
Result<Faults> parse_faults(std::string_view name);

}  // namespace fencepost::check
