#include "tools/check/plan/plan.h"

#include "tools/check/plan/failed_write_trials.h"
#include "tools/check/plan/record_trials.h"
#include "tools/check/wire/exchange_names.h"

namespace fencepost::check {

using protocol::ApiKey;

namespace {

// A client that takes the error for a commit loses that transaction with the next abort.
constexpr const char* abort_after_failed_commit =
    "error=UNKNOWN_SERVER_ERROR:before:EndTxn+error=TOPIC_AUTHORIZATION_FAILED:before:Produce";

bool is_in_transaction(const Point& point) {
  if (point.api == ApiKey::add_partitions_to_txn) return point.phase == Phase::after;
  if (point.api == ApiKey::end_txn) return point.phase == Phase::before;
  return !is_fetch(point.api) && point.api != ApiKey::offset_commit &&
         point.api != ApiKey::share_acknowledge;
}

// Whether the fault has the same result just after the request takes effect as just before.
bool commutes(Action action, ApiKey api) {
  if (is_fetch(api)) return false;  // "after" waits for a response with records
  const bool ignores_group = api == ApiKey::produce || api == ApiKey::add_partitions_to_txn ||
                             api == ApiKey::add_offsets_to_txn;
  return action == Action::restart || (has_trait(action, Trait::changes_group) && ignores_group);
}

class Planner {
 public:
  // With `revealing`, each trial begins with that failure, which leads to the write that it
  // strikes.
  Planner(const Options& options, const Profile& profile, Faults revealing = {})
      : options_(options), profile_(profile), revealing_(std::move(revealing)) {}

  // A write that follows a failure after the work was stored cannot change the verdict.
  template <class Write>
  std::vector<Faults> sequels(const Write& write) && {
    if (revealing_.size() != 1 || revealing_[0].point.value_or(Point()).phase == Phase::after)
      return {};
    add_write_faults(write);
    keep_selected(options_, trials_);
    return std::move(trials_);
  }

  std::vector<Faults> plan() && {
    if (options_.gives_offsets) add_named("cold");
    add_blockade();
    for (const auto& dependency : options_.dependencies) {
      std::vector<RecurringExchange> own = profile_.exchanges;
      std::erase_if(own, [&](const auto& it) { return it.dependency != dependency.first; });
      add_write_faults(own);
    }
    if (options_.dependencies.empty()) add_repeated_kills();
    add_quick_trials();
    add_service_trials();
    for (const std::string& topic : profile_.written_topics) add_write_faults(topic);
    // After refused writes, a producer may have to exit before it can commit past their records.
    add_named("refuse=GROUP_AUTHORIZATION_FAILED:before:TxnOffsetCommit");
    for (const Faults& it : poison_trials(options_, profile_)) add(it);
    for (const Faults& it : failed_write_trials(options_, profile_)) add(it);
    add_lookup_trials();
    add_restore_trials();
    if (options_.is_quick) return std::move(trials_);
    const std::ptrdiff_t quick_count = std::ssize(trials_);
    add_repeated_kills();
    add_sink_trials();
    for (const auto& [api, version] : profile_.api_versions)
      for (const Phase phase : {Phase::before, Phase::after}) add_at({phase, api});
    for (const InjectableError& it : injectable_errors()) add_error(it);
    if (options_.is_source())
      for (const char* name :
           {"kill:before:Produce@2", "kill:after:Produce@2", "freeze:after:Produce@2"})
        add_named(name);
    for (const char* name : {"kill",
                             "open-input-commit",
                             "interleaved-input",
                             "gzip-input",
                             "snappy-input",
                             "lz4-input",
                             "zstd-input",
                             "split-fetch",
                             "compacted-input",
                             "input-retention",
                             "unsorted-aborts",
                             "burst+move-leader:before:Produce@2",
                             "burst+move-leader:after:Produce",
                             "burst+error=MESSAGE_TOO_LARGE:before:Produce@2",
                             "restart-broker:after:Produce",
                             "restart-broker:after:EndTxn",
                             "stop-broker:before:Fetch",
                             "stop-broker:after:Produce",
                             "stop-broker:before:TxnOffsetCommit",
                             "stop-broker:before:OffsetCommit",
                             "stop-broker:before:AddPartitionsToTxn",
                             "burst",
                             "burst+join:after:Produce",
                             "burst+error=TOPIC_AUTHORIZATION_FAILED:before:Produce@2",
                             "burst+disconnect:before:Produce",
                             "cold+error=TOPIC_AUTHORIZATION_FAILED:before:Produce",
                             "cold+kill:after:Produce",
                             "cold+freeze:before:EndTxn",
                             "cold+expire-session:after:Produce",
                             "kill:after:Produce+kill:after:EndTxn",
                             abort_after_failed_commit,
                             "late-duplicate:before:EndTxn",
                             "late-duplicate:before:EndTxn+kill"})
      add_named(name);
    add_expired_retry();
    // The longest trials start early, so that the check does not end by waiting for them.
    std::stable_partition(trials_.begin() + quick_count, trials_.end(), [](const Faults& it) {
      return has_action(it, Action::timeout) || has_action(it, Action::stop_broker) ||
             has_action(it, Action::restart_broker);
    });
    return std::move(trials_);
  }

