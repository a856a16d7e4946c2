// One broker: it takes frames apart, hands requests to their handlers in order, and carries out
// what the replicas and coordinators want done. A plain value without I/O; other brokers are
// reached by requests that go out over the simulated network.
//   connections, the order of requests, answers       broker.cc
//   from frame to handler                             handlers/dispatch.cc
//   one request                                       handlers/<api>.cc
//   what the coordinators ask for, settled in a loop  broker_settle.cc
//   requests to other brokers and their answers       broker_requests.cc
//   questions to transaction coordinators             broker_verification.cc
//   calls to share coordinators                       broker_share_calls.cc
//   fetches of a follower, truncation                 broker_replication.cc
//   refusals and ignored settings, for the server     broker_notices.cc
//   crash, loading of coordinators, cut points        broker_lifecycle.cc
//   replicas, high watermark, waits for replication   replicas.cc
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "minibroker/broker/broker_connection.h"
#include "minibroker/broker/broker_progress.h"
#include "minibroker/broker/follower_session.h"
#include "minibroker/broker/log_maintenance.h"
#include "minibroker/broker/operations.h"
#include "minibroker/broker/replicas.h"
#include "minibroker/broker/shares.h"
#include "minibroker/broker/turn.h"
#include "minibroker/broker/verification_queue.h"
#include "minibroker/broker/waiting_fetches.h"
#include "minibroker/group/coordinator.h"
#include "minibroker/quota/throttle.h"
#include "minibroker/transaction/coordinator.h"

namespace fencepost::minibroker {

class Broker {
 public:
  Broker(int id, const ClusterSettings& settings);

  // ---- driven by the cluster

  void connect(std::int64_t connection, security::Origin origin);
  struct Login {
    std::shared_ptr<const security::Identity> identity;
    std::optional<security::SaslSession> sasl;
  };
  // Returns the login for the requests that are still in the network; null if the broker has closed
  // the connection itself.
  std::shared_ptr<const Login> disconnect(std::int64_t connection);
  void receive(Turn& turn, std::int64_t connection, SharedBytes frame, const Login* last_login);
  // The answer to a BrokerRequest; nothing when it was lost with its connection. `sender` has no
  // effect on the result: replicated batches only share its memory.
  void receive_answer(Turn& turn, std::uint64_t token, const std::optional<SharedBytes>& frame,
                      const Replicas* sender = nullptr);
  // Follows what the controller has changed.
  void apply_metadata(Turn& turn);
  // Another broker has gone: what was asked of it gets no answer.
  void lose_peer(Turn& turn, int broker_id);
  std::optional<Instant> next_deadline() const;
  void advance(Turn& turn);
  Instant* request_deadline(std::int32_t correlation_id);  // null once the request is given up

  // ---- crashes (broker_lifecycle.cc)

  // What a crash leaves: the logs, without their unsynced ends when `unsynced` says so.
  void crash(sim::Unsynced unsynced);
  // The process starts; it leads nothing until it is told to.
  void start(Instant now);
  // A step of this broker is at that moment ("before", "prepare_commit"). When a crash waits there,
  // the state of now is what the crash leaves; the rest of the step comes to nothing.
  void reach(Turn& turn, std::string_view moment, std::string_view step, std::string_view subject);
  bool is_cut() const { return cut_.has_value(); }
  // Goes back to the moment of the cut.
  void roll_back_to_cut();
  // Everything in the logs is on disk.
  void sync() { replicas_.sync(); }

  std::vector<BrokerAnswer> take_answers() { return std::exchange(answers_, {}); }
  std::vector<Notice> take_notices() { return std::exchange(notices_, {}); }
  void set_time_of_day_offset(Duration offset, const MetadataImage& image, Instant now);
  // The time for timestamps in the logs.
  Instant time_of_day(Instant now) const { return now + settings_.time_of_day_offset; }
  std::vector<BrokerRequest> take_requests() { return std::exchange(requests_, {}); }

  // ---- for the handlers

