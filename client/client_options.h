// How a Producer, Consumer or ExactlyOnceSession is configured. client/SETTINGS.md lists the keys.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace fencepost::client {

class Host;

// A constructor does not fail. If the settings are wrong, every call returns NextStep::fix.
struct ClientOptions {
  std::vector<std::string> settings = {};  // "name=value"; they override the file
  std::string settings_file = {};          // a property file of Java's client or of librdkafka
  // Gets a line when the client keeps retrying or resets an offset; by default it goes to standard
  // error. It may run on the I/O thread, and must neither block, throw nor call the client.
  std::function<void(const std::string&)> on_warning = {};
  // Set by the simulator (client/SIMULATION.md). Without it, the client has a thread and uses TCP.
  std::function<std::shared_ptr<Host>()> make_host = {};
};

}  // namespace fencepost::client
