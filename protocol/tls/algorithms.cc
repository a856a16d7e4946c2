#include "protocol/tls/algorithms.h"

#include <openssl/ssl.h>

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "protocol/base/text.h"

namespace fencepost::protocol::tls {

namespace {

std::string colon_separated(std::string list) {
  std::erase(list, ' ');
  std::ranges::replace(list, ',', ':');
  return list;
}

// The protocol versions that still have a cipher suite.
struct UsableVersions {
  bool tls_1_2 = true;
  bool tls_1_3 = true;
};

// Java lists IANA names for all versions. librdkafka takes an OpenSSL cipher string, which does not
// affect TLS 1.3.
UsableVersions restrict_ciphers(SSL_CTX* context, const std::string& list) {
  if (list.empty()) return {};
  if (list.find("TLS_") == std::string::npos) {
    const bool is_known = SSL_CTX_set_cipher_list(context, list.c_str()) == 1;
    return {is_known, is_known};
  }
  std::vector<std::string> for_1_2;
  std::vector<std::string> for_1_3;
  for (const std::string& given : split_at(colon_separated(list), ':')) {
    const std::string name = given.starts_with("TLS_") ? OPENSSL_cipher_name(given.c_str()) : given;
    if (name != "(NONE)") (name.starts_with("TLS_") ? for_1_3 : for_1_2).push_back(name);
  }
  return {!for_1_2.empty() && SSL_CTX_set_cipher_list(context, join(for_1_2, ":").c_str()) == 1,
          !for_1_3.empty() && SSL_CTX_set_ciphersuites(context, join(for_1_3, ":").c_str()) == 1};
}

// MinProtocol of OpenSSL's configuration. Another library may have changed it in its own context.
bool system_needs_tls_1_3() {
  const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> fresh(SSL_CTX_new(TLS_method()),
                                                                &SSL_CTX_free);
  return fresh == nullptr || SSL_CTX_get_min_proto_version(fresh.get()) > TLS1_2_VERSION;
}

}  // namespace

Result<void> restrict_algorithms(SSL_CTX* context, const ContextSettings& settings) {
  if (!settings.allows_tls_1_2 && !settings.allows_tls_1_3)
    return invalid_argument("ssl.enabled.protocols has to include TLSv1.2 or TLSv1.3");
  const UsableVersions usable = restrict_ciphers(context, settings.cipher_suites);
  const bool has_1_2 = usable.tls_1_2 && settings.allows_tls_1_2;
  const bool has_1_3 = usable.tls_1_3 && settings.allows_tls_1_3;
  if (!has_1_2 && !has_1_3)
    return invalid_argument("ssl.cipher.suites names no known suite of the enabled protocols");
  const bool needs_1_3 = !has_1_2 || system_needs_tls_1_3();
  if (needs_1_3 && !has_1_3)
    return invalid_argument(
        "MinProtocol in the system's OpenSSL configuration demands TLSv1.3, which "
        "ssl.enabled.protocols or ssl.cipher.suites excludes");
  SSL_CTX_set_min_proto_version(context, needs_1_3 ? TLS1_3_VERSION : TLS1_2_VERSION);
  if (!has_1_3) SSL_CTX_set_max_proto_version(context, TLS1_2_VERSION);
  std::string curves = colon_separated(settings.curves);
  if (!curves.empty() && SSL_CTX_set1_curves_list(context, curves.data()) != 1)
    return invalid_argument("ssl.curves.list names an unknown curve");
  std::string signatures = colon_separated(settings.signature_algorithms);
  if (!signatures.empty() && SSL_CTX_set1_sigalgs_list(context, signatures.data()) != 1)
    return invalid_argument("ssl.sigalgs.list names an unknown signature algorithm");
  return {};
}

}  // namespace fencepost::protocol::tls
