// What a broker keeps about one connection.
#pragma once

#include <deque>
#include <memory>
#include <optional>

#include "minibroker/security/identity.h"
#include "minibroker/security/sasl_exchange.h"
#include "protocol/base/bytes.h"

namespace fencepost::minibroker {

struct BrokerConnection {
  std::shared_ptr<const security::Identity> identity;
  std::optional<security::SaslSession> sasl;
  std::size_t waiting_bytes = 0;
  std::deque<SharedBytes> waiting;  // Kafka handles one request of a connection at a time
  bool is_busy = false;
  bool is_stuck = false;  // busy for ever
  bool is_gone = false;   // the client has left; what it has sent is still handled
};

}  // namespace fencepost::minibroker
