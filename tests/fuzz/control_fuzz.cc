// Control requests, one per line: method, path, query, body, Host, Origin and Authorization,
// separated by tabs. Each gets a JSON response, and an invalid one leaves the cluster unchanged.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "minibroker/server/control/access.h"
#include "minibroker/server/control/api.h"
#include "protocol/base/check.h"
#include "protocol/base/text.h"

namespace fencepost::minibroker::server {
namespace {

class FuzzedCluster final : public ControlledCluster {
 public:
  Cluster& cluster() override { return cluster_; }
  [[nodiscard]] Instant now() const override { return now_; }
  [[nodiscard]] bool has_manual_clock() const override { return true; }
  void advance(Duration duration) override { now_ += duration; }

 private:
  static ClusterSettings settings() {
    ClusterSettings settings;
    settings.broker_count = 2;
    settings.topics = {{"orders", 1, 2, {}}};
    settings.transaction_state_log_num_partitions = settings.offsets_topic_num_partitions = 1;
    return settings;
  }

  Cluster cluster_{settings()};
  Instant now_ = settings().start;
};

void send_line(FuzzedCluster& world, const std::string& line) {
  std::vector<std::string> columns = split_at(line, '\t');
  columns.resize(7);
  const bool is_refused =
      check_access({"127.0.0.1", true, "secret"}, {columns[4], columns[5], columns[6]}).has_value();
  CHECK(is_refused || lower_case(columns[6]).starts_with("basic ") ||
        trimmed(columns[6]).ends_with("secret"));

  ControlRequest request{columns[0], columns[1], {}, columns[3]};
  for (const std::string& pair : split_at(columns[2], '&'))
    if (!pair.empty())
      request.query[pair.substr(0, pair.find('='))] = pair.substr(pair.find('=') + 1);
  const std::uint64_t before = world.cluster().digest();
  const ControlAnswer answer = answer_control(world, request);
  CHECK(nlohmann::json::accept(answer.body));
  CHECK(answer.status != 400 || world.cluster().digest() == before);
  world.cluster().advance_to(world.now());
}

}  // namespace
}  // namespace fencepost::minibroker::server

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace fencepost;
  constexpr std::size_t requests_max = 8;
  static const minibroker::server::FuzzedCluster initial;
  minibroker::server::FuzzedCluster world = initial;
  std::vector<std::string> lines = split_at(as_text({data, size}), '\n');
  lines.resize(std::min(lines.size(), requests_max));
  for (const std::string& line : lines) send_line(world, line);
  return 0;
}
