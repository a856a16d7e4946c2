// The command line of `fencepost check` as it was typed, and its validation.
#pragma once

#include "tools/check/options.h"
#include "tools/check/plan/input.h"

namespace fencepost::check {

struct Arguments {
  Options options;  // what needs no parsing
  std::vector<std::string> inputs;
  std::vector<std::string> outputs;
  std::vector<std::string> topics;
  std::vector<std::string> dead_letters;
  std::string as_version = "4.4";
  bool is_version_given = false;
  std::optional<std::string> kafka_folder;
  std::vector<std::string> features;
  std::vector<std::string> configuration;
  std::vector<std::string> users;
  std::vector<std::string> dependencies;
  std::vector<std::string> comparisons;
  std::vector<std::string> templates;
  std::string timeout = "60s";
  std::string settle = "2s";
  std::optional<std::string> hold;
  std::string budget = "0s";
};

// Errors name the option.
Result<Options> parse_options(const Arguments& arguments);
Result<Inputs> load_inputs(const Options& options, Instant now);

}  // namespace fencepost::check
