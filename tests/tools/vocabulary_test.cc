// The names of message faults mean the same in the control API, in scenarios and in `check`.
#include "tools/faults/vocabulary.h"

#include "tests/catch.h"
#include "tools/scenario/language/verbs.h"

namespace fencepost::tools {

TEST_CASE("Every message fault of the control API is a scenario verb", "[vocabulary]") {
  for (const std::string_view name : minibroker::sim::fault_action_names()) {
    CAPTURE(name);
    CHECK(scenario::find_world_verb(name) != nullptr);
    CHECK(to_string(find_message_fault(name).value()) == name);
  }
  CHECK(find_message_fault("answer_with") == FaultAction::error);
  CHECK_FALSE(find_message_fault("slow").has_value());
}

TEST_CASE("A trial name may use the names of message faults", "[vocabulary]") {
  CHECK(as_trial_name("cold+lose_reply:EndTxn@2") == "cold+disconnect:after:EndTxn@2");
  CHECK(as_trial_name("close:*+hold:Produce/a") == "disconnect:before:*+timeout:before:Produce/a");
  CHECK(as_trial_name("hold_reply:Fetch+delay:Fetch") == "timeout:after:Fetch+slow:before:Fetch");
  for (const char* name : {"", "disconnect:after:EndTxn", "error=*", "drop:Produce", "*:close"})
    CHECK(as_trial_name(name) == name);
}

}  // namespace fencepost::tools
