// Where clients find a served cluster, in the forms that programs read.
#pragma once

#include <string>
#include <vector>

#include "minibroker/server/server.h"

namespace fencepost::minibroker::server {

// "127.0.0.1:9092,127.0.0.1:9093" for the listener of that name. Without a name: for the first
// listener that advertises a loopback address, or else the first of all.
std::string bootstrap_servers(const std::vector<Listener>& listeners, std::string name = {});

// One line of JSON: bootstrap_servers, listeners, and control_url unless it is empty.
std::string addresses_json(const std::vector<Listener>& listeners,
                           const std::string& control_url = {});

}  // namespace fencepost::minibroker::server
