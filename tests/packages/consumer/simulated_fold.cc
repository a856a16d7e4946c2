// A user's test of their own fold, built against the installed simulation library.
#include <tools/simulation/simulation.h>

#include <iostream>
#include <string>

using namespace fencepost;

int main() {
  const auto count = [](fencing::KeyState before, const fencing::InputRecord&) {
    return fencing::NewState(std::to_string(before ? std::stoll(std::string(*before)) + 1 : 1));
  };
  const auto generate = [](Random& random) {
    return simulation::GeneratedRecord{std::to_string(random.below(9)), "event"};
  };
  const auto report = simulation::simulate({.workload = {count, generate}, .runs = 3});
  std::cout << report.runs << (report.ok() ? " runs passed\n" : to_string(report));
}
