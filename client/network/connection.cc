// A writer and a reader coroutine share the state of a connection. A request waits in `outgoing`
// until the writer takes it and in `in_flight` until the reader has its answer; whatever ends the
// connection tells each of them which of the two it was.
#include "client/network/connection.h"

#include <algorithm>
#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/this_coro.hpp>
#include <deque>
#include <vector>

#include "client/network/address.h"
#include "client/network/event.h"
#include "client/network/login.h"
#include "client/network/protocol_advice.h"
#include "protocol/base/check.h"
#include "protocol/messages/headers.h"

namespace fencepost::client {

namespace {

using protocol::ApiKey;

// That of Kafka 2.0. Before, a broker itself waited before it answered (KIP-219).
constexpr int produce_first_with_waiting_clients = 6;
// Behind more requests than this, the wait for its turn does not count against a request's timeout.
constexpr std::size_t shallow_pipeline_max = 5;

std::string request_name(ApiKey key, int version) {
  return std::string(protocol::to_string(key)) + " v" + std::to_string(version);
}

// What a broker answers before it knows who asks.
bool needs_no_user(ApiKey key) {
  return key == ApiKey::api_versions || key == ApiKey::sasl_handshake ||
         key == ApiKey::sasl_authenticate;
}

// Any other request goes to a broker that the cluster has named.
bool may_be_first_contact(ApiKey key) {
  return needs_no_user(key) || key == ApiKey::metadata || key == ApiKey::find_coordinator;
}

// A request that waits for its turn or its answer.
struct Exchange {
  Exchange(asio::any_io_executor executor, std::int32_t id, ApiKey api_key, int api_version)
      : correlation_id(id), key(api_key), version(api_version), done(std::move(executor)) {}

  std::int32_t correlation_id;
  ApiKey key;
  int version;
  Frame frame;
  bool is_answered = true;  // the broker answers it
  Instant begun{};          // from when on it may be answered
  const bool* is_cut_off = nullptr;
  std::optional<Result<SharedBytes>> outcome;
  Event done;

  void finish(Result<SharedBytes> result) {
    if (outcome.has_value()) return;
    outcome = std::move(result);
    done.set();
  }
};

}  // namespace

struct Connection::State {
  State(asio::any_io_executor running_on, Clock& used_clock, std::unique_ptr<Channel> opened,
        std::string to, ConnectionOptions chosen)
      : executor(running_on),
        clock(used_clock),
        channel(std::move(opened)),
        address(std::move(to)),
        options(std::move(chosen)),
        work(running_on),
        used_at(used_clock.now()) {}

  asio::any_io_executor executor;
  Clock& clock;
  std::unique_ptr<Channel> channel;
  std::string address;
  ConnectionOptions options;
  Event work;  // something to write, or the end
  std::deque<std::shared_ptr<Exchange>> outgoing;
  std::deque<std::shared_ptr<Exchange>> in_flight;
  std::int32_t next_correlation_id = 0;
  bool is_open = true;
  bool is_observed = false;        // the observer knows that it is open
  bool is_late = false;            // closed because an answer was
  bool is_untrusted = false;       // closed because TLS failed
  bool has_answered = false;       // something besides ApiVersions and authentication
  std::optional<Instant> expires;  // the authentication
  Instant throttled_until{};       // nothing is sent before
  Instant used_at;                 // the last request or response
  Instant queue_moved_at{};        // the last response with a deep pipeline behind it
  std::function<void(Duration)> on_throttle;