  int id() const { return id_; }
  const ClusterSettings& settings() const { return settings_; }
  const Era& era() const { return settings_.era; }
  Replicas& replicas() { return replicas_; }
  transaction::TransactionCoordinator& transactions() { return transactions_; }
  // Whoever takes it so may move its next deadline.
  GroupCoordinator& groups() {
    group_deadline_.reset();
    return groups_;
  }
  FetchSessions& fetch_sessions() { return fetch_sessions_; }
  void on_start_moved(const TopicPartition& partition, const PartitionLog& log, Instant now);
  quota::Throttle& throttle() { return throttle_; }
  Shares& shares() { return shares_; }
  const Shares& shares() const { return shares_; }
  const ShareSettings& share_settings_of(const std::string& group_id) const {
    return groups_.settings().share_of(group_id);
  }
  TopicPartition share_state_partition(const ShareKey& key) const;

  bool is_connected(std::int64_t connection) const;
  // Bytes of the connection's requests that wait for an earlier one.
  std::size_t waiting_bytes(std::int64_t connection) const;
  // Null where nobody authenticates by SASL; valid until the connection is closed.
  security::SaslSession* sasl_session(std::int64_t connection);
  // From now on the connection's requests are this user's.
  void authenticate(std::int64_t connection, std::string principal);
  bool has_to_authenticate(std::int64_t connection) const;
  std::string next_nonce();
  // Bytes that are no answer to a request: a SASL token as old clients want it.
  void send_raw(const RequestContext& request, const SharedBytes& bytes);

  template <class Response>
  void reply(const RequestContext& request, const Response& response) {
    send(make_reply(request, response));
  }
  void send(Reply reply);
  // A request that gets no answer (acks=0) is over.
  void finish_silently(const RequestContext& request);
  // The request is never answered, and nothing that its connection sends after it is handled.
  void leave_unanswered(const RequestContext& request);
  // `reason` becomes a notice; it is empty if the last response has given one.
  void close(const RequestContext& request, std::string_view reason = "the request is invalid");
  // The cause of this notice is the request's API and `what`.
  void notify(const RequestContext& request, std::string_view what, std::string_view detail = {});
  void notify(Notice notice);

  std::map<OperationId, ProduceOperation>& produces() { return produces_; }
  WaitingFetches& fetches() { return fetches_; }
  std::map<OperationId, MarkerOperation>& markers() { return markers_; }
  std::map<OperationId, DeletionOperation>& deletions() { return deletions_; }
  std::map<OperationId, OffsetCommitOperation>& offset_commits() { return offset_commits_; }
  OperationId next_operation() { return ++last_operation_; }
  // Calls resume() of the operation's handler at that time.
  void resume_at(Instant when, OperationId operation) { resumes_.emplace(when, operation); }

  // Asks the transaction coordinator. The operation's handler may get the answer during this call.
  void verify(Turn& turn, Verification question);

  const Replicas& replicas() const { return replicas_; }
  const transaction::TransactionCoordinator& transactions() const { return transactions_; }
  const GroupCoordinator& groups() const { return groups_; }
  void add_to(Digest& digest) const;

 private:
  using Connection = BrokerConnection;

  // broker.cc
  void follow_settings(const MetadataImage& image);
  void notify_ignored_settings(const MetadataImage& image, const std::vector<std::string>& touched);
  void follow_topics(const MetadataImage& image, const std::vector<std::string>& touched,
                     Instant now);
  void handle_ready(Turn& turn);
  void finish(std::int64_t connection);

  // broker_settle.cc
  void settle(Turn& turn);
  bool settle_coordinators(Turn& turn);
  bool settle_waits(Turn& turn);
  void carry_out(Turn& turn, LogWrite write, bool is_transaction_log);
  void wake_sessions(const TopicPartition& partition);  // after a change of its log
  void wake_fetches(Turn& turn);
  void answer_due_fetches(Turn& turn);
  void maintain_logs(Turn& turn);
  void resume(Turn& turn, OperationId operation);
  void follow_roles(Turn& turn, const std::vector<RoleChange>& changes);

