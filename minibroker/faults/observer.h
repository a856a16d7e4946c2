// Watches a cluster while it runs, for timelines and diagrams. An observer may read the cluster in
// any of these calls, and must not change it.
#pragma once

#include <string>

#include "minibroker/faults/links.h"
#include "minibroker/faults/network.h"

namespace fencepost::minibroker::sim {

enum class Delivery {
  delivered,  // the receiver is about to handle it
  held,       // by a rule, a cut link or a paused broker; it may be delivered later
  lost,
};

class Observer {
 public:
  virtual ~Observer() = default;

  virtual void on_message(const Message& message, const Party& from, const Party& to,
                          Delivery delivery) = 0;
  // State may have changed: a message or timer was handled, or a broker is at a cut point that
  // comes before a write.
  virtual void on_progress() = 0;
  // The text of an Event.
  virtual void on_event(const std::string& text) = 0;
};

}  // namespace fencepost::minibroker::sim
