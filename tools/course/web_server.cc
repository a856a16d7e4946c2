#include "tools/course/web_server.h"

#include <map>
#include <mutex>

#include "minibroker/server/control/access.h"
#include "minibroker/server/control/bounded_http.h"
#include "minibroker/server/control/routes.h"
#include "tools/course/assets.h"
#include "tools/course/engine_process.h"

namespace fencepost::course {

namespace {

namespace control = minibroker::server;
using Routing = httplib::Server::HandlerResponse;

constexpr const char* loopback = "127.0.0.1";

void send_refusal(const control::ControlAnswer& refusal, httplib::Response& response) {
  response.status = refusal.status;
  response.set_content(refusal.body, "application/json");
}

// Loads the content for each request, so that a lecturer sees an edit after a reload.
std::string content_script(const ContentOptions& options) {
  static std::mutex one_engine_thread;
  const std::lock_guard lock(one_engine_thread);
  const Result<std::string> content = load_content(options);
  return "globalThis.courseContent = " +
         (content ? *content : control::to_text({{"error", content.error().text}})) + ";\n";
}

void send_file(const std::string& path, const ContentOptions& options,
               httplib::Response& response) {
  const std::map<std::string, std::string> types{{"/index.html", "html"},
                                                 {"/course.css", "css"},
                                                 {"/course.js", "javascript"},
                                                 {"/content.js", "javascript"},
                                                 {"/notices.txt", "plain"}};
  if (!types.contains(path)) return send_refusal(control::refuse(404, "no such page"), response);
  response.set_content(
      path == "/content.js" ? content_script(options) : std::string(asset(path.substr(1))),
      "text/" + types.at(path) + "; charset=utf-8");
}

void call_engine(const httplib::Request& /*request*/, httplib::Response& response,
                 const httplib::ContentReader& reader) {
  std::string body;
  if (const auto refusal = control::read_bounded_body(reader, body))
    return send_refusal(*refusal, response);
  response.set_chunked_content_provider(
      "application/x-ndjson", [body](std::size_t, httplib::DataSink& sink) {
        run_engine_process(
            body, [&sink](std::string_view text) { return sink.write(text.data(), text.size()); });
        sink.done();
        return true;
      });
}

// Runs before the body is read, and leaves only the engine's route to the library.
Routing route(httplib::Request& request, const ContentOptions& options,
              httplib::Response& response) {
  // Turns off the library's compression, form parsing and ranges.
  for (const char* header : {"Accept-Encoding", "Content-Type"}) request.headers.erase(header);
  request.ranges.clear();
  const control::AccessHeaders headers{request.get_header_value("Host"),
                                       request.get_header_value("Origin")};
  if (const auto refusal = control::check_access({loopback}, headers))
    send_refusal(*refusal, response);
  else if (request.method == "POST" && request.path == "/engine")
    return Routing::Unhandled;
  else if (request.method == "GET" || request.method == "HEAD")
    send_file(request.path == "/" ? "/index.html" : request.path, options, response);
  else
    send_refusal(control::refuse(405, "use GET, or POST /engine"), response);
  return Routing::Handled;
}

}  // namespace

void serve_course(int port, const ContentOptions& options,
                  const std::function<void(int)>& on_listening) {
  const std::unique_ptr<httplib::Server> server = control::bounded_http_server();
  // A <script> on another site sends no Origin, and could otherwise read a lecturer's solutions.
  server->set_default_headers({{"Cross-Origin-Resource-Policy", "same-origin"},
                               {"X-Frame-Options", "DENY"},
                               {"X-Content-Type-Options", "nosniff"},
                               {"Cache-Control", "no-store"}});
  server->set_tcp_nodelay(true);
  server->set_pre_routing_handler(
      [&options](const httplib::Request& request, httplib::Response& response) {
        return route(const_cast<httplib::Request&>(request), options, response);
      });
  server->Post("/engine", call_engine);
  if (port == 0)
    port = server->bind_to_any_port(loopback);
  else if (!server->bind_to_port(loopback, port))
    return;
  if (port < 0) return;
  on_listening(port);
  server->listen_after_bind();
}

}  // namespace fencepost::course
