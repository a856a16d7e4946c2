// Fits a variant's topics and timeouts to an existing cluster. What the file leaves open is
// adapted. What it names is never changed, because its expectations may depend on it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "client/admin/new_topic.h"
#include "tools/scenario/guest/cluster_survey.h"
#include "tools/scenario/language/scenario.h"

namespace fencepost::scenario {

// Adds what the survey has to find out for this variant.
void add_wishes(const Scenario& scenario, const Variant& variant, ClusterWishes& wishes);

// The first size or timeout of the variant that the cluster does not allow, with its setting.
std::optional<std::string> exceeded_limit(const Scenario& scenario, const Variant& variant,
                                          const ClusterOffer& offer);

// The values that the variant's broker `settings` give to keys of `given`.
TopicConfig inherited_config(const Scenario& scenario, const Variant& variant,
                             const TopicConfig& given);

// Names the conflict if the step got this outcome because the run could not turn compaction off.
std::optional<std::string> refused_by_compaction(const Step& step, const std::string& outcome,
                                                 const ClusterOffer& offer);

// The file's topics, without a prefix.
std::vector<client::NewTopic> fitted_topics(const Scenario& scenario, const ClusterOffer& offer);

// If the step writes to a topic whose replication_factor may be below the cluster's
// min.insync.replicas, says so. Only the write shows it, because Kafka 3.7 and later accept it.
std::optional<std::string> too_few_replicas(const Scenario& scenario, const Step& step,
                                            const ClusterOffer& offer);

}  // namespace fencepost::scenario
