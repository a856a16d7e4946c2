// The definition of every fault: its name, where it can strike, how it is injected and what the
// history must then show. A new Action needs a row here, and nothing else knows its place.
#include "tools/check/inject/acts.h"
#include "tools/check/judge/situations.h"

namespace fencepost::check {

namespace catalog {
namespace {

using protocol::ApiKey;
using protocol::CompressionType;
using enum Trait;
using namespace situations;

constexpr Points at_once{.at_once = true};
constexpr Points at_once_or_kafka{.at_once = true, .at_kafka = true};
constexpr Points anywhere{.at_once = true, .at_kafka = true, .at_dependency = true};
constexpr Points kafka_request{.at_kafka = true};
constexpr Points any_exchange{.at_dependency = true};
constexpr Points any_request{.at_kafka = true, .at_dependency = true};
constexpr Points before_request{.at_kafka = true, .at_dependency = true, .only_before = true};
constexpr Points before_end_txn{.at_kafka = true, .only_api = ApiKey::end_txn};
constexpr Points before_produce{.at_kafka = true, .only_api = ApiKey::produce};
constexpr Points produce_or_exchange{
    .at_kafka = true, .at_dependency = true, .only_api = ApiKey::produce};
constexpr Points before_write{
    .at_kafka = true, .at_dependency = true, .only_before = true, .only_api = ApiKey::produce};

template <CompressionType Codec>
bool compress_input(Strike& it) {
  it.bed.cluster_operator().set_compression(Codec);
  return true;
}

using Act = bool(Strike&);

// A fault that shapes the input or the start of a trial.
constexpr FaultDefinition opening(Action action, const char* name, const char* description,
                                  const char* event, Act& act, const Postcondition& shown,
                                  Traits traits = {}, const char* obstacle = "") {
  traits.add(opens_trial);
  return {action, traits, name, description, event, at_once, act, shown, nullptr, obstacle};
}

template <CompressionType Codec>
constexpr FaultDefinition codec_fault(Action action, const char* name, const char* description) {
  return opening(action, name, description, "compressed input", compress_input<Codec>,
                 codec_fetched<Codec>, {may_be_refused});
}

// A fault that strikes a running program.
constexpr FaultDefinition disturbance(Action action, const char* name, const char* description,
                                      const char* event, const Points& points, Act& act,
                                      const Postcondition& shown, Traits traits = {},
                                      void (*lead_in)(Strike&) = nullptr) {
  return {action, traits, name, description, event, points, act, shown, lead_in};
}

constexpr FaultDefinition definitions[] = {
    opening(
        Action::aborted_input, "aborted-input", "write an aborted transaction to the input",
        "upstream transactions", acts::abort_input, aborted_input_fetched,
        {writes_input_transaction, needs_input_markers, writes_aborted_input, needs_plain_fetch}),
    opening(
        Action::open_input_abort, "open-input-abort",
        "keep a transaction open in the input, and abort it later", "upstream transactions",
        acts::abort_input_late, open_transaction_met,
        {writes_input_transaction, needs_input_markers, writes_aborted_input, needs_plain_fetch}),
    opening(Action::open_input_commit, "open-input-commit",
            "keep a transaction open in the input, and commit it later", "upstream transactions",
            acts::commit_input_late, open_transaction_met,
            {writes_input_transaction, needs_input_markers, needs_plain_fetch}),
    opening(Action::interleaved_input, "interleaved-input",
            "write the input in overlapping transactions, of which two abort",
            "upstream transactions", acts::interleave_input, aborted_input_fetched,
            {writes_input_transaction, needs_input_markers, writes_aborted_input}),
    codec_fault<CompressionType::gzip>(Action::gzip_input, "gzip-input",
                                       "compress the input with gzip"),
    codec_fault<CompressionType::snappy>(Action::snappy_input, "snappy-input",
                                         "compress the input with snappy"),
    codec_fault<CompressionType::lz4>(Action::lz4_input, "lz4-input",
                                      "compress the input with lz4"),
    codec_fault<CompressionType::zstd>(Action::zstd_input, "zstd-input",
                                       "compress the input with zstd"),
    opening(Action::split_fetch, "split-fetch", "end Fetch responses in the middle of a batch",
            "unusual Fetch responses", acts::split_fetches, partial_batch_fetched,
            {needs_plain_fetch}),
    opening(Action::compacted_input, "compacted-input",
            "leave gaps and empty batches in the input, as compaction does",
            "compacted or deleted input", acts::compact_input, offset_gaps_fetched,
            {needs_input_markers, needs_plain_fetch},
            "a real log cleaner cannot be told to remove only chosen records"),
    opening(Action::input_retention, "input-retention",
            "delete the processed input, as retention does", "compacted or deleted input",
            acts::delete_old_input, position_deleted,
            {needs_input_markers, needs_plain_fetch, may_be_refused}),
    opening(
        Action::unsorted_aborts, "unsorted-aborts",
        "list the input's aborted transactions in reverse order", "unusual Fetch responses",
        acts::reverse_aborted_lists, unsorted_aborts_fetched,
        {writes_input_transaction, needs_input_markers, writes_aborted_input, needs_plain_fetch},
        "Apache Kafka lists a producer's aborted transactions in order; other brokers need not"),
    opening(Action::burst, "burst", "send a burst of input", "bursts", acts::shape_trial, backlog),
    opening(Action::busy, "busy", "keep the program busy with input", "", acts::shape_trial,
            uncommitted_work),
    opening(Action::overtake, "overtake", "let a newer record of its key follow a failed one", "",
            acts::shape_trial, newer_record_waiting),
    opening(Action::cold, "cold", "start without committed offsets", "", acts::shape_trial,
            no_committed_offsets),
    opening(Action::add_partition, "add-partition", "add a partition to the input",
            "added partitions", acts::add_partition, added_partition_fetched,
            {needs_plain_fetch, may_be_refused}),
    disturbance(Action::restart, "restart", "restart the program with SIGTERM", "restarts",
                anywhere, acts::restart, restarted),
    disturbance(Action::kill, "kill", "kill the program", "crashes", anywhere, acts::kill, killed,
                {}, acts::let_offsets_overtake),
    disturbance(Action::error, "error", "respond with ", "error responses", any_request,
                acts::respond_with_error, error_received, {has_error_code, fails_attempt}),
    disturbance(Action::disconnect, "disconnect", "close the connection", "broken connections",
                any_request, acts::disconnect, outcome_unknown, {fails_attempt}),
    disturbance(Action::expire_session, "expire-session", "expire the group session", "rebalances",
                at_once_or_kafka, acts::expire_session, session_lost,
                {changes_group, is_noticed_late}, acts::let_consumer_start),
    disturbance(Action::expire_transaction, "expire-transaction", "time the transaction out",
                "timeouts", kafka_request, acts::expire_transaction, transaction_timed_out),
    disturbance(Action::move_coordinator, "move-coordinator",
                "move the coordinators to another broker", "broker failovers", at_once_or_kafka,
                acts::move_coordinators, coordinator_changed, {is_noticed_late}),
    disturbance(Action::move_leader, "move-leader", "elect other partition leaders",
                "broker failovers", at_once_or_kafka, acts::move_leaders, leader_changed, {},
                acts::let_writes_queue),
    disturbance(Action::restart_broker, "restart-broker", "crash and restart the broker",
                "broker failovers", kafka_request, acts::restart_broker, broker_lost),
    disturbance(Action::stop_broker, "stop-broker", "crash the broker for good", "broker failovers",
                kafka_request, acts::stop_broker, broker_lost),
    disturbance(Action::join, "join", "let a second instance join the group", "rebalances",
                anywhere, acts::rebalance, rebalance_with_uncommitted_work,
                {needs_second_instance, changes_group, rebalances, lets_input_flow,
                 has_effect_if_unfinished}),
    disturbance(Action::leave, "leave", "let a second instance leave the group", "rebalances",
                at_once_or_kafka, acts::rebalance, rebalance_with_uncommitted_work,
                {needs_second_instance, changes_group, rebalances, lets_input_flow,
                 has_effect_if_unfinished}),
    disturbance(Action::freeze, "freeze", "freeze the program", "zombie instances", anywhere,
                acts::freeze, zombie_resumed, {needs_second_instance, has_effect_if_unfinished},
                acts::let_consumer_start),
    disturbance(Action::slow, "slow", "cause a delay", "slow responses", any_request,
                acts::slow_down, slow_response, {lets_input_flow}),
    disturbance(Action::timeout, "timeout", "stall until the client times out", "timeouts",
                kafka_request, acts::stall, timeout_expired, {lets_input_flow}),
    disturbance(Action::refuse, "refuse", "keep responding with ", "outages", before_request,
                acts::keep_refusing, retries_outlasted,
                {has_error_code, is_held, lets_input_flow, fails_attempt}),
    disturbance(Action::late_duplicate, "late-duplicate",
                "delay a request into the next transaction", "delayed commits", before_end_txn,
                acts::deliver_late, late_end_in_next_transaction, {has_effect_if_unfinished}),
    disturbance(Action::slow_kill, "slow-kill",
                "stall for longer than the commit interval and kill the program", "crashes",
                any_request, acts::stall_and_kill, killed_while_stalled, {lets_input_flow}),
    disturbance(Action::outage, "outage", "start an outage", "outages", any_exchange,
                acts::cause_outage, retries_outlasted, {is_held, lets_input_flow, fails_attempt}),
    disturbance(Action::poison, "poison", "keep refusing one record with ",
                "failures of one record", before_write, acts::poison_record, record_kept_failing,
                {has_error_code, is_held, lets_input_flow, fails_attempt}),
    disturbance(Action::failing_restart, "failing-restart",
                "let every attempt fail and send SIGTERM meanwhile, starting", "restarts",
                before_write, acts::restart_while_failing, shutdown_while_failing),
    disturbance(Action::fail_leader, "fail-leader", "cut the leader off from its followers",
                "broker failovers", before_produce, acts::fail_leader, write_not_replicated),
    disturbance(Action::block_output, "block-output",
                "block the output until the program is killed, starting", "outages",
                produce_or_exchange, acts::block_output, retries_outlasted,
                {is_held, lets_input_flow}),
    disturbance(Action::open_state, "open-state", "open another producer's transaction",
                "blocked state restores", before_produce, acts::restore_behind_open_transaction,
                restore_behind_open_transaction, {is_held}),
    disturbance(Action::kill_at_commit, "kill-at-commit",
                "kill the program as it commits offsets, while input keeps arriving", "crashes",
                at_once, acts::kill_at_commits, killed_at_commit, {kills_repeatedly}),
    disturbance(Action::kill_often, "kill-often",
                "kill the program many times while it works through a backlog", "crashes", at_once,
                acts::kill_often, kill_with_uncommitted_work, {kills_repeatedly}),
};

// The other members are references, which a row cannot leave out.
consteval bool defines_every_action() {
  std::size_t count = 0;
  for (const FaultDefinition& it : definitions)
    if (it.action != static_cast<Action>(count++) || it.name.empty()) return false;
  return count == action_count;
}
static_assert(defines_every_action(), "each Action needs a definition, in the order of the enum");

}  // namespace
}  // namespace catalog

const FaultDefinition& definition_of(Action action) {
  CHECK(action < Action::end);
  return catalog::definitions[static_cast<std::size_t>(action)];
}

}  // namespace fencepost::check
