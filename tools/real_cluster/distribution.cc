#include "tools/real_cluster/distribution.h"
#include <algorithm>
#include "protocol/base/text.h"

namespace fencepost::kafka {

std::vector<std::filesystem::path> entries_of(const std::filesystem::path& folder) {
  std::vector<std::filesystem::path> entries;
  std::error_code error;
  for (std::filesystem::directory_iterator it(folder, error), end; it != end; it.increment(error))
    entries.push_back(it->path());
  std::ranges::sort(entries);
  return entries;
}

Result<Distribution> find_distribution(const std::filesystem::path& folder) {
  std::error_code error;
  if (!is_directory(folder, error))
    return invalid_argument(
        "'" + folder.string() +
        "' is not a folder; name an unpacked Kafka distribution or a folder of its jars");
  Distribution found;
  for (const auto& jar : entries_of(
           canonical(is_directory(folder / "libs", error) ? folder / "libs" : folder, error))) {
    if (jar.extension() != ".jar") continue;
    found.jars.push_back(jar);
    // kafka_2.13-4.4.0.jar, possibly with a suffix such as -SNAPSHOT or -sources.
    const std::vector<std::string> parts = split_at(jar.stem().string(), '-');
    if (parts.size() < 2 || !parts[0].starts_with("kafka_")) continue;
    const std::vector<std::string> numbers = split_at(parts[1] + ".", '.');
    const auto first = parse_number<int>(numbers[0]);
    const auto second = parse_number<int>(numbers[1]);
    if (!first || !second) continue;
    if (!found.version.empty() && found.version != parts[1])
      return invalid_argument(folder.string() + " mixes Kafka " + found.version + " and " +
                              parts[1]);
    found.version = parts[1];
    found.release = {*first, *second};
  }
  if (found.version.empty())
    return invalid_argument("there is no broker jar (kafka_2.13-VERSION.jar) in " +
                            folder.string() + " or its libs folder");
  return found;
}

}  // namespace fencepost::kafka
