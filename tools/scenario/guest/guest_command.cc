#include "tools/scenario/guest/guest_command.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cctype>

#include "tools/cli/complain.h"

namespace fencepost::tools {

namespace {

std::string prefix_mistake(const std::string& prefix) {
  constexpr std::size_t letters_max = 150;  // of the 249 that a topic name may have
  const auto is_legal = [](unsigned char it) {
    return std::isalnum(it) != 0 || it == '.' || it == '_' || it == '-';
  };
  if (prefix.size() <= letters_max && std::ranges::all_of(prefix, is_legal)) return {};
  return "it takes at most 150 letters, digits, '.', '_' and '-'";
}

// An unset shell variable must not turn a test of a cluster into one of the simulation.
std::string bootstrap_mistake(const std::string& servers) {
  return servers.empty() ? "the value is empty; write HOST:PORT[,HOST:PORT]" : "";
}

std::string topic_setting_mistake(const std::string& setting) {
  const std::size_t sign = setting.find('=');
  if (sign == 0 || sign == std::string::npos)
    return "write KEY=VALUE, such as retention.ms=3600000";
  return setting.size() > INT16_MAX ? "it takes at most 32767 bytes" : "";
}

}  // namespace

void GuestOptions::add_to(CLI::App& app) {
  app.get_option("--bootstrap")->check(bootstrap_mistake);
  app.add_flag("--clean", cleans,
               "With --bootstrap, abort the run's transactions and delete its groups and topics at "
               "the end");
  app.add_option("--prefix", prefix,
                 "With --bootstrap, begin every topic, group and transactional.id with this")
      ->check(prefix_mistake);
  app.add_option("--topic-config", topic_settings,
                 "With --bootstrap, give new topics this setting; repeat for more")
      ->type_name("KEY=VALUE")
      ->allow_extra_args(false)
      ->check(topic_setting_mistake);
}

scenario::TopicConfig GuestOptions::topic_config() const {
  scenario::TopicConfig config;
  for (const std::string& it : topic_settings)
    config[it.substr(0, it.find('='))] = it.substr(it.find('=') + 1);
  return config;
}

Result<scenario::ClusterOffer> survey(ClusterCommand& command,
                                      const scenario::ClusterWishes& wishes) {
  return command.run(scenario::survey_cluster(command.cluster(), wishes))
      .value_or(Error{ErrorKind::closed, "interrupted"});
}

bool clean_up(ClusterCommand& command, const std::string& subcommand,
              const scenario::RunNames& names) {
  const auto left = command.run_to_end(scenario::remove_run(command.cluster(), names), [] {});
  if (!left || !left->ok()) {
    complain("fencepost {}: cannot delete the topics and groups {}*: {}\n", subcommand,
             names.prefix, left ? left->error().text : "interrupted");
    return false;
  }
  for (const std::string& it : **left) complain("fencepost {}: {}\n", subcommand, it);
  return (*left)->empty();
}

}  // namespace fencepost::tools
