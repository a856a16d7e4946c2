#include "client/settings/key_store.h"

#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <vector>

#include "client/settings/openssl_objects.h"
#include "client/text/text_file.h"

namespace fencepost::client {

namespace {

constexpr std::size_t store_keys_max = 100;
constexpr std::size_t chain_length_max = 10;

using CertificateList = std::vector<OpensslPointer<X509>>;

Error unknown_store_format() {
  return invalid_argument("is not in PEM form, and not JKS, PKCS12 or DER; save PEM as UTF-8");
}

std::string pem_block(const std::string& label, std::string_view der) {
  constexpr std::size_t line_max = 64;
  const std::string digits = to_base64(as_bytes(der));
  std::string pem = "-----BEGIN " + label + "-----\n";
  for (std::size_t at = 0; at < digits.size(); at += line_max)
    pem.append(digits, at, line_max).append("\n");
  return pem + "-----END " + label + "-----\n";
}

OpensslPointer<BIO> memory_bio(const std::string& text) {
  return {BIO_new_mem_buf(text.data(), static_cast<int>(text.size())), &BIO_free_all};
}

std::string key_as_pem(const EVP_PKEY* key) {
  const OpensslPointer<PKCS8_PRIV_KEY_INFO> info(EVP_PKEY2PKCS8(key), &PKCS8_PRIV_KEY_INFO_free);
  return pem_block("PRIVATE KEY", to_der(info.get(), &i2d_PKCS8_PRIV_KEY_INFO));
}

Result<ClientIdentity> read_pem_identity(const std::string& text, const StoreAccess& access) {
  ClientIdentity identity;
  if (text.find("CERTIFICATE-----") != std::string::npos) identity.certificate_chain = text;
  if (!access.reads_keys || text.find("PRIVATE KEY-----") == std::string::npos) return identity;
  const LegacyCiphers ciphers;
  for (std::string password : {access.key_password, access.password}) {
    // With a password argument, even an empty one, OpenSSL does not prompt on the terminal.
    const OpensslPointer<EVP_PKEY> key(
        PEM_read_bio_PrivateKey_ex(memory_bio(text).get(), nullptr, nullptr, password.data(),
                                   ciphers.context(), nullptr),
        &EVP_PKEY_free);
    if (key == nullptr) continue;
    identity.private_key = key_as_pem(key.get());
    return identity;
  }
  if (text.find("ENCRYPTED") == std::string::npos)
    return invalid_argument("has a damaged private key");
  return invalid_argument("has a key that cannot be decrypted; check ssl.key.password" +
                          ciphers.hint());
}

X509* issuer_among(const CertificateList& candidates, X509* subject) {
  X509* expired = nullptr;
  for (const auto& candidate : candidates) {
    if (X509_check_issued(candidate.get(), subject) != X509_V_OK) continue;
    if (X509_cmp_current_time(X509_get0_notAfter(candidate.get())) > 0) return candidate.get();
    expired = candidate.get();
  }
  return expired;
}

std::vector<X509*> chain_from(X509* leaf, const CertificateList& certificates) {
  std::vector<X509*> chain{leaf};
  while (chain.size() < chain_length_max && X509_self_signed(chain.back(), 0) != 1) {
    X509* issuer = issuer_among(certificates, chain.back());
    if (issuer == nullptr || std::ranges::count(chain, issuer) > 0) break;
    chain.push_back(issuer);
  }
  return chain;
}

int rank_of_chain(const std::vector<X509*>& chain, const CertificateList& authorities) {
  const bool is_usable = X509_check_purpose(chain.front(), X509_PURPOSE_SSL_CLIENT, 0) == 1 &&
                         X509_cmp_current_time(X509_get0_notBefore(chain.front())) < 0 &&
                         X509_cmp_current_time(X509_get0_notAfter(chain.front())) > 0;
  const bool is_trusted = std::ranges::any_of(
      chain, [&](X509* it) { return issuer_among(authorities, it) != nullptr; });
  return (is_usable ? 2 : 0) + (is_trusted ? 1 : 0);
}

Result<ClientIdentity> choose_identity(const StoreContents& contents,
                                       const std::string& authorities_pem) {
  if (contents.keys.empty()) return ClientIdentity();
  if (contents.keys.size() > store_keys_max) return invalid_argument("has more than 100 keys");
  CertificateList certificates;
  for (const auto* list : {&contents.trusted, &contents.issuers})
    for (const std::string& der : *list)
      if (auto it = from_der(der, &d2i_X509, &X509_free)) certificates.push_back(std::move(it));
  CertificateList authorities;
  const OpensslPointer<BIO> bio = memory_bio(authorities_pem);
  std::string no_password;  // a null one would make OpenSSL prompt on the terminal
  while (BIO_ctrl_pending(bio.get()) > 0)
    if (X509* it = PEM_read_bio_X509_AUX(bio.get(), nullptr, nullptr, no_password.data()))
      authorities.emplace_back(it, &X509_free);
  ClientIdentity best;
  int best_rank = -1;
  for (const std::string& der : contents.keys) {
    const auto key = from_der(der, &d2i_AutoPrivateKey, &EVP_PKEY_free);
    for (const auto& leaf : certificates) {
      if (key == nullptr || X509_check_private_key(leaf.get(), key.get()) != 1) continue;
      const std::vector<X509*> chain = chain_from(leaf.get(), certificates);
      const int rank = rank_of_chain(chain, authorities);
      if (rank <= best_rank) continue;
      best_rank = rank;
      best = {"", pem_block("PRIVATE KEY", der)};
      for (const X509* it : chain)
        best.certificate_chain += pem_block("CERTIFICATE", to_der(it, &i2d_X509));
    }
  }
  if (best_rank < 0) return invalid_argument("has no certificate for its private key");
  return best;
}

Result<StoreContents> read_binary_store(std::string_view bytes, const StoreAccess& access) {
  return is_jks(bytes) ? read_jks(bytes, access) : read_pkcs12(bytes, access);
}

}  // namespace

Result<std::string> read_trust_store(std::string_view bytes, const std::string& password) {
  const StoreAccess access{password, "", false};
  std::string pem;
  if (is_jks(bytes) || is_pkcs12(bytes)) {
    const Result<StoreContents> contents = read_binary_store(bytes, access);
    if (!contents) return contents.error();
    for (const std::string& der : contents->trusted) pem += pem_block("CERTIFICATE", der);
  } else {
    const Result<ClientIdentity> plain = read_key_store(bytes, access, "");
    if (!plain) return plain.error();
    pem = plain->certificate_chain;
  }
  // An empty result would select the system's authorities.
  if (pem.empty()) return invalid_argument("holds no certificate");
  return pem;
}

Result<ClientIdentity> read_key_store(std::string_view bytes, const StoreAccess& access,
                                      const std::string& authorities) {
  if (is_jks(bytes) || is_pkcs12(bytes)) {
    const Result<StoreContents> contents = read_binary_store(bytes, access);
    if (!contents) return contents.error();
    return choose_identity(*contents, authorities);
  }
  if (const std::string text = plain_lines(bytes); text.find("-----BEGIN ") != std::string::npos)
    return read_pem_identity(text, access);
  if (from_der(bytes, &d2i_X509, &X509_free))
    return ClientIdentity{pem_block("CERTIFICATE", bytes), ""};
  if (const auto key = from_der(bytes, &d2i_AutoPrivateKey, &EVP_PKEY_free))
    return ClientIdentity{"", key_as_pem(key.get())};
  return unknown_store_format();
}

}  // namespace fencepost::client
