#include "tools/course/grade/relay/world.h"

#include <algorithm>

#include "tools/scenario/parse/parser.h"
#include "tools/scenario/parse/parser_parts.h"
#include "tools/scenario/stage/stepper.h"

namespace fencepost::grade {

namespace {

constexpr const char* relay_header = R"(title: The relay
settings: {offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1}
topics: {in: {}, out: {}, state: {cleanup.policy: compact}}
steps:
  - note: A starts, and other processes may replace it.
)";

std::unique_ptr<scenario::World> relay_cluster(const scenario::Scenario& header) {
  const minibroker::ClusterSettings settings =
      scenario::cluster_settings(header, header.variants.front(), std::nullopt, std::nullopt);
  return scenario::make_simulated_world(scenario::make_cluster(settings), settings.start);
}

bool is_background_request(const scenario::Exchange& exchange) {
  using protocol::ApiKey;
  const ApiKey key = exchange.key;
  return key == ApiKey::api_versions || key == ApiKey::metadata ||
         key == ApiKey::find_coordinator ||
         (key == ApiKey::heartbeat && exchange.error == protocol::ErrorCode::none);
}

}  // namespace

RelayWorld::RelayWorld()
    : scenario_text_(relay_header),
      parsed_(std::make_shared<Parsed>(
          Parsed{scenario::parse_scenario("relay", scenario_text_).scenario})),
      stage_(parsed_->scenario, parsed_->scenario.variants.front(),
             relay_cluster(parsed_->scenario), ""),
      cluster_(*stage_.world().cluster()) {
  stage_.world().settle();
}

RelayWorld::RelayWorld(const RelayWorld& other)
    : scenario_text_(other.scenario_text_),
      parsed_(other.parsed_),
      stage_(other.stage_),
      cluster_(*stage_.world().cluster()),
      traffic_(other.traffic_) {}

const scenario::Step& RelayWorld::parsed_step(const std::string& text) {
  const auto [known, is_new] = parsed_->steps.try_emplace(text);
  if (!is_new) return known->second;
  scenario::Mistakes mistakes;
  const scenario::Node list = scenario::parse_document(text, mistakes.list());
  known->second = scenario::parse_step(list.items.at(0), parsed_->scenario, mistakes).value();
  CHECK(mistakes.empty());
  return known->second;
}

scenario::Answer RelayWorld::run(const std::string& actor, const std::string& step,
                                 MessageLoss loss) {
  std::string text = "  - " + actor + "." + step + "\n";
  if (loss != MessageLoss::none) text += "    retry: false\n";
  if (loss == MessageLoss::response) text += "    lose_reply: true\n";
  const scenario::Step& parsed = parsed_step(text);
  if (loss == MessageLoss::request) {
    const protocol::ApiKey key = parsed.verb->api.value();
    cluster_.faults().add({.action = minibroker::sim::FaultAction::close, .api_key = key});
    scenario_text_ += "  - close: {api: " + std::string(to_string(key)) + "}\n";
  }
  const Instant start = stage_.now();
  const scenario::Stepped stepped = scenario::Stepper(stage_).start(parsed);
  CHECK(stepped.state == scenario::Stepped::State::done);
  const std::shared_ptr<scenario::StepRun>& running = stepped.run;
  stage_.world().settle();
  for (const auto& it : running->actor->transport.take_exchanges())
    if (!is_background_request(*it)) traffic_.requests.push_back(*it);
  traffic_.answer = running->answer;
  traffic_.duration += stage_.now() - start;
  scenario_text_ += text;
  if (running->answer.outcome != "NONE")
    scenario_text_ += "    expect: " + running->answer.outcome + "\n";
  return running->answer;
}

void RelayWorld::crash(const std::string& actor) {
  if (stage_.retire(actor) != nullptr) scenario_text_ += "  - " + actor + ".crash:\n";
  stage_.world().settle();
}

void RelayWorld::expire_transactions() {
  while (has_open_transaction()) {
    stage_.world().advance(std::chrono::seconds(10));
    stage_.world().settle();
    scenario_text_ += "  - clock.advance: 10s\n";
  }
}

RelayTraffic RelayWorld::take_traffic() {
  return std::exchange(traffic_, {});
}

bool RelayWorld::has_open_transaction() const {
  return std::ranges::any_of(cluster_.transactions(),
                             [](const auto& it) { return it.state == "Ongoing"; });
}

std::int64_t RelayWorld::input_end() const {
  const minibroker::PartitionState log = cluster_.partition("in", 0).value();
  return std::ranges::count_if(log.batches, [](const auto& it) { return !it.records.empty(); });
}

const scenario::Consumed& RelayWorld::consumed(const std::string& actor) const {
  return stage_.actors().at(actor)->consumed.value();
}

void RelayWorld::add_to(Digest& digest) const {
  // Producer ids only count up, so the transactional id stands for them.
  std::map<std::int64_t, std::string> ids;
  for (const minibroker::TransactionState& it : cluster_.transactions()) {
    digest.add(ids[it.producer_id] = it.transactional_id);
    digest.add(it.state);
    digest.add(it.producer_epoch);
    if (it.state == "Ongoing")
      digest.add(std::chrono::round<std::chrono::seconds>(stage_.now() - *it.started).count());
  }
  for (const char* topic : {"in", "out", "state"}) {
    const minibroker::PartitionState log = cluster_.partition(topic, 0).value();
    for (const minibroker::BatchSummary& it : log.batches) {
      digest.add(topic + ids[it.producer_id]);
      digest.add(static_cast<std::int64_t>(it.state));
      for (const std::string& record : it.records) digest.add(record);
    }
  }
  for (const minibroker::GroupState& group : cluster_.groups()) {
    digest.add(group.generation);
    for (const minibroker::CommittedOffset& it : group.offsets) {
      digest.add(it.is_pending ? ids[it.producer_id] : "");
      digest.add(it.offset);
    }
  }
}

}  // namespace fencepost::grade
