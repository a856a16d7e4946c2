#include "minibroker/server/control/http.h"

#include <httplib.h>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <future>
#include <list>
#include <mutex>
#include <thread>

#include "minibroker/server/control/access.h"
#include "minibroker/server/control/bounded_http.h"
#include "minibroker/server/control/routes.h"

namespace fencepost::minibroker::server {

namespace {

using SteadyTime = std::chrono::steady_clock::time_point;

constexpr const char* body_route = "/body";
constexpr std::size_t threads = 32;               // requests that wait and streams, together
constexpr std::size_t stream_lines_max = 100000;  // of a reader that does not read
constexpr std::chrono::milliseconds stream_pause(200);

// A request on its way to the loop and back.
struct Exchange {
  ControlRequest request;
  std::optional<SteadyTime> give_up;  // set when it begins to wait
  std::promise<ControlAnswer> answered;
};

// Events on their way to one reader.
class Stream {
 public:
  void push(std::string line) {
    const std::lock_guard lock(mutex_);
    if (lines_.size() < stream_lines_max)
      lines_.push_back(std::move(line));
    else
      ++dropped_;
    changed_.notify_one();
  }
  // What has come, after a moment at most; empty when nothing has.
  std::string take() {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, stream_pause, [this] { return !lines_.empty(); });
    std::string text;
    for (const std::string& line : lines_) text += line;
    if (dropped_ > 0) text += to_text({{"dropped", std::exchange(dropped_, 0)}}) + "\n";
    lines_.clear();
    return text;
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<std::string> lines_;
  std::size_t dropped_ = 0;
};

// A request that gives its body no length has none (curl -X POST without -d): the library would
// wait for one, and refuse the request in the end.
bool has_body(const httplib::Request& request) {
  return (request.method == "POST" || request.method == "PUT" || request.method == "PATCH") &&
         (request.has_header("Content-Length") || request.has_header("Transfer-Encoding"));
}

ControlRequest request_of(const httplib::Request& from) {
  ControlRequest request{from.method, from.target.substr(0, from.target.find('?'))};
  for (const auto& [name, value] : from.params) request.query[name] = value;
  return request;
}

void respond(const ControlAnswer& answer, httplib::Response& to) {
  to.status = answer.status;
  if (answer.status == 401) to.set_header("WWW-Authenticate", "Basic realm=\"fencepost\"");
  to.set_content(answer.body, "application/json");
}

}  // namespace

class ControlServer::Impl {
 public:
  Impl(ControlledCluster& controlled, Post post, std::string page, AccessPolicy access)
      : controlled_(controlled),
        post_(std::move(post)),
        page_(std::move(page)),
        access_(std::move(access)) {
    http_->new_task_queue = [] { return new httplib::ThreadPool(threads); };
    http_->set_pre_routing_handler([this](const httplib::Request& request, httplib::Response& to) {
      return route(const_cast<httplib::Request&>(request), to);
    });
    const auto handler = [this](const httplib::Request& from, httplib::Response& to,
                                const httplib::ContentReader& reader) {
      ControlRequest request = request_of(from);
      const std::optional<ControlAnswer> refusal = read_bounded_body(reader, request.body);
      respond(refusal ? *refusal : ask(std::move(request)), to);
    };
    http_->Post(body_route, handler);
    http_->Put(body_route, handler);
    http_->Patch(body_route, handler);
  }

  ~Impl() {
    is_ending_ = true;
    http_->stop();
    {
      const std::lock_guard lock(mutex_);
      for (auto& exchange : unanswered_) exchange->answered.set_value(ending());
      unanswered_.clear();
    }
    if (thread_.joinable()) thread_.join();
  }

  Result<void> listen(const std::string& host, int port) {
    if (port < 0 || port > 65535)
      return invalid_argument("the control port has to be from 0 to 65535, not " +
                              std::to_string(port));
    const bool is_bound =
        port == 0 ? (port = http_->bind_to_any_port(host)) > 0 : http_->bind_to_port(host, port);
    if (!is_bound)
      return Error{ErrorKind::cannot_connect,
                   "cannot listen on " + host + ":" + std::to_string(port) +
                       " for the control API: the port is in use or the address is not available",
                   0,
                   {}};
    port_ = port;
    thread_ = std::thread([this] {
      http_->listen_after_bind();
      has_ended_ = true;
    });
    // A stop that comes before it runs would be lost.
    while (!http_->is_running() && !has_ended_) std::this_thread::yield();
    return {};
  }

  int port() const { return port_; }

  void turned(const std::vector<Event>& events) {
    std::list<std::shared_ptr<Exchange>> waiting;
    {
      const std::lock_guard lock(mutex_);
      for (const Event& event : events)
        for (const auto& stream : streams_) stream->push(to_text(to_json(event)) + "\n");
      for (const auto& exchange : unanswered_)
        if (exchange->give_up) waiting.push_back(exchange);
    }
    for (const auto& exchange : waiting) try_to_answer(exchange);
  }

