#include "tools/serve/security_options.h"

#include <openssl/rand.h>

#include "client/text/text_file.h"
#include "protocol/base/text.h"
#include "tools/cli/complain.h"

namespace fencepost::tools {

namespace {

using protocol::tls::ClientAuth;

Result<void> read_into(std::string_view option, const std::string& path, std::string& text) {
  if (path.empty()) return {};
  Result<std::string> read = client::read_setting_file(path, option);
  if (!read.ok()) return invalid_argument(read.error().text);  // the command line names it
  text = client::plain_lines(*read);
  return {};
}

ClientAuth client_auth_named(const std::string& name) {
  if (name == "required") return ClientAuth::required;
  return name == "requested" ? ClientAuth::requested : ClientAuth::none;
}

Result<void> add_users(const SecurityOptions& options, minibroker::security::SaslSettings& sasl) {
  std::string file;
  if (Result<void> read = read_into("--users", options.users_file, file); !read.ok()) return read;
  // Indentation is dropped. Blanks at the end of a line belong to the password.
  std::vector<std::string> lines = split_at(file, '\n');
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::string& line = lines[i].erase(0, lines[i].find_first_not_of(" \t"));
    if (line.starts_with('#')) continue;
    if (const Result<void> checked = client::check_utf8(line, static_cast<int>(i) + 1); !checked)
      return invalid_argument(options.users_file + ", " + checked.error().text);
    if (line.ends_with(' ') || line.ends_with('\t'))
      complain("fencepost serve: {}, line {}: the trailing blanks are part of the password\n",
               options.users_file, i + 1);
  }
  file = join(lines, "\n");
  if (Result<void> added = minibroker::security::add_users(sasl.users, file); !added.ok())
    return invalid_argument(options.users_file + ", " + added.error().text);
  for (const std::string& text : options.users) {
    auto user = minibroker::security::parse_user(text);
    if (!user.ok()) return user.error();
    sasl.users.insert_or_assign(user->first, user->second);
  }
  return {};
}

Result<void> read_certificates(const SecurityOptions& options,
                               minibroker::server::ServerSettings& server) {
  if (options.certificate_file.empty()) return {};
  protocol::tls::ContextSettings tls;
  tls.client_auth = client_auth_named(options.client_auth);
  // Without a file of its own the key is beside the certificate, as in Kafka's PEM key store.
  const std::string& key_file =
      options.key_file.empty() ? options.certificate_file : options.key_file;
  Result<void> read = read_into("--certificate", options.certificate_file, tls.certificate_chain);
  if (read.ok()) read = read_into("--key", key_file, tls.private_key);
  if (read.ok())
    read = read_into("--key-password-file", options.key_password_file, tls.key_password);
  if (read.ok()) read = read_into("--client-ca", options.authorities_file, tls.authorities);
  if (!read.ok()) return read;
  while (tls.key_password.ends_with('\n')) tls.key_password.pop_back();
  server.tls = std::move(tls);
  return {};
}

}  // namespace

void add_security_options(CLI::App& command, SecurityOptions& options) {
  command
      .add_option("--listener", options.listeners,
                  "PROTOCOL://HOST:PORT instead of --port; PLAINTEXT, SSL, SASL_PLAINTEXT or "
                  "SASL_SSL, or a name that listener.security.protocol.map maps to one")
      ->allow_extra_args(false);
  command.add_option("--users", options.users_file,
                     "File of SASL users, one name:password per line");
  command
      .add_option("--user", options.users,
                  "SASL user as name:password; visible in process lists, unlike --users")
      ->allow_extra_args(false);
  command.add_option("--certificate", options.certificate_file,
                     "PEM file with the certificate chain for TLS listeners");
  command
      .add_option("--key", options.key_file,
                  "PEM file with the private key (default: the --certificate file)")
      ->needs("--certificate");
  command
      .add_option("--key-password-file", options.key_password_file,
                  "File that holds the password of the private key")
      ->needs("--certificate");
  command
      .add_option("--client-ca", options.authorities_file,
                  "PEM file with the CAs trusted for client certificates")
      ->needs("--certificate");
  command.add_option("--client-auth", options.client_auth, "TLS client authentication")
      ->needs("--certificate")
      ->check(CLI::IsMember({"none", "requested", "required"}))
      ->capture_default_str();
}

Result<void> apply(const SecurityOptions& options, minibroker::ClusterSettings& cluster,
                   minibroker::server::ServerSettings& server) {
  for (const auto& [option, is_unset] :
       {std::pair("--users", options.users_file.empty()),
        std::pair("--user", options.users.empty()),
        std::pair("--certificate", options.certificate_file.empty())})
    if (!is_unset && server.listeners.empty())
      return invalid_argument(std::string(option) + " requires --listener");
  if (Result<void> added = add_users(options, cluster.sasl); !added.ok()) return added;
  // Nobody is to foretell the nonces of a cluster that strangers can reach.
  unsigned char entropy[sizeof(cluster.sasl.entropy)];
  if (RAND_bytes(entropy, sizeof entropy) != 1)
    return Error{ErrorKind::io, "the system has no random numbers"};
  for (const unsigned char byte : entropy) cluster.sasl.entropy = cluster.sasl.entropy << 8 | byte;
  return read_certificates(options, server);
}

}  // namespace fencepost::tools