  // broker_requests.cc
  template <class Request>
  std::uint64_t request_from(Instant now, int to_broker, Purpose purpose, const Request& request,
                             int version, SentRequest sent) {
    const std::uint64_t token = ++last_token_;
    Frame frame = protocol::encode_request(request, version, static_cast<std::int32_t>(token),
                                           client_id_of(purpose, id_));
    sent_.emplace(token,
                  UnansweredRequest{std::move(sent), to_broker, now + settings_.request_timeout});
    requests_.push_back({token, to_broker, purpose, std::move(frame)});
    return token;
  }
  void send_markers(Turn& turn, std::vector<transaction::MarkerRequest> markers);
  void take_marker_answer(Turn& turn, const MarkersSent& sent, const SharedBytes* answer);

  // broker_verification.cc
  void send_verifications(Instant now, int coordinator_id);
  void take_verifications(Turn& turn, const VerificationsSent& sent, const SharedBytes* answer);
  void end_verification(Turn& turn, OperationId operation, const VerificationAnswer& answer);

  // broker_share_calls.cc
  bool settle_shares(Turn& turn);
  void send_share_call(Turn& turn, const ShareCallSent& sent);
  void take_share_answer(Turn& turn, const ShareCallSent& sent, const SharedBytes* answer);

  // broker_replication.cc
  void start_replica_fetches(Instant now);
  // Adds new topics to the sessions with the leaders, and takes deleted ones out. Returns false if
  // the sessions have to start again instead.
  bool adjust_replica_fetches(const MetadataImage& before, const std::vector<std::string>& touched,
                              Instant now);
  void fetch_from(Instant now, int leader_id);
  void take_replica_fetch(Instant now, int leader_id, const SharedBytes* answer,
                          const Replicas* led);
  void retry_replica_fetches(Instant now);
  void give_up(Turn& turn, const std::vector<std::uint64_t>& tokens);

  // broker_lifecycle.cc
  void begin_load(const RoleChange& change, Instant now);
  void load(const TopicPartition& partition, std::int32_t leader_epoch, Instant now);
  void load_due(Instant now);

  int id_;
  ClusterSettings settings_;
  Random nonces_;
  Replicas replicas_;
  transaction::TransactionCoordinator transactions_;
  GroupCoordinator groups_;
  // Groups are many, and steps that touch none more still: kept until one may have changed.
  mutable std::optional<std::optional<Instant>> group_deadline_;
  FetchSessions fetch_sessions_;
  Shares shares_;
  LogMaintenance maintenance_;
  quota::Throttle throttle_;
  std::shared_ptr<const MetadataImage> metadata_;  // that it follows; null after a start
  std::int64_t settings_version_ = 0;

  std::map<std::int64_t, Connection> connections_;
  std::deque<std::int64_t> ready_;  // connections with a request to handle

  OperationId last_operation_ = 0;
  std::map<OperationId, ProduceOperation> produces_;
  WaitingFetches fetches_;
  std::map<OperationId, MarkerOperation> markers_;
  std::map<OperationId, DeletionOperation> deletions_;
  std::map<OperationId, OffsetCommitOperation> offset_commits_;
  std::multimap<Instant, OperationId> resumes_;

  std::uint64_t last_token_ = 0;
  std::map<std::uint64_t, UnansweredRequest> sent_;
  std::map<int, VerificationQueue> verifications_;    // by coordinator
  std::map<int, std::uint64_t> replica_fetches_;      // the one under way, by leader
  std::map<int, FollowerSession> follower_sessions_;  // by leader
  std::map<TopicPartition, Instant> fetch_backoffs_;  // not fetched again before

  std::map<TopicPartition, CoordinatorLoad> loads_;
  std::vector<BrokerAnswer> answers_;
  std::vector<Notice> notices_;
  std::vector<BrokerRequest> requests_;

  int life_ = 0;  // how often it has started
  std::optional<CutState> cut_;
};

}  // namespace fencepost::minibroker