 private:
  // The faults of the writes to one dependency, on the main path or behind a failure.
  void add_write_faults(const std::vector<RecurringExchange>& exchanges) {
    add_quick_trials_at(exchanges);
    for (const RecurringExchange& it : exchanges)
      if (it.occurrence == 1 && carries_records(it)) add_at(it, Action::slow_kill, Phase::before);
    if (!options_.is_quick)
      for (const RecurringExchange& it : exchanges) add_every_fault_at(it);
  }

  // The same for a topic.
  void add_write_faults(const std::string& topic) {
    const bool is_only_topic = revealing_.empty() && profile_.written_topics.size() == 1;
    const Point point{.topic = is_only_topic ? "" : topic};
    const auto add_here = [&](const std::string& fault) {
      add_named(fault + ":" + name_of(point));
    };
    const bool matters = options_.is_output(topic) || options_.is_dead_letter(topic) ||
                         profile_.read_topics.contains(topic);
    if (!options_.is_quick && (matters || revealing_.empty()))
      for (const char* fault : {"kill:after", "disconnect:after", "freeze:before",
                                "error=TOPIC_AUTHORIZATION_FAILED:before"})
        add_here(fault);
    if (!matters) return;
    // The client retries NOT_ENOUGH_REPLICAS by itself. The others go to the application, which may
    // stop at one and retry the other.
    add_here("refuse=TOPIC_AUTHORIZATION_FAILED:before");
    add_here("refuse=UNKNOWN_SERVER_ERROR:before");
    const std::string burst = options_.is_source() || !revealing_.empty() ? "" : "burst+";
    add_here(burst + "refuse=NOT_ENOUGH_REPLICAS:before");
    add_here("kill:before");
    if (profile_.unreplicated_topics.contains(topic)) add_here("fail-leader:before");
    if (!profile_.plainly_written_topics.contains(topic)) return;
    add_here("block-output:before");
    add_here("failing-restart:before");
    add_stalls(point);
  }

  void add_stalls(const Point& point) {
    if (options_.is_source() && point.dependency.empty()) return;
    if (!revealing_.empty() || options_.is_source()) return add({{Action::slow_kill, point}});
    for (const Faults& it : stall_trials(point)) add(it);
  }

  [[nodiscard]] bool carries_records(const RecurringExchange& exchange) const {
    return records_per_write(point_at(exchange, Phase::before), profile_) > 0;
  }

