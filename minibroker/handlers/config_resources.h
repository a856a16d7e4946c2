// What the handlers of DescribeConfigs and of the requests that alter configuration share.
#pragma once

#include <string>
#include <vector>

#include "minibroker/handlers/described_config.h"
#include "protocol/error_code.h"

namespace fencepost::minibroker::handlers {

struct ConfigAnswer {
  protocol::ErrorCode error = protocol::ErrorCode::none;
  std::string message;
  std::vector<DescribedConfig> configs;
};

// The one logger that a broker has here.
constexpr const char* root_logger = "root";
std::string logger_level(const ControllerView& controller, const std::string& broker_id);

}  // namespace fencepost::minibroker::handlers
