// A worker is an application: callbacks and a loop. The parser writes its steps out for each
// variant, instance and partition, and appends them to the scenario's, so that all checks of steps
// see them.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "tools/scenario/language/document.h"

namespace fencepost::scenario {

enum class Callback {
  on_start,
  on_assigned,
  loop,
  on_timer,
  on_revoked,
  on_lost,
  on_error,
  on_timeout,
  on_fatal,
  client,  // what the Kafka client and the process do by themselves
};
inline constexpr std::array<std::string_view, 9> callback_names{
    "on_start", "on_assigned", "loop",       "on_timer", "on_revoked",
    "on_lost",  "on_error",    "on_timeout", "on_fatal"};

// Where in a worker a step stands.
struct WorkerPlace {
  enum class When { always, first, later };

  Callback callback = Callback::client;
  int partition = 0;
  bool is_default = false;  // the file has not written it
  When when = When::always;
};

struct Worker {
  enum class Protocol { none, eager, cooperative, consumer };

  std::string name;
  Node written;  // with the variant's changes
  std::vector<std::string> instances = {};
  std::string group = {};
  std::string input = {};
  int partitions = 1;
  Protocol protocol = Protocol::none;  // none: it assigns all partitions to itself
  bool is_static = false;
  bool names_instances = false;  // it uses $instance
  bool has_producer_per_partition = false;
};

// What an instance can do next, in the order of preference. The last three are faults.
enum class TurnKind { step, rebalance, start, timer, poll, wait, stall, stop, crash };
inline constexpr std::string_view turn_choices =
    "step|rebalance|start|timer|poll|wait|stall|stop|crash";

struct Turn {
  TurnKind kind = TurnKind::step;
  std::size_t instance = 0;
  // Of a poll. It returns at most `records`, or with -1 as many as its `consume` allows.
  int partition = 0;
  int records = -1;
  auto operator<=>(const Turn&) const = default;
};

inline constexpr int worker_partitions_max = 16;
inline constexpr const char* progress_property = "workers_make_progress";

}  // namespace fencepost::scenario