  // A kill after one exchange is much like a kill before the next, and BEGIN changes nothing.
  void add_quick_trials_at(std::vector<RecurringExchange> chosen) {
    constexpr std::ptrdiff_t leading_exchanges_max = 6;
    std::erase_if(chosen, [](const RecurringExchange& it) { return it.name == "BEGIN"; });
    if (chosen.empty()) return;
    RecurringExchange last_write = chosen.back();
    for (const RecurringExchange& it : chosen)
      if (carries_records(it)) last_write = it;
    if (std::ssize(chosen) > leading_exchanges_max)
      chosen.erase(chosen.begin() + leading_exchanges_max, chosen.end() - 1);
    for (const Action action : {Action::disconnect, Action::kill}) {
      add_at(chosen.back(), action, Phase::after);
      for (const RecurringExchange& it : chosen) add_at(it, action, Phase::after);
    }
    add_at(chosen.front(), Action::slow_kill, Phase::before);
    add_stalls(point_at(last_write, Phase::before));
    add_at(chosen.front(), Action::disconnect, Phase::before);
    add_at(chosen.back(), Action::disconnect, Phase::before);
    add_at(chosen.front(), Action::freeze, Phase::after);
    add_at(chosen.back(), Action::freeze, Phase::before);
    add_at(chosen.front(), Action::outage, Phase::before);
    add_at(chosen.front(), Action::slow, Phase::after);
    for (const RecurringExchange& it : chosen)
      for (const DependencyError* error :
           {&server_error, &gateway_timeout,
            is_commit_statement(it.name) ? &serialization_failure : &deadlock, &mysql_deadlock,
            &out_of_memory, &not_primary})
        add_error_at(it, *error);
    for (const DependencyError* error :
         {&rate_limit, &slow_request, &expired_token, &service_unavailable})
      add_error_at(chosen.back(), *error);
    add_at(chosen.back(), Action::failing_restart, Phase::before);
    add_at(chosen.front(), Action::restart, Phase::before);
    add_at(chosen.front(), Action::join, Phase::before);
    // Each call may have a retry policy of its own, and another one for error responses.
    for (const RecurringExchange& it : chosen) {
      if (it.protocol == Protocol::http) add_at(it, Action::outage, Phase::before);
      add_error_at(it, server_error, Action::refuse);
    }
    for (const DependencyError* error :
         {&rate_limit, &serialization_failure, &mysql_deadlock, &still_loading, &shutting_down})
      add_error_at(chosen.back(), *error, Action::refuse);
    // With a backlog, queues fill up.
    add_named("burst+outage:before:" + chosen.front().dependency);
  }

  void add_every_fault_at(const RecurringExchange& exchange) {
    for (const Action action :
         {Action::kill, Action::disconnect, Action::freeze, Action::slow_kill})
      for (const Phase phase : {Phase::before, Phase::after}) add_at(exchange, action, phase);
    for (const Action action : {Action::restart, Action::outage, Action::failing_restart})
      add_at(exchange, action, Phase::before);
    add_at(exchange, Action::slow, Phase::after);
    for (const DependencyError* error : dependency_errors) {
      add_error_at(exchange, *error);
      if (error->can_last) add_error_at(exchange, *error, Action::refuse);
    }
  }

  // After a kill, a lookup may restore state, which the first start does not have yet.
  void add_lookup_trials() {
    const std::size_t count =
        std::min<std::size_t>(profile_.lookups.size(), options_.is_quick ? 3 : 16);
    for (const RecurringExchange& it : std::span(profile_.lookups).first(count)) {
      const Point point = point_at(it, Phase::before);
      Faults faults{{Action::outage, point}};
      if (it.protocol == Protocol::http)
        faults.push_back({Action::refuse, point, protocol::ErrorCode::none, &server_error});
      for (const Fault& fault : faults) {
        add({fault});
        add({{Action::kill}, fault});
      }
      if (&it == &profile_.lookups.front()) add({{Action::burst}, {Action::kill}, faults.front()});
      if (!options_.is_quick)
        for (const Action action : {Action::kill, Action::disconnect})
          add_at(it, action, Phase::after);
    }
  }

  // Nobody opens a transaction in a topic that its owner writes without them.
  void add_restore_trials() {
    for (const std::string& topic : profile_.own_topics()) {
      if (options_.is_input(topic)) continue;
      if (!profile_.plainly_written_topics.contains(topic))
        add_named("open-state:before:Produce/" + topic);
      if (profile_.may_commit(topic)) continue;
      add_named("kill+timeout:after:Fetch/" + topic);
      if (options_.is_quick) continue;
      for (const char* fault : {"kill+kill", "kill+disconnect", "kill+freeze"})
        add_named(fault + (":after:Fetch/" + topic));
    }
  }

  void add_at(const RecurringExchange& exchange, Action action, Phase phase) {
    add({{action, point_at(exchange, phase)}});
  }

  void add_error_at(const RecurringExchange& exchange, const DependencyError& error,
                    Action action = Action::error) {
    if (exchange.protocol != error.protocol || !error.fits(exchange.name)) return;
    add({{action, point_at(exchange, error.phase), protocol::ErrorCode::none, &error}});
  }

  // A retry or dead-letter topic is written only while a dependency fails.
  void add_blockade() {
    const bool has_retry_topic =
        std::ranges::any_of(profile_.read_topics, [&](const std::string& it) {
          return !options_.is_input(it) && !profile_.written_topics.contains(it);
        });
    if (!profile_.exchanges.empty() && (has_retry_topic || !options_.dead_letters.empty()))
      add_at(profile_.exchanges.front(), Action::block_output, Phase::before);
  }

