// Certificates, keys and authorities out of PEM text.
#include "protocol/tls/context.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>

#include "protocol/tls/algorithms.h"
#include "protocol/tls/error_text.h"

namespace fencepost::protocol::tls {

namespace {

using BioPointer = std::unique_ptr<BIO, decltype(&BIO_free)>;
using CertificatePointer = std::unique_ptr<X509, decltype(&X509_free)>;
using KeyPointer = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;

// OpenSSL's exit handler would run before the destructor of a global client, which still flushes.
// The first use of OpenSSL registers that handler, and it may be the application's.
[[gnu::constructor(101)]] void keep_openssl_at_exit() {
  OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, nullptr);
}

Error unusable(const std::string& what) {
  ERR_clear_error();
  return invalid_argument(what);
}

BioPointer open(const std::string& text) {
  return {BIO_new_mem_buf(text.data(), static_cast<int>(text.size())), &BIO_free};
}

// Without a callback, OpenSSL asks on the terminal for any PEM block that says it is encrypted.
int give_no_password(char*, int, int, void*) {
  return -1;
}

// Null at the end of the text, and for a damaged block.
CertificatePointer next_certificate(BIO* bio) {
  return {PEM_read_bio_X509_AUX(bio, nullptr, &give_no_password, nullptr), &X509_free};
}

// Whether the last PEM read failed only because no block was left.
bool is_end_of_pem() {
  const unsigned long code = ERR_peek_last_error();
  return ERR_GET_LIB(code) == ERR_LIB_PEM && ERR_GET_REASON(code) == PEM_R_NO_START_LINE;
}

// Never asks on the terminal.
int give_password(char* buffer, int size, int, void* password) {
  const std::string& text = *static_cast<const std::string*>(password);
  if (static_cast<int>(text.size()) > size) return -1;
  text.copy(buffer, text.size());
  return static_cast<int>(text.size());
}

Result<void> use_certificate(SSL_CTX* context, const ContextSettings& settings) {
  const BioPointer chain = open(settings.certificate_chain);
  CertificatePointer certificate = next_certificate(chain.get());
  if (certificate == nullptr) return unusable("the certificate is not in PEM form");
  if (SSL_CTX_use_certificate(context, certificate.get()) != 1)
    return unusable("the certificate cannot be used: " + reason_text(ERR_peek_last_error()));
  while (CertificatePointer next = next_certificate(chain.get()))
    SSL_CTX_add1_chain_cert(context, next.get());
  const BioPointer text = open(settings.private_key);
  std::string password = settings.key_password;
  const KeyPointer key(PEM_read_bio_PrivateKey(text.get(), nullptr, &give_password, &password),
                       &EVP_PKEY_free);
  if (key == nullptr)
    return unusable("the private key is not in PEM form, or its password is wrong");
  if (SSL_CTX_use_PrivateKey(context, key.get()) != 1 || SSL_CTX_check_private_key(context) != 1)
    return unusable("the private key does not belong to the certificate");
  return {};
}

Result<void> trust(SSL_CTX* context, const std::string& authorities) {
  const BioPointer text = open(authorities);
  int count = 0;
  while (BIO_ctrl_pending(text.get()) > 0) {
    const CertificatePointer authority = next_certificate(text.get());
    if (authority == nullptr) continue;  // a damaged one must not hide those after it
    X509_STORE_add_cert(SSL_CTX_get_cert_store(context), authority.get());
    SSL_CTX_add_client_CA(context, authority.get());
    ++count;
  }
  if (count == 0) return unusable("the trusted certificates include none in PEM form");
  // As in Java, any certificate in the store is a trust anchor, not only a self-signed root.
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(context), X509_V_FLAG_PARTIAL_CHAIN);
  return {};
}

Result<void> check_revocation(SSL_CTX* context, const std::string& lists) {
  const BioPointer text = open(lists);
  int count = 0;
  while (X509_CRL* list = PEM_read_bio_X509_CRL(text.get(), nullptr, &give_no_password, nullptr)) {
    count += X509_STORE_add_crl(SSL_CTX_get_cert_store(context), list);
    X509_CRL_free(list);
  }
  if (!is_end_of_pem()) return unusable("ssl.crl.location holds a damaged revocation list");
  if (count == 0) return unusable("ssl.crl.location holds no revocation list in PEM form");
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(context), X509_V_FLAG_CRL_CHECK);
  return {};
}

int verify_mode(Context::Side side, const ContextSettings& settings) {
  if (side == Context::Side::client)
    return settings.verifies_server ? SSL_VERIFY_PEER : SSL_VERIFY_NONE;
  switch (settings.client_auth) {
    case ClientAuth::none:
      return SSL_VERIFY_NONE;
    case ClientAuth::requested:
      return SSL_VERIFY_PEER;
    case ClientAuth::required:
      return SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT;
  }
  return SSL_VERIFY_PEER;
}

}  // namespace

Result<void> configure(SSL_CTX* context, Context::Side side, const ContextSettings& settings) {
  using Side = Context::Side;
  if (context == nullptr)
    return unusable("OpenSSL cannot start (" + reason_text(ERR_peek_last_error()) +
                    "); check its configuration, and OPENSSL_CONF");
  if (Result<void> restricted = restrict_algorithms(context, settings); !restricted.ok())
    return unusable(restricted.error().text);
  // Who asks for a new handshake again and again costs the other side more than himself.
  SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION);
  SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  SSL_CTX_set_verify(context, verify_mode(side, settings), nullptr);
  const std::string session_id = "fencepost";
  SSL_CTX_set_session_id_context(context, as_bytes(session_id).data(),
                                 static_cast<unsigned int>(session_id.size()));
  if (!settings.certificate_chain.empty()) {
    if (Result<void> used = use_certificate(context, settings); !used.ok()) return used.error();
  } else if (side == Side::server) {
    return unusable("a server needs a certificate");
  }
  if (!settings.authorities.empty()) {
    if (Result<void> trusted = trust(context, settings.authorities); !trusted.ok())
      return trusted.error();
  } else if (side == Side::client) {
    SSL_CTX_set_default_verify_paths(context);
  } else if (settings.client_auth != ClientAuth::none) {
    return unusable(
        "a server that asks for client certificates needs a CA certificate to verify them");
  }
  if (!settings.revocation_lists.empty())
    if (Result<void> added = check_revocation(context, settings.revocation_lists); !added.ok())
      return added;
  ERR_clear_error();
  return {};
}

// OpenSSL calls this at the start of a handshake, after the last chance of others to set the mode.
void always_verify_peer(SSL_CTX* context) {
  SSL_CTX_set_info_callback(context, [](const SSL* connection, int event, int) {
    if (event == SSL_CB_HANDSHAKE_START)
      SSL_set_verify(const_cast<SSL*>(connection), SSL_VERIFY_PEER,
                     [](int is_valid, X509_STORE_CTX*) { return is_valid; });
  });
}

Result<Context> Context::make(Side side, const ContextSettings& settings) {
  const std::shared_ptr<SSL_CTX> context(SSL_CTX_new(TLS_method()), &SSL_CTX_free);
  if (Result<void> done = configure(context.get(), side, settings); !done.ok()) return done.error();
  return Context(context, side);
}

}  // namespace fencepost::protocol::tls