 private:
  static ControlAnswer ending() { return refuse(503, "the server is shutting down"); }

  // ---- on HTTP's threads

  // Runs before the body is read.
  httplib::Server::HandlerResponse route(httplib::Request& request, httplib::Response& to) {
    // For a browser, the library would compress as well as it can: a long log for seconds.
    request.headers.erase("Accept-Encoding");
    request.headers.erase("Content-Type");  // a body is JSON, even if curl labels it as a form
    request.ranges.clear();                 // each range would cost a copy of the response
    const AccessHeaders headers{request.get_header_value("Host"),
                                request.get_header_value("Origin"),
                                request.get_header_value("Authorization")};
    if (const std::optional<ControlAnswer> refusal = check_access(access_, headers)) {
      respond(*refusal, to);
    } else if (has_body(request)) {
      // If no handler matched the path, the library would read the body without our limit.
      request.path = body_route;
      return httplib::Server::HandlerResponse::Unhandled;
    } else {
      serve(request, to);
    }
    return httplib::Server::HandlerResponse::Handled;
  }

  void serve(const httplib::Request& request, httplib::Response& to) {
    if (request.path == "/" && !page_.empty())
      return to.set_content(page_, "text/html; charset=utf-8");
    if (request.path == "/openapi.json")
      return to.set_content(open_api_document(), "application/json");
    if (request.path == "/v1/events" && request.method == "GET") return stream(to);
    respond(ask(request_of(request)), to);
  }

  ControlAnswer ask(ControlRequest request) {
    auto exchange = std::make_shared<Exchange>();
    exchange->request = std::move(request);
    std::future<ControlAnswer> answered = exchange->answered.get_future();
    {
      const std::lock_guard lock(mutex_);
      if (is_ending_) return ending();
      unanswered_.push_back(exchange);
    }
    post_([this, exchange] { try_to_answer(exchange); });
    // A request that waits is looked at after each turn; its time may pass without one.
    while (answered.wait_for(stream_pause) != std::future_status::ready)
      if (!is_ending_) post_([this, exchange] { try_to_answer(exchange); });
    return answered.get();
  }

  void stream(httplib::Response& to) {
    auto stream = std::make_shared<Stream>();
    {
      const std::lock_guard lock(mutex_);
      streams_.push_back(stream);
    }
    to.set_chunked_content_provider(
        "application/x-ndjson",
        [this, stream](std::size_t, httplib::DataSink& sink) {
          const std::string text = stream->take();
          if (is_ending_) sink.done();
          if (!text.empty()) return sink.write(text.data(), text.size());
          return sink.is_writable();
        },
        [this, stream](bool) {
          const std::lock_guard lock(mutex_);
          streams_.remove(stream);
        });
  }

  // ---- on the loop

  void try_to_answer(const std::shared_ptr<Exchange>& exchange) {
    {
      const std::lock_guard lock(mutex_);
      if (std::ranges::find(unanswered_, exchange) == unanswered_.end()) return;
    }
    ControlAnswer answer = answer_control(controlled_, exchange->request);
    if (answer.is_waiting) {
      const SteadyTime now = std::chrono::steady_clock::now();
      if (!exchange->give_up) exchange->give_up = now + answer.wait_at_most;
      if (now < *exchange->give_up) return;
      answer.status = 408;
    }
    const std::lock_guard lock(mutex_);
    unanswered_.remove(exchange);
    exchange->answered.set_value(std::move(answer));
  }

  ControlledCluster& controlled_;
  Post post_;
  const std::string page_;
  const AccessPolicy access_;
  const std::unique_ptr<httplib::Server> http_ = bounded_http_server();
  std::thread thread_;
  int port_ = 0;
  std::atomic<bool> is_ending_{false};
  std::atomic<bool> has_ended_{false};

  std::mutex mutex_;
  std::list<std::shared_ptr<Exchange>> unanswered_;
  std::list<std::shared_ptr<Stream>> streams_;
};

ControlServer::ControlServer(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
ControlServer::~ControlServer() = default;

Result<std::unique_ptr<ControlServer>> ControlServer::listen(const std::string& host, int port,
                                                             ControlledCluster& controlled,
                                                             Post post, std::string page,
                                                             std::string token) {
  auto impl = std::make_unique<Impl>(controlled, std::move(post), std::move(page),
                                     access_policy(host, std::move(token)));
  if (Result<void> listening = impl->listen(host, port); !listening.ok()) return listening.error();
  return std::unique_ptr<ControlServer>(new ControlServer(std::move(impl)));
}

int ControlServer::port() const {
  return impl_->port();
}
void ControlServer::turned(const std::vector<Event>& events) {
  impl_->turned(events);
}

}  // namespace fencepost::minibroker::server