  // Any member of a group may keep records at a rebalance. The other trials are for a program that
  // commits offsets apart from its work.
  void add_service_trials() {
    const bool commits_apart = !profile_.sends(ApiKey::end_txn) ||
                               profile_.sends(ApiKey::offset_commit) ||
                               profile_.is_share_consumer();
    if (commits_apart) add_named("busy+restart");
    add_named("busy+join");
    if (!commits_apart) return;
    if (options_.is_ordered) add_named("error=NOT_ENOUGH_REPLICAS:before:Produce");
    for (const Faults& it : file_trials(options_, profile_)) add(it);
  }

  // Other programs get these faults at their writes.
  void add_sink_trials() {
    if (profile_.sends(ApiKey::produce)) return;
    for (const char* name : {"slow:after:Fetch", "restart-broker:before:OffsetCommit",
                             "refuse=GROUP_AUTHORIZATION_FAILED:before:OffsetCommit"})
      add_named(name);
  }

  // Without AddOffsetsToTxn, TxnOffsetCommit may be the request that opens the transaction. Then
  // only its retry can find the transaction expired.
  void add_expired_retry() {
    if (!profile_.sends(ApiKey::add_offsets_to_txn))
      add_named("disconnect:after:TxnOffsetCommit+expire-transaction:before:TxnOffsetCommit");
  }

  void add_repeated_kills() {
    if (options_.judges_outside_state()) add_named("burst+kill-often");
  }

  void add_quick_trials() {
    for (const char* name : {
             "aborted-input",
             "open-input-abort",
             "add-partition",
             "restart",
             "restart:after:Fetch",
             "kill:before:Produce",
             "kill:after:Produce",
             "kill:after:Fetch",
             "kill:before:EndTxn",
             "kill:after:EndTxn",
             "kill:before:OffsetCommit",
             "kill:after:OffsetCommit",
             "error=TOPIC_AUTHORIZATION_FAILED:before:Produce",
             "error=GROUP_AUTHORIZATION_FAILED:before:TxnOffsetCommit",
             "error=UNKNOWN_SERVER_ERROR:before:Produce",
             "cold+error=GROUP_AUTHORIZATION_FAILED:before:TxnOffsetCommit",
             "disconnect:after:Produce",
             "expire-session:after:Produce",
             "expire-transaction:before:EndTxn",
             "move-coordinator:before:EndTxn",
             "move-leader:before:Produce",
             "stop-broker:before:EndTxn",
             "join:after:AddPartitionsToTxn",
             "join:after:Produce",
             "freeze",
             "freeze:before:Produce",
             "freeze:before:TxnOffsetCommit",
             "freeze:before:EndTxn",
             "cold+freeze:after:Fetch",
             "timeout:after:EndTxn",
             "burst+slow:after:Produce",
             "burst+restart:after:Produce",
             "burst+kill:after:EndTxn",
         })
      add_named(name);
    if (!profile_.has_traced_writes || !options_.only.empty())
      add_named("burst+kill:after:OffsetCommit");
    if (profile_.sends(ApiKey::offset_commit) && !profile_.sends(ApiKey::end_txn))
      add_named("burst+kill-at-commit");
  }

  void add_at(const Point& point) {
    using enum Action;
    const ApiKey api = point.api;
    if (is_data_request(api)) {
      for (const Action action :
           {restart, kill, disconnect, expire_session, join, leave, freeze, timeout})
        if (point.phase == Phase::after || !commutes(action, api)) add({{action, point}});
      if (is_in_transaction(point)) add({{expire_transaction, point}});
      if (!is_fetch(api)) add({{move_coordinator, point}});
      if (is_fetch(api) || api == ApiKey::share_acknowledge || api == ApiKey::produce ||
          api == ApiKey::end_txn)
        add({{move_leader, point}});
    } else if (is_heartbeat(api)) {
      for (const Action action : {kill, disconnect, expire_session, timeout})
        add({{action, point}});
    } else if (api == ApiKey::init_producer_id || api == ApiKey::join_group ||
               api == ApiKey::sync_group || api == ApiKey::offset_fetch) {
      add({{disconnect, point}});
      if (point.phase == Phase::before) {
        for (const Action action : {kill, move_coordinator}) add({{action, point}});
      } else {
        // A second start has offsets and state to recover.
        for (const Action action : {kill, freeze}) add({{restart}, {action, point}});
        if (api == ApiKey::offset_fetch) add({{restart}, {timeout, point}});
      }
    } else if (api == ApiKey::leave_group) {
      add({{restart}, {kill, point}});
    } else {
      add({{point.phase == Phase::before ? disconnect : kill, point}});
    }
  }

