// A service in the simulator, and two stages in the TestDriver.
// Exits with 0 if both work. Link it with the package fencepost-simulation.
#include "client/exactly_once_session.h"
#include "fencing/test_driver.h"
#include "tools/simulation/service_test.h"

using namespace fencepost;

bool copies(int times) {
  simulation::ServiceTest test{.inputs = {"in"},
                               .outputs = {"out"},
                               .check = simulation::copied_exactly_once("in", "out"),
                               .runs = 5};
  test.service = [&](simulation::Instance& it) {
    client::ClientOptions options = it.options();
    options.settings.push_back("group.id=relay");
    (void)client::ExactlyOnceSession({"in"}, options)
        .run([&](const client::Batch& batch, client::Transaction& transaction) {
          for (const client::ConsumedRecord& record : batch)
            for (int i = 0; i < times; ++i) transaction.send("out", record.key, record.value);
        });
  };
  return simulate_service(test).ok();
}

bool chains() {
  using namespace fencepost::fencing;
  TestDriver first(
      {"in",
       "s1",
       {"group.id=a", "time.mode=event", "time.downstream.topics=between", "threads=2"}},
      [](KeyState, const InputRecord& it, Context& context) -> NewState {
        // NOLINTNEXTLINE(bugprone-optional-value-conversion): released code stays as it was
        return context.emit("between", *it.value, "x"), std::nullopt;
      },
      {});
  TestDriver second(
      {"between", "s2", {"group.id=b", "time.mode=event", "time.upstream.groups=a"}},
      [](KeyState, const InputRecord& it, Context& context) -> NewState {
        return context.set_timer(it.timestamp + 50), "open";
      },
      [](KeyState, const Timer& it, Context& context) -> NewState {
        return context.emit("out", it.key, "expired"), std::nullopt;
      });
  return first.connect(second).ok() && first.feed({"a", "7", 1000}).ok() &&
         first.advance_time(100'000).ok() && second.take_output().at(0).value == "expired";
}

int main() {
  return copies(1) && !copies(2) && chains() ? 0 : 1;
}
