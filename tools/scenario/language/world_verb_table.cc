// The verbs without an actor: the clock, messages, brokers, links and leaders. A new one is one row
// here, its arguments, and its action in the engine or in cluster_steps.cc.
#include <array>

#include "tools/scenario/language/verb_traits_table.h"
#include "tools/scenario/language/verbs.h"

namespace fencepost::scenario {

namespace {

using enum ArgumentType;

constexpr std::array advance_arguments{ArgumentSpec{"by", duration, "the amount of time", true}};
constexpr std::array name_arguments{
    ArgumentSpec{"name", text, "the name from `as` or `hold`", true}};
constexpr std::array note_arguments{ArgumentSpec{"text", text, "the text to print", true}};

// ---- rules for messages; each takes the requests that all its arguments fit

constexpr ArgumentSpec rule_api{"api", text, "Kafka's name of the API, such as WriteTxnMarkers",
                                true};
constexpr auto rule_topic =
    ArgumentSpec{"topic", text, "only requests that name this topic"}.by_default("any");
constexpr auto rule_id =
    ArgumentSpec{"transactional_id", text, "only requests with this transactional id"}.by_default(
        "any");
constexpr auto rule_actor =
    ArgumentSpec{"actor", text, "only requests from this actor"}.by_default("any");
constexpr auto rule_broker =
    ArgumentSpec{"broker", int32, "only requests to this broker"}.by_default("any");
constexpr auto rule_from =
    ArgumentSpec{"from_broker", int32, "only requests from this broker"}.by_default("any");
constexpr auto rule_count =
    ArgumentSpec{"count", int32, "the number of requests to affect, or -1 for no limit"}.by_default(
        "1");
constexpr ArgumentSpec hold_name{"as", text, "the name to use in `release`", true};
constexpr auto hold_count =
    ArgumentSpec{"count", int32,
                 "the number of messages to hold, or -1 for all until they are released"}
        .by_default("1");

constexpr std::array hold_arguments{
    rule_api,
    hold_name,
    rule_topic,
    rule_id,
    rule_actor,
    rule_broker,
    rule_from,
    ArgumentSpec{"reply", boolean, "true: hold the response instead of the request"}.by_default(
        "false"),
    hold_count};
constexpr std::array hold_reply_arguments{rule_api,   hold_name,   rule_topic, rule_id,
                                          rule_actor, rule_broker, rule_from,  hold_count};
constexpr std::array rule_arguments{rule_api,    rule_topic, rule_id,   rule_actor,
                                    rule_broker, rule_from,  rule_count};
constexpr std::array error_arguments{
    rule_api,
    ArgumentSpec{"error", text, "Kafka's name of the error, such as NOT_COORDINATOR", true},
    rule_topic,
    rule_id,
    rule_actor,
    rule_broker,
    rule_from,
    rule_count};
constexpr std::array delay_arguments{
    rule_api,   ArgumentSpec{"by", duration, "the length of the delay", true},
    rule_topic, rule_id,
    rule_actor, rule_broker,
    rule_from,  rule_count};

// ---- brokers, links, leaders

constexpr std::string_view unsynced_choices = "kept|lost";
constexpr ArgumentSpec broker{"broker", int32, "the broker id", true};
constexpr auto unsynced =
    ArgumentSpec{"unsynced", choice,
                 "what happens to unsynced data: kept in a process crash, lost in a power failure",
                 false, unsynced_choices}
        .by_default("kept");
constexpr std::array broker_arguments{broker};
constexpr std::array crash_arguments{broker, unsynced};
constexpr std::array crash_at_arguments{
    ArgumentSpec{"point", text, "the cut point, such as after_prepare_commit", true},
    ArgumentSpec{"of", text,
                 "only for this transactional id; at marker and offset points, this partition"}
        .by_default("any"),
    ArgumentSpec{"broker", int32, "only on this broker"}.by_default("any"),
    ArgumentSpec{"skip", int32, "how many times the broker passes the point before it crashes"}
        .by_default("0"),
    unsynced};
constexpr std::array link_arguments{
    ArgumentSpec{"between", parties, "one end of the link", true},
    ArgumentSpec{"and", parties, "the other end of the link", true}};
constexpr std::array heal_arguments{
    ArgumentSpec{"between", parties, "one end of the link; omit both ends to heal every link"},
    ArgumentSpec{"and", parties, "the other end of the link"}};
constexpr std::array slow_arguments{ArgumentSpec{"between", parties, "one end of the link", true},
                                    ArgumentSpec{"and", parties, "the other end of the link", true},
                                    ArgumentSpec{"latency", duration, "the one-way latency", true}};
constexpr std::array elect_arguments{
    ArgumentSpec{"partition", partition, "the partition that gets a new leader", true},
    ArgumentSpec{"broker", int32, "the replica to elect"}.by_default("the first eligible replica"),
    ArgumentSpec{"kind", choice, "the election type", false, "preferred|clean|unclean"}.by_default(
        "clean")};
constexpr std::array move_arguments{
    ArgumentSpec{"of", text, "a transactional id or a group id", true},
    ArgumentSpec{"broker", int32, "the new coordinator", true},
    ArgumentSpec{"type", choice, "the type of the id in `of`", false, "transaction|group"}
        .by_default("group if only a group has that name, else transaction")};
constexpr std::array truncate_arguments{
    ArgumentSpec{"partition", partition, "the partition to truncate", true},
    ArgumentSpec{"broker", int32, "the crashed broker that has the replica", true},
    ArgumentSpec{"to", int64, "the first offset that is lost", true}};

constexpr VerbSpec rule(Verb id, std::string_view meaning,
                        std::span<const ArgumentSpec> arguments) {
  return {traits_of(id), VerbKind::world, {}, meaning, "", arguments, {}};
}
constexpr VerbSpec node(Verb id, std::string_view meaning, std::span<const ArgumentSpec> arguments,
                        std::string_view shorthand) {
  return {traits_of(id), VerbKind::world, {}, meaning, shorthand, arguments, {}};
}

constexpr std::array table{
    VerbSpec{traits_of(Verb::clock_advance),
             VerbKind::world,
             {},
             "advances virtual time",
             "by",
             advance_arguments,
             {}},
    VerbSpec{traits_of(Verb::await),
             VerbKind::world,
             {},
             "waits for a step that was started with `as`",
             "name",
             name_arguments,
             {}},
    VerbSpec{traits_of(Verb::release),
             VerbKind::world,
             {},
             "delivers the messages that are held under a name",
             "name",
             name_arguments,
             {}},
    rule(Verb::await_workers, "lets the workers run until they are idle", {}),
    rule(Verb::hold, "holds messages of brokers or clients", hold_arguments),
    rule(Verb::hold_reply, "lets requests take effect and holds the response",
         hold_reply_arguments),
    rule(Verb::lose_reply,
         "lets requests take effect, then closes the connection (UNKNOWN_OUTCOME)", rule_arguments),
    rule(Verb::drop, "drops requests, and leaves the connection open", rule_arguments),
    rule(Verb::delay, "delays requests", delay_arguments),
    rule(Verb::duplicate, "delivers requests twice, and drops one of the responses",
         rule_arguments),
    rule(Verb::reorder, "delivers a request after the next matching one", rule_arguments),
    rule(Verb::close, "closes the connection instead of delivering the request", rule_arguments),
    rule(Verb::error, "responds with an error, and does not deliver the request to the broker",
         error_arguments),
    rule(Verb::answer_with, "another name for `error`", error_arguments),

    node(Verb::crash_broker, "kills a broker; its disk is kept", crash_arguments, "broker"),
    node(Verb::crash_at, "kills a broker when it reaches a cut point, a named moment in its work",
         crash_at_arguments, "point"),
    node(Verb::stop_broker, "shuts a broker down as SIGTERM does; its leaders move first",
         broker_arguments, "broker"),
    node(Verb::restart_broker,
         "restarts a broker; after a crash the controller waits until its previous session expires",
         broker_arguments, "broker"),
    node(Verb::pause_broker, "freezes a broker, as SIGSTOP or a long GC pause does",
         broker_arguments, "broker"),
    node(Verb::resume_broker, "lets a paused broker continue, with its possibly stale metadata",
         broker_arguments, "broker"),
    node(Verb::sync, "flushes everything that a broker has written to disk", broker_arguments,
         "broker"),
    node(Verb::truncate, "removes the end of a crashed broker's log", truncate_arguments, ""),
    node(Verb::partition, "cuts links in both directions; messages wait until the link heals",
         link_arguments, ""),
    node(Verb::slow, "adds latency to links in both directions", slow_arguments, ""),
    node(Verb::heal, "heals cut and slow links", heal_arguments, ""),
    node(Verb::elect, "elects a leader", elect_arguments, "partition"),
    node(Verb::move_coordinator, "moves a coordinator to another in-sync broker", move_arguments,
         ""),

    VerbSpec{
        traits_of(Verb::note), VerbKind::world, {}, "prints a line", "text", note_arguments, {}},
};

}  // namespace

std::span<const VerbSpec> world_verbs() {
  return table;
}

}  // namespace fencepost::scenario
