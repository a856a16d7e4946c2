#include "tools/scenario/report/digest_text.h"

#include <algorithm>
#include <initializer_list>

namespace fencepost::scenario {

namespace {

struct Rewording {
  std::string_view current;
  std::string_view released;
};

// Add a row when you reword a step's result, remark or failure, a property's reason, or a client
// error that a simulated step can return. The first row that matches at a position applies.
const std::initializer_list<Rewording> rewordings = {
    {", according to what ", ", by what "},
    {", according to offset ", ", by offset "},
    {"s of simulated time", "s of its time"},
    {"s of real time", "s of its time"},
    {"no step awaits '", "nobody awaited '"},
    {": the broker never reached the point named in crash_at",
     ": the moment of the crash never came"},
    {": no request matched this fault rule, so it had no effect",
     ": no request fits the rule, so that it did nothing"},
    {"continues in the background as ", "goes on in the background as "},
    {" can never finish: nothing that it waits for is pending", " waits for what never comes"},
    {"' can never finish: nothing that it waits for is pending", "' waits for what never comes"},
    {"': no request has matched the hold rule yet", "': no request has come that fits"},
    {" was the next valid one", " was to come"},
    {"no longer so", "not any more"},
    {" is stuck at ", " stands at "},
    {", but its log ends at ", ", its log ends at "},
    {" ends a transaction that the marker at offset ", " ends what the one at "},
    {" was used by ", " wrote for "},
    {" and also by ", " and for "},
    {" returned the record ", " has shown "},
    {", but a later read does not return it at that offset",
     ", and a later one does not show it there"},
    {" (as the scenario expects)", " (as this scenario is there to show)"},
    {"the response was lost, and the connection closed",
     "the answer was lost, and the connection with it"},
    {"matching messages are held from now on", "from now on"},
    {"a matching request will be lost", "it will be lost"},
    {"the response to a matching request will be lost", "its answer will be lost"},
    {"a matching request will be delayed", "it will be late"},
    {"a matching request will arrive twice", "it will arrive twice"},
    {"a matching request will arrive after the next one", "the next one will overtake it"},
    {"a matching request will get this error", "the error will be its answer"},
    {"a matching request will close its connection", "the connection will close instead"},
    {"the broker will crash when it reaches this point", "waits for its moment"},
    {" is in the wrong state for ", " is in no state to "},
    {"the controller refused with ", "the controller answers "},
    {"the coordinator assigned no partition in time", "the coordinator has assigned nothing"},
    {"the response lists no partition", "the answer holds no partition"},
    {"the read makes no progress at offset ", "nothing new at offset "},
    {" has no cluster metadata yet", " does not know the cluster yet"},
    {"FindCoordinator returned no coordinator for ", "FindCoordinator names no coordinator of "},
    {", but the log diverges at ", ", the log parts from that at "},
    {", an epoch that the leader's log does not have", ", which the log does not know"},
    {" got no response: ", " has no answer: "},
    {": timed out after ", ": no answer in "},
    {" ms; check the address, and any firewall on the way",
     " ms; check the address, and what may drop packets on the way"},
    {"the request timed out after ", "nothing came within "},
    {"the group does not exist, or uses the other group protocol",
     "there is no such group, or it is of the other protocol"},
    {"the batch is larger than the topic's max.message.bytes",
     "it is above the topic's max.message.bytes"},
    {"the topic rejects the record; a compacted topic needs a key",
     "the topic does not take it; a compacted one wants a key"},
    {"the broker is too old for this request, or a feature is disabled",
     "the broker is too old for it, or a feature is off"},
    {"see the broker's log for the cause", "the broker's log says more"},
    {"the leader reports no open transaction", "no open transaction is known there"},
    {"the leader cannot be queried: ", "the leader cannot be asked: "},
    {"DescribeProducers returned ", "the leader answers "},
    {"an open transaction holds back the last stable offset (its producer is unknown: ",
     "an open transaction holds back the last stable offset (whose is not known: "},
    {"the leader does not respond to Fetch requests, or throttles them",
     "the leader does not answer Fetch requests, or throttles them"},
    {"the leader cannot be queried for the log's start and end offsets",
     "the leader cannot be asked where the log begins and ends"},
};

}  // namespace

std::string digest_text(std::string_view line) {
  std::string text;
  while (!line.empty()) {
    const Rewording* found = std::ranges::find_if(
        rewordings, [line](const Rewording& it) { return line.starts_with(it.current); });
    const bool is_reworded = found != rewordings.end();
    text += is_reworded ? found->released : line.substr(0, 1);
    line.remove_prefix(is_reworded ? found->current.size() : 1);
  }
  return text;
}

}  // namespace fencepost::scenario