  void add_error(const InjectableError& it) {
    if (!profile_.sends(it.api) || profile_.api_versions.at(it.api) < it.api_version_min) return;
    if (it.error == protocol::ErrorCode::transaction_abortable && !profile_.sends(ApiKey::end_txn))
      return;
    const bool is_about_sequence = it.error == protocol::ErrorCode::out_of_order_sequence_number ||
                                   it.error == protocol::ErrorCode::unknown_producer_id;
    if (is_about_sequence && !profile_.sends(ApiKey::init_producer_id)) return;
    const Fault fault{Action::error, Point{it.phase, it.api}, it.error};
    add(strikes_at_startup(fault) ? Faults{{Action::restart}, fault} : Faults{fault});
  }

  // A name can contain a topic that the program made up, and then need not parse.
  void add_named(const std::string& name) {
    Result<Faults> faults = parse_faults(name);
    if (!faults) return;
    add(*faults);
    // A share consumer gets the same trial at its own requests.
    for (Fault& it : *faults) {
      if (!it.point || has_trait(it.action, Trait::has_error_code)) continue;
      if (it.point->api == ApiKey::fetch) it.point->api = ApiKey::share_fetch;
      if (it.point->api == ApiKey::offset_commit) it.point->api = ApiKey::share_acknowledge;
    }
    add(*faults);
  }

  // A second instance would take the record away before it gets to the write behind a failure.
  void add(Faults faults) {
    const auto fits = [&](const Fault& it) {
      return revealing_.empty() ? applies(it, options_, profile_)
                                : leads_to(revealing_[0], it, profile_) &&
                                      !has_trait(it.action, Trait::needs_second_instance);
    };
    // Such a program fails every cold trial before its next fault.
    if (!std::ranges::all_of(faults, fits) ||
        (options_.gives_offsets && faults.size() > 1 && has_action(faults, Action::cold)))
      return;
    faults.insert(faults.begin(), revealing_.begin(), revealing_.end());
    if (names_.insert(name_of(faults)).second) trials_.push_back(std::move(faults));
  }

  const Options& options_;
  const Profile& profile_;
  Faults revealing_;
  std::vector<Faults> trials_;
  std::set<std::string> names_;
};

}  // namespace

std::vector<Faults> plan_trials(const Options& options, const Profile& profile) {
  std::vector<Faults> trials = Planner(options, profile).plan();
  keep_selected(options, trials);
  add_trials_by_name(options, profile, trials);
  return trials;
}

std::vector<Faults> plan_sequels(const Options& options, const Profile& profile,
                                 const Faults& revealing, const std::string& topic) {
  return Planner(options, profile, revealing).sequels(topic);
}

std::vector<Faults> plan_sequels(const Options& options, const Profile& profile,
                                 const Faults& revealing, const RecurringExchange& exchange) {
  return Planner(options, profile, revealing).sequels(std::vector{exchange});
}

std::map<std::string, std::vector<Faults>> unselected_trials(const Options& options,
                                                             const Profile& profile) {
  std::map<std::string, std::vector<Faults>> unselected;
  std::set<std::string> seen;
  for (const Faults& it : plan_trials(options, profile)) seen.insert(name_of(it));
  Options wider = options;
  const auto drop = [&](const char* option, auto& value) {
    value = {};
    for (const Faults& it : plan_trials(wider, profile))
      if (seen.insert(name_of(it)).second) unselected[option].push_back(it);
  };
  drop("--skip", wider.skip);
  drop("--only", wider.only);
  drop("--quick", wider.is_quick);
  drop("--single-instance", wider.is_single_instance);
  drop("--plain-input", wider.has_plain_input);
  return unselected;
}

bool is_kafka_hole(const Faults& faults, const Options& options, const Profile& profile) {
  constexpr int first_version_with_epoch_bump = 5;  // KIP-890
  return has_action(faults, Action::late_duplicate) && profile.sends(ApiKey::end_txn) &&
         (profile.api_versions.at(ApiKey::end_txn) < first_version_with_epoch_bump ||
          !options.cluster.era.bumps_epoch_at_end());
}

}  // namespace fencepost::check
