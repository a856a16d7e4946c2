// Runs the Java programs of one Kafka release at little cost. It caches a class-data-sharing
// archive and the result of formatting in XDG_CACHE_HOME; the cache can be deleted at any time.
#pragma once

#include <filesystem>
#include <string>
#include <vector>
#include "tools/real_cluster/distribution.h"
#include "tools/real_cluster/java_command.h"

namespace fencepost::kafka {

inline constexpr std::string_view cluster_id = "ZmVuY2Vwb3N0LWthZmthAA";
// Only a hung JVM reaches it, even on a very busy machine.
inline constexpr Duration start_timeout = std::chrono::minutes(10);

class Launcher {
 public:
  // Finds Java by JAVA_HOME or PATH. Error invalid_argument if it is missing or too old.
  static Result<Launcher> make(Distribution distribution, const std::filesystem::path& scratch);

  [[nodiscard]] const Distribution& distribution() const { return distribution_; }

  // The command for a server whose folder `node` holds server.properties.
  [[nodiscard]] Command server_command(const std::string& main_class,
                                       const std::filesystem::path& node) const;
  // Gives a controller its bootstrap metadata. `features` are NAME=LEVEL.
  Result<void> format(const std::filesystem::path& node,
                      const std::vector<std::string>& features) const;
  // What Kafka rejects in the node's settings; empty if nothing. Jars without a logger do not say.
  [[nodiscard]] std::string settings_error(const std::filesystem::path& node) const;

  // Saves the list of classes that the nodes of a cluster loaded, unless there is an archive.
  void save_class_list(const std::filesystem::path& cluster) const;
  // Builds the archive from a saved list. If that fails, servers only start more slowly.
  void build_archive() const;

 private:
  [[nodiscard]] Command java(const Command& arguments) const;

  Distribution distribution_;
  std::filesystem::path java_, scratch_, cache_;
};

}  // namespace fencepost::kafka
