// The verbs that drive a real Processor; their coroutines are in processor_verbs.cc.
#include <array>

#include "tools/scenario/language/verb_traits_table.h"
#include "tools/scenario/language/verbs.h"

namespace fencepost::scenario {

namespace {

namespace of_processor {

using enum ArgumentType;

constexpr std::array start_arguments{
    ArgumentSpec{"group", text, "the group id"}.by_default("remembered"),
    ArgumentSpec{"input", text, "the input topic; its values are whole numbers", true},
    ArgumentSpec{"snapshots", text, "the compacted topic for the sums", true},
    ArgumentSpec{"protocol", choice, "the rebalance protocol", false, "eager|cooperative|consumer"}
        .by_default("eager"),
    ArgumentSpec{"session_timeout", duration, "the group session timeout"}.by_default("6s"),
    ArgumentSpec{"fence", choice,
                 "generation: commits carry the group generation; none: no fencing", false,
                 "generation|none"}
        .by_default("generation")};
constexpr std::array pause_arguments{
    ArgumentSpec{"before", choice, "pause just before the next request of this API", false,
                 "InitProducerId|TxnOffsetCommit|Produce|EndTxn|Fetch"}
        .by_default("now")};
constexpr std::array state_arguments{
    ArgumentSpec{"timeout", duration, "how long to wait"}.by_default("2m")};
constexpr ReturnSpec fenced{"fenced_commits", Shape::number, "how many of its commits were fenced"};
constexpr std::array state_returns{
    ReturnSpec{"state", Shape::map, "SUM@NEXT_OFFSET of each key, in its memory"},
    ReturnSpec{"partitions", Shape::list, "the partitions that it believes it owns"}, fenced};
constexpr std::array stop_returns{fenced};

constexpr VerbSpec verb(Verb id, std::string_view meaning,
                        std::span<const ArgumentSpec> arguments = {},
                        std::span<const ReturnSpec> returns = {}) {
  return {traits_of(id), VerbKind::processor, {}, meaning, "", arguments, returns};
}

constexpr std::array verbs{
    verb(Verb::start, "starts a real fencing::Processor that sums the input by key",
         start_arguments),
    verb(Verb::pause, "freezes its Processor, as SIGSTOP does", pause_arguments),
    verb(Verb::resume, "lets its paused Processor continue"),
    verb(Verb::kill, "ends its Processor at once, as SIGKILL does"),
    verb(Verb::stop, "shuts its Processor down and waits for the end", {}, stop_returns),
    verb(Verb::state, "waits until its Processor has committed all input, or is paused",
         state_arguments, state_returns),
};

}  // namespace of_processor

}  // namespace

std::span<const VerbSpec> processor_verbs() {
  return of_processor::verbs;
}

}  // namespace fencepost::scenario