  Result<void> enqueue(std::shared_ptr<Exchange> exchange, Frame body);
  Result<void> take_answer(SharedBytes frame);
  void end(const std::string& reason, bool is_wanted = false);
  void note_established() {
    is_observed = is_open && options.observer != nullptr;
    if (is_observed) options.observer->on_open(address);
  }
  Error unsent(ApiKey key, int version, const std::string& why) const {
    return {ErrorKind::closed,
            request_name(key, version) + " was not sent to " + address + ": " + why};
  }
};

// Puts the header in front of the body and the request in the queue of the writer.
Result<void> Connection::State::enqueue(std::shared_ptr<Exchange> exchange, Frame body) {
  const protocol::Api* api = protocol::find_api(exchange->key);
  CHECK(api != nullptr);
  protocol::RequestHeader header;
  header.request_api_key = static_cast<std::int16_t>(exchange->key);
  header.request_api_version = static_cast<std::int16_t>(exchange->version);
  header.correlation_id = exchange->correlation_id;
  header.client_id = options.client_id;
  const int header_version = protocol::request_header_version(*api, exchange->version);
  Result<Frame> head = protocol::Codec<protocol::RequestHeader>::encode(header, header_version);
  if (!head) return head.error();
  exchange->frame = std::move(head).value();
  exchange->frame.append(body);
  exchange->begun = std::max(clock.now(), throttled_until);
  used_at = exchange->begun;
  outgoing.push_back(std::move(exchange));
  work.set();
  return {};
}

// Gives the frame to the oldest request in flight: a broker answers in order.
Result<void> Connection::State::take_answer(SharedBytes frame) {
  if (in_flight.empty())
    return Error{ErrorKind::malformed,
                 "the broker sent a response although no request was pending"};
  Exchange& oldest = *in_flight.front();
  const std::string expected = request_name(oldest.key, oldest.version);
  const protocol::Api* api = protocol::find_api(oldest.key);
  const int header_version = protocol::response_header_version(*api, oldest.version);
  protocol::Reader reader(frame);
  protocol::ResponseHeader header;
  if (!protocol::Codec<protocol::ResponseHeader>::decode(reader, header_version, header))
    return Error{ErrorKind::malformed, "the header of the response to " + expected +
                                           " cannot be read: " + to_string(reader.error())};
  if (header.correlation_id != oldest.correlation_id)
    return Error{ErrorKind::malformed, "the response has correlation id " +
                                           std::to_string(header.correlation_id) + " instead of " +
                                           std::to_string(oldest.correlation_id) + " (" + expected +
                                           ")"};
  has_answered = has_answered || !needs_no_user(oldest.key);
  oldest.finish(frame.slice(reader.offset(), reader.remaining()));
  in_flight.pop_front();
  used_at = clock.now();
  if (in_flight.size() + outgoing.size() > shallow_pipeline_max) queue_moved_at = used_at;
  return {};
}

// Ends the connection once; later reasons are consequences.
void Connection::State::end(const std::string& reason, bool is_wanted) {
  if (!is_open) return;
  is_open = false;
  channel->close();
  if (is_observed) options.observer->on_close(address, reason, !is_wanted && !in_flight.empty());
  for (const auto& exchange : std::exchange(in_flight, {}))
    exchange->finish(
        Error{ErrorKind::unknown_outcome, request_name(exchange->key, exchange->version) + " to " +
                                              address + " got no response: " + reason});
  for (const auto& exchange : std::exchange(outgoing, {}))
    exchange->finish(unsent(exchange->key, exchange->version, reason));
  work.set();
}

namespace {

// Waits for a request, and closes a connection that stays idle for too long.
template <class State>
asio::awaitable<void> wait_while_idle(std::shared_ptr<State> state) {
  const Instant now = state->clock.now();
  const Instant idle_since = state->in_flight.empty() ? state->used_at : now;
  const Instant deadline = idle_since + *state->options.idle_max;
  if (now >= deadline)
    state->end("it was idle for connections.max.idle.ms");
  else
    co_await wait_until(state->work, state->clock, deadline);
}

// Waits until there is something that may be sent. False when the connection has ended.
template <class State>
asio::awaitable<bool> wait_for_request(std::shared_ptr<State> state) {
  while (state->is_open) {
    const bool is_throttled = state->clock.now() < state->throttled_until;
    if (!state->outgoing.empty() && !is_throttled) co_return true;
    state->work.reset();
    if (state->outgoing.empty() && state->options.idle_max.has_value())
      co_await wait_while_idle(state);
    else if (state->outgoing.empty())
      co_await state->work.wait();
    else
      co_await wait_until(state->work, state->clock, state->throttled_until);
  }
  co_return false;
}

// Sends what is queued, one frame after another, until the connection ends.
template <class State>
asio::awaitable<void> write_requests(std::shared_ptr<State> state) {
  while (co_await wait_for_request(state)) {
    std::shared_ptr<Exchange> next = state->outgoing.front();
    state->outgoing.pop_front();
    if (next->is_cut_off != nullptr && *next->is_cut_off) {
      next->finish(Error{ErrorKind::io,
                         state->unsent(next->key, next->version, "its sender was cut off").text});
      continue;
    }
    // From here on it may reach the broker, even when send() fails.
    if (next->is_answered) state->in_flight.push_back(next);
    Frame frame = std::move(next->frame);
    Result<void> sent = co_await state->channel->send(std::move(frame));
    const bool is_too_large = !sent && sent.error().kind == ErrorKind::not_encodable;
    if (is_too_large) {
      std::erase(state->in_flight, next);
      next->finish(sent.error());
      continue;
    }
    if (!next->is_answered && sent.ok()) next->finish(SharedBytes());
    if (!sent) {
      next->finish(Error{ErrorKind::unknown_outcome, sent.error().text});
      state->end(sent.error().text);
    }
  }
}

template <class State>
asio::awaitable<void> read_answers(std::shared_ptr<State> state) {
  while (state->is_open) {
    Result<SharedBytes> frame = co_await state->channel->receive();
    if (!frame) {
      state->is_untrusted = frame.error().kind == ErrorKind::untrusted;
      const bool is_stranger = !state->has_answered && !state->options.has_reached_cluster &&
                               !state->in_flight.empty() &&
                               may_be_first_contact(state->in_flight.front()->key);
      state->end(frame.error().text + std::string(is_stranger ? protocol_advice : ""));
      break;
    }
    Result<void> taken = state->take_answer(std::move(frame).value());
    if (!taken) state->end(taken.error().text);
  }
}

void count_exchange(BrokerStatistics& broker, const Exchange& ended, std::size_t sent_bytes,
                    Duration time) {
  ++broker.requests;
  broker.sent_bytes += sent_bytes;
  if (!ended.outcome->ok()) return (void)++broker.failed_requests;
  broker.received_bytes += ended.outcome->value().size();
  if (!ended.is_answered || ended.key == ApiKey::fetch || ended.key == ApiKey::join_group ||
      ended.key == ApiKey::sync_group)
    return;
  ++broker.round_trips;
  broker.round_trip_sum += time;
  broker.round_trip_max = std::max(broker.round_trip_max, time);
}

// A request without a response ends when it is written, and has the same timeout for that.
template <class State>
Task<SharedBytes> run_exchange(std::shared_ptr<State> state, ApiKey key, int version, Frame body,
                               CallOptions options, bool is_answered) {
  const Instant begin = state->clock.now();
  if (begin > options.deadline) co_return state->unsent(key, version, "its time is over");
  if (!state->is_open) co_return state->unsent(key, version, "the connection is closed");
  auto waiting =
      std::make_shared<Exchange>(state->executor, state->next_correlation_id++, key, version);
  waiting->is_answered = is_answered;
  waiting->is_cut_off = options.is_cut_off;
  const Duration timeout = options.timeout.value_or(state->options.request_timeout);
  const std::size_t bytes = body.size();
  Observer* const observer = state->options.observer.get();
  const Observer::Call call{state->address, key, version, waiting->correlation_id};
  if (observer != nullptr) observer->on_request(call, body);
  Result<void> queued = state->enqueue(waiting, std::move(body));
  if (!queued) co_return queued.error();
  while (!waiting->done.is_set()) {
    const Instant deadline = std::max(waiting->begun, state->queue_moved_at) + timeout;
    if (state->clock.now() >= deadline) break;
    co_await wait_until(waiting->done, state->clock, deadline);
  }
  if (!waiting->done.is_set()) {
    state->is_late = true;
    state->end("the request timed out after " + std::to_string(to_milliseconds(timeout)) + " ms");
    co_await waiting->done.wait();
  }
  CHECK(waiting->outcome.has_value());
  if (observer != nullptr && is_answered)
    observer->on_response(call, *waiting->outcome, state->clock.now() - begin);
  if (Statistics* statistics = state->options.statistics.get())
    count_exchange(statistics->brokers[state->address], *waiting, bytes,
                   state->clock.now() - begin);
  co_return std::move(*waiting->outcome);
}

// What connect() under a deadline leaves behind.
struct Connecting {
  explicit Connecting(asio::any_io_executor executor) : done(std::move(executor)) {}
  Event done;
  std::optional<Result<std::unique_ptr<Channel>>> channel;
};

asio::awaitable<void> connect_into(std::shared_ptr<Connecting> connecting, Transport& transport,
                                   Address server, std::string ip_address) {
  Task<std::unique_ptr<Channel>> attempt =
      ip_address.empty() ? transport.connect(server.host, server.port)
                         : transport.connect_at(server.host, server.port, ip_address);
  Result<std::unique_ptr<Channel>> channel = co_await std::move(attempt);
  connecting->channel = std::move(channel);
  connecting->done.set();
}

}  // namespace

Connection::Connection(std::shared_ptr<State> state) : state_(std::move(state)) {}

Connection::~Connection() {
  close();
}

Task<std::shared_ptr<Connection>> Connection::open(Transport& transport, Clock& clock,
                                                   std::string host, int port,
                                                   ConnectionOptions options) {
  return open_interruptibly(transport, clock, std::move(host), port, std::move(options),
                            std::make_shared<std::function<void()>>());
}

Task<std::shared_ptr<Connection>> Connection::open_interruptibly(Transport& transport, Clock& clock,
                                                                 std::string host, int port,
                                                                 ConnectionOptions options,
                                                                 Interruption interruption) {
  return open_at(transport, clock, Address{std::move(host), port}, "", std::move(options),
                 std::move(interruption));
}

Task<std::shared_ptr<Connection>> Connection::open_at(Transport& transport, Clock& clock,
                                                      Address server, std::string ip_address,
                                                      ConnectionOptions options,
                                                      Interruption interruption) {
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  const std::string address = to_string(server);
  auto connecting = std::make_shared<Connecting>(executor);
  asio::co_spawn(executor, connect_into(connecting, transport, server, ip_address), asio::detached);
  *interruption = [connecting] { connecting->done.set(); };
  const Instant deadline = clock.now() + options.request_timeout;
  const bool is_done = co_await wait_until(connecting->done, clock, deadline);
  if (!is_done)
    co_return Error{ErrorKind::cannot_connect,
                    "cannot connect to " + address + ": timed out after " +
                        std::to_string(to_milliseconds(options.request_timeout)) +
                        " ms; check the address, and any firewall on the way"};
  if (!connecting->channel.has_value())
    co_return Error{ErrorKind::closed, "the attempt to connect to " + address + " was interrupted"};
  if (!connecting->channel->ok()) co_return connecting->channel->error();
  if (options.enables_keepalive) connecting->channel->value()->enable_keepalive();
  auto state = std::make_shared<State>(executor, clock, std::move(*connecting->channel).value(),
                                       address, std::move(options));
  asio::co_spawn(executor, write_requests(state), asio::detached);
  asio::co_spawn(executor, read_answers(state), asio::detached);
  std::shared_ptr<Connection> connection(new Connection(state));
  *interruption = [state] { state->end("closed by the client", true); };
  Result<void> agreed = co_await connection->negotiate();
  if (!agreed) {
    const bool is_silent = agreed.error().kind == ErrorKind::unknown_outcome && state->is_late;
    co_return Error{state->is_untrusted ? ErrorKind::untrusted : ErrorKind::cannot_connect,
                    "cannot agree on versions with " + address + ": " + agreed.error().text +
                        (is_silent ? "; check that it is a broker, and security.protocol" : "")};
  }
  if (state->options.sasl.has_value()) {
    SaslOptions sasl = *state->options.sasl;
    Result<Duration> lifetime = co_await log_in(*connection, transport, clock, std::move(sasl),
                                                state->options.request_timeout);
    if (!lifetime) co_return lifetime.error();
    // A little early, so that nothing is under way when the broker closes.
    if (lifetime.value() > Duration::zero())
      state->expires = clock.now() + lifetime.value() * 9 / 10;
  }
  state->note_established();
  co_return connection;
}

std::shared_ptr<Connection> Connection::copy_to(Transport& transport, Clock& clock,
                                                asio::any_io_executor executor) const {
  CHECK(state_->is_open && is_idle());
  std::unique_ptr<Channel> channel = transport.copy_of(*state_->channel, executor);
  if (channel == nullptr) return nullptr;
  auto state = std::make_shared<State>(executor, clock, std::move(channel), state_->address,
                                       state_->options);
  state->next_correlation_id = state_->next_correlation_id;
  state->expires = state_->expires;
  state->throttled_until = state_->throttled_until;
  asio::co_spawn(executor, write_requests(state), asio::detached);
  asio::co_spawn(executor, read_answers(state), asio::detached);
  std::shared_ptr<Connection> copy(new Connection(state));
  copy->offer_ = offer_;
  return copy;
}

Task<SharedBytes> Connection::exchange(ApiKey key, int version, Frame body, CallOptions options) {
  return run_exchange(state_, key, version, std::move(body), options, true);
}

Task<void> Connection::send_only(ApiKey key, int version, Frame body) {
  const Result<SharedBytes> sent =
      co_await run_exchange(state_, key, version, std::move(body), CallOptions(), false);
  co_return sent.ok() ? Result<void>() : sent.error();
}

void Connection::hold_back(Duration throttle_time) {
  if (throttle_time <= Duration::zero()) return;
  if (const auto& statistics = state_->options.statistics)
    statistics->brokers[address()].throttle_time += throttle_time;
  if (state_->on_throttle) state_->on_throttle(throttle_time);
  if (versions_of(ApiKey::produce).last < produce_first_with_waiting_clients) return;
  const Instant until = state_->clock.now() + throttle_time;
  state_->throttled_until = std::max(state_->throttled_until, until);
  // The broker does not look at what it has got already either.
  for (const auto* queue : {&state_->in_flight, &state_->outgoing})
    for (const auto& exchange : *queue) exchange->begun = std::max(exchange->begun, until);
}

Error Connection::not_sent(ApiKey key, int version, const Error& error) const {
  const std::string what = request_name(key, version) + " cannot be sent to " + address();
  return {error.kind, what + ": " + to_string(error), 0, {}};
}

Error Connection::refuse_answer(ApiKey key, int version, const Error& error) {
  Error refusal = error;
  refusal.text = "the response of " + address() + " to " + request_name(key, version) +
                 " cannot be read: " + error.text;
  close();
  return refusal;
}

const std::string& Connection::address() const {
  return state_->address;
}
bool Connection::is_open() const {
  return state_->is_open && (!state_->expires || state_->clock.now() < *state_->expires);
}
bool Connection::is_idle() const {
  return state_->outgoing.empty() && state_->in_flight.empty();
}
Duration Connection::longest_wait() const {
  return state_->in_flight.empty() ? Duration() : state_->clock.now() - state_->in_flight[0]->begun;
}

void Connection::close() {
  state_->on_throttle = nullptr;
  state_->end("closed by the client", true);
}
void Connection::set_throttle_handler(std::function<void(Duration)> handler) {
  state_->on_throttle = std::move(handler);
}

}  // namespace fencepost::client
