// What the commands that create topics on an existing cluster share: --prefix, --clean,
// --topic-config, and the calls before and after their work.
#pragma once

#include <string>

#include "tools/cli/cluster_command.h"
#include "tools/scenario/guest/cluster_survey.h"
#include "tools/scenario/guest/guest_cleanup.h"

namespace fencepost::tools {

struct GuestOptions {
  std::string prefix;
  bool cleans = false;
  std::vector<std::string> topic_settings = {};  // KEY=VALUE

  // Adds the three flags, and refuses an empty --bootstrap. Call ClusterOptions::add_to()
  // first.
  void add_to(CLI::App& app);
  // Of two values for a key, the last counts.
  [[nodiscard]] scenario::TopicConfig topic_config() const;
};

// Runs survey_cluster(). Errors: its own, and closed after Ctrl-C.
Result<scenario::ClusterOffer> survey(ClusterCommand& command,
                                      const scenario::ClusterWishes& wishes);

// Runs remove_run(), also after a first Ctrl-C, and prints what is left under the subcommand's
// name. Returns whether nothing is left.
bool clean_up(ClusterCommand& command, const std::string& subcommand,
              const scenario::RunNames& names);

}  // namespace fencepost::tools
