// The cluster of a run with --kafka. The program's frames reach the brokers unchanged. In the
// responses, the brokers' addresses become those of the gateway, so that no request bypasses it.
#pragma once

#include <asio/any_io_executor.hpp>

#include "tools/check/brokers/brokers.h"

namespace fencepost::check {

class KafkaLease;

// The connections work while the executor runs. The real brokers have no logins, so a simulated
// broker with these settings answers the SASL requests.
std::unique_ptr<Brokers> make_kafka_brokers(KafkaLease& lease, minibroker::ClusterSettings settings,
                                            const asio::any_io_executor& executor);

}  // namespace fencepost::check
