// The validated options of one `fencepost check`.
#pragma once

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/network/address.h"
#include "minibroker/settings.h"
#include "tools/real_cluster/distribution.h"

namespace fencepost::check {

enum class Comparison { automatic, exact, any_order, last_value, at_least_once, no_loss, copy };
constexpr std::array<std::string_view, 7> comparison_names{
    "auto", "exact", "any-order", "last-value", "at-least-once", "no-loss", "copy"};

constexpr bool allows_repeats(Comparison it) {
  return it == Comparison::at_least_once || it == Comparison::no_loss;
}

// What --compare asks for.
struct Comparisons {
  Comparison usual = Comparison::automatic;
  std::map<std::string, Comparison> by_output = {};

  [[nodiscard]] Comparison of(const std::string& output) const {
    const auto found = by_output.find(output);
    return found == by_output.end() ? usual : found->second;
  }
};

// By the name of a dependency: a database or service that the program reaches over TCP.
using Addresses = std::map<std::string, client::Address>;

struct Options {
  std::vector<std::string> command;
  std::map<std::string, std::string> templates;  // the text of each file, by its name in {dir}
  std::vector<minibroker::TopicSettings> inputs;
  std::vector<std::string> outputs;
  std::vector<std::string> dead_letters;
  minibroker::ClusterSettings cluster;
  std::optional<fencepost::kafka::Distribution> kafka;  // none: the cluster is simulated
  std::vector<std::string> features;                    // NAME=LEVEL; `cluster` has them too
  std::string records_file;
  std::size_t burst_records = 1200;
  bool is_burst_given = false;   // otherwise, a slow program gets a smaller one
  bool has_plain_input = false;  // without markers and aborted records
  Addresses dependencies;

  Comparisons comparisons;
  bool is_ordered = false;  // where records may repeat, first deliveries keep their key's order
  std::vector<std::string> ignored_fields;   // dotted paths or glob patterns
  std::vector<std::string> ignored_keys;     // the outputs that have them
  std::vector<std::string> ignored_headers;  // names or glob patterns
  std::string normalize_command;
  std::string verify_command;
  std::string setup_command;
  std::string teardown_command;
  std::string observe_command;
  Duration timeout = std::chrono::seconds(60);  // without progress
  Duration settle = std::chrono::seconds(2);    // of silence, before output counts as complete
  std::optional<Duration> hold;

  std::vector<std::string> only;  // trial names or glob patterns
  std::vector<std::string> skip;
  Duration budget{};
  std::uint64_t seed = 1;
  int jobs = 0;  // 0: by the CPU and memory that the program needs
  bool is_quick = false;
  bool is_single_instance = false;
  bool is_strict = false;
  bool keeps_going = false;
  bool only_lists = false;
  // Set for a program that skips input without them: in all but a cold trial, its groups seem to
  // have committed offset 0 where they have none.
  bool gives_offsets = false;

  std::filesystem::path logs;
  std::vector<std::string> replay_prefix;  // the command line without trial selection and program
  bool is_command_in_file = false;         // of --options

  // A source reads no topic; its work comes from outside Kafka.
  [[nodiscard]] bool is_source() const { return inputs.empty(); }
  // Whether a part of what is judged lies outside Kafka.
  [[nodiscard]] bool judges_outside_state() const {
    return !observe_command.empty() || outputs.empty();
  }
  [[nodiscard]] bool is_input(const std::string& topic) const {
    return std::ranges::count(inputs, topic, &minibroker::TopicSettings::name) > 0;
  }
  [[nodiscard]] bool is_output(const std::string& topic) const {
    return std::ranges::count(outputs, topic) > 0;
  }
  [[nodiscard]] bool has_comparison(Comparison comparison) const {
    return std::ranges::any_of(
        outputs, [&](const std::string& it) { return comparisons.of(it) == comparison; });
  }
  [[nodiscard]] bool ignores_key(const std::string& topic) const {
    return std::ranges::contains(ignored_keys, topic);
  }
  [[nodiscard]] bool is_dead_letter(const std::string& topic) const {
    return std::ranges::count(dead_letters, topic) > 0;
  }
  // How long a refusal or outage lasts at most. Programs give up after round times, so the defaults
  // are just above a minute, and above the Java producer's delivery.timeout.ms.
  [[nodiscard]] Duration hold_limit() const {
    return hold.value_or(
        std::max<Duration>(std::chrono::seconds(is_quick ? 65 : 130),
                           timeout / (is_quick ? 4 : 1) + std::chrono::seconds(1)));
  }
  // How long a first attempt waits for a client's timeout. That of librdkafka is a minute.
  [[nodiscard]] Duration stall_limit() const { return hold.value_or(std::chrono::seconds(65)); }
  // Whether an instance may hold a lock outside Kafka.
  [[nodiscard]] bool has_outside_state() const {
    return !setup_command.empty() || !dependencies.empty() || judges_outside_state();
  }
};

}  // namespace fencepost::check
