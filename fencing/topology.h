// A chain of Processors, declared once. The groups, the topics and the settings that connect the
// stages follow from the list. It is a thin layer: each stage is an ordinary Processor. See
// fencing/STAGES.md.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "fencing/processor.h"

namespace fencepost::fencing {

// Give either `input` or `after`.
struct TopologyStage {
  std::string name;
  std::string input = {};  // the topic that a first stage reads
  // The earlier stages whose forward() this one reads. Records of one time come in this order.
  std::vector<std::string> after = {};
  ContextFold fold = {};
  TimerCallback on_timer = {};
  std::vector<std::string> settings = {};  // they override those of the topology
  EventTimeFunction event_time = {};
  // Sets further options, such as on_bad_record. It sees the derived ones.
  std::function<void(ProcessorOptions&)> configure = {};
};

// Stage S has the group NAME-S and the snapshot topic NAME-S-state. A later stage reads the topic
// NAME-S. So a new name starts without state, and run() refuses it if that would lose any.
struct Topology {
  std::string name;
  std::vector<TopologyStage> stages;  // upstream first
  // For all stages, as "key=value". Only first stages get time.grace.ms, time.confirm.records,
  // time.idle.ms, auto.offset.reset and input.partitioner, and only later ones time.order, which
  // defaults to event.
  std::vector<std::string> settings = {};
  std::string settings_file = {};  // its keys reach the same stages
  // The rest applies when a topic is created. More `partitions` also grow the topics of stages that
  // have neither state nor waiting records, if all instances were stopped.
  std::int32_t partitions = 0;           // between stages; 0: as many as the widest input has
  std::int16_t replication_factor = -1;  // -1: the brokers'; for the record, the snapshots'
  std::map<std::string, std::string> topic_config = {};  // such as retention.ms
};

struct TopologyTopic {
  std::string name;
  std::string partitions_of;  // it needs this topic's partition count; empty: any
  std::map<std::string, std::string> config;
};

// The arguments of each stage's Processor, in the order of the list. Errors: invalid_argument or
// io, which name the stage.
Result<std::vector<Stage>> stages_of(const Topology& topology);
// The snapshot topics, those between stages, and last NAME--deployment, of which only partition 0
// is used. Errors: as stages_of().
Result<std::vector<TopologyTopic>> topics_of(const Topology& topology);

// Runs the stages of a topology in this process, each on a thread of its own.
class TopologyRunner {
 public:
  // `only` names the stages to run here; default: all.
  explicit TopologyRunner(Topology topology, const std::vector<std::string>& only = {});

  // Compares the topology with the one that ran before, creates and grows the topics of
  // topics_of(), records a change in the topic NAME--deployment, and runs until SIGINT, SIGTERM,
  // stop() or the first error. Call it once. Errors: those of stages_of() and Processor::run();
  // refused if a topic cannot be created, or for a change that would strand or repeat records,
  // before anything is written.
  Result<void> run();
  // The rest may be called from any thread, at any time.
  void stop();
  [[nodiscard]] bool is_healthy() const;
  // By the name of the stage, for status() and counters(). Empty if the topology is invalid.
  [[nodiscard]] const std::map<std::string, Processor>& processors() const { return processors_; }

 private:
  Result<void> deploy();

  Topology topology_;
  Result<std::vector<Stage>> stages_;                                        // those that run here
  std::shared_ptr<Deployment> deployment_ = std::make_shared<Deployment>();  // filled by run()
  std::map<std::string, Processor> processors_;
  std::atomic<bool> is_stopped_ = false;
};

}  // namespace fencepost::fencing
