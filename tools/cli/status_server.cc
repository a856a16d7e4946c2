#include "tools/cli/status_server.h"

#include "minibroker/server/control/access.h"
#include "minibroker/server/control/bounded_http.h"
#include "protocol/base/text.h"

namespace fencepost::tools {

namespace {

constexpr const char* default_http_host = "127.0.0.1";

}  // namespace

Result<client::Address> parse_http_address(const std::string& text) {
  const std::size_t colon = text.rfind(':');
  std::string host = colon == std::string::npos ? default_http_host : text.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  const std::optional<int> port = parse_number<int>(text.substr(colon + 1));
  if (host.empty() || !port || *port < 0 || *port > 65535)
    return invalid_argument("--http must be PORT or HOST:PORT, not '" + text + "'");
  return client::Address{host, *port};
}

StatusServer::StatusServer(Pages pages)
    : pages_(std::move(pages)), server_(minibroker::server::bounded_http_server()) {}

StatusServer::~StatusServer() {
  if (!thread_.joinable()) return;
  server_->stop();
  thread_.join();
}

Result<client::Address> StatusServer::start(client::Address address) {
  const minibroker::server::AccessPolicy access =
      minibroker::server::access_policy(address.host, "");
  server_->set_pre_routing_handler(
      [this, access](const httplib::Request& request, httplib::Response& response) {
        const auto respond = [&response](int status, const std::string& body, const char* type) {
          response.status = status;
          response.set_content(body, type);
          return httplib::Server::HandlerResponse::Handled;
        };
        // A web page must not read the names and keys that a status has.
        const minibroker::server::AccessHeaders headers{request.get_header_value("Host"),
                                                        request.get_header_value("Origin")};
        if (minibroker::server::check_access(access, headers))
          return respond(403, "the Host or Origin header names another site\n", "text/plain");
        if (request.method != "GET" && request.method != "HEAD")
          return respond(405, "use GET\n", "text/plain");
        const StatusPage page = pages_(request.path);
        return respond(page.status, page.body, page.content_type);
      });
  const int asked = address.port;
  if (asked == 0)
    address.port = server_->bind_to_any_port(address.host);
  else if (!server_->bind_to_port(address.host, asked))
    address.port = -1;
  if (address.port < 0)
    return Error{ErrorKind::io,
                 "--http: cannot listen on " + to_string(client::Address{address.host, asked}) +
                     ": the port is in use, or the address is not one of this machine's"};
  thread_ = std::thread([this] { server_->listen_after_bind(); });
  // Before that, stop() would have no effect.
  while (!server_->is_running()) std::this_thread::yield();
  return address;
}

}  // namespace fencepost::tools
