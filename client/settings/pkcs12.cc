// PKCS #12 stores, read bag by bag. PKCS12_parse() returns only one key, and cannot read a store
// whose keys have a password of their own.

#include <openssl/pkcs12.h>

#include <algorithm>
#include <cstdint>

#include "client/settings/openssl_objects.h"
#include "client/settings/store_formats.h"

namespace fencepost::client {

namespace {

// For the whole store, so that a damaged count cannot stall a command for hours.
constexpr std::int64_t pkcs12_iterations_max = 10'000'000;

using SafeBags = STACK_OF(PKCS12_SAFEBAG);

template <class T>
OpensslPointer<T> parameters_of(const X509_ALGOR& algorithm, const ASN1_ITEM* type,
                                void (*release)(T*)) {
  return {static_cast<T*>(ASN1_TYPE_unpack_sequence(type, algorithm.parameter)), release};
}

std::int64_t iterations_of(const X509_ALGOR& algorithm) {
  if (const auto old = parameters_of(algorithm, ASN1_ITEM_rptr(PBEPARAM), &PBEPARAM_free))
    return ASN1_INTEGER_get(old->iter);
  const auto scheme = parameters_of(algorithm, ASN1_ITEM_rptr(PBE2PARAM), &PBE2PARAM_free);
  if (scheme == nullptr) return 0;
  const auto derivation =
      parameters_of(*scheme->keyfunc, ASN1_ITEM_rptr(PBKDF2PARAM), &PBKDF2PARAM_free);
  return derivation == nullptr ? 0 : ASN1_INTEGER_get(derivation->iter);
}

// keytool marks a trusted certificate with this attribute.
bool has_java_trust(const PKCS12_SAFEBAG* bag) {
  const OpensslPointer<ASN1_OBJECT> usage(OBJ_txt2obj("2.16.840.1.113894.746875.1.1", 1),
                                          &ASN1_OBJECT_free);
  return X509at_get_attr_by_OBJ(PKCS12_SAFEBAG_get0_attrs(bag), usage.get(), -1) >= 0;
}

class Pkcs12Reader {
 public:
  explicit Pkcs12Reader(const StoreAccess& access) : access_(access) {}

  Result<StoreContents> read(PKCS12* store) {
    const OpensslPointer<STACK_OF(PKCS7)> safes(
        store == nullptr ? nullptr : PKCS12_unpack_authsafes(store),
        [](STACK_OF(PKCS7) * it) { sk_PKCS7_pop_free(it, PKCS7_free); });
    if (safes == nullptr) return invalid_argument("is a damaged or truncated PKCS12 store");
    Result<void> step = check_integrity(store);
    for (int i = 0; step.ok() && i < sk_PKCS7_num(safes.get()); ++i)
      step = read_safe(sk_PKCS7_value(safes.get(), i));
    if (iterations_left_ < 0)
      return invalid_argument("needs more than 10,000,000 password iterations");
    if (!step) return step.error();
    // `openssl pkcs12 -export -nokeys` marks nothing as trusted.
    if (contents_.trusted.empty()) contents_.trusted.swap(contents_.issuers);
    return std::move(contents_);
  }

 private:
  bool spend(std::int64_t iterations) {
    const bool is_affordable = iterations >= 0 && iterations <= iterations_left_;
    iterations_left_ = is_affordable ? iterations_left_ - iterations : -1;
    return is_affordable;
  }

  Result<void> check_integrity(PKCS12* store) {
    if (access_.password.empty() || PKCS12_mac_present(store) == 0) return {};
    const ASN1_INTEGER* iterations = nullptr;
    PKCS12_get0_mac(nullptr, nullptr, nullptr, &iterations, store);
    if (spend(ASN1_INTEGER_get(iterations)) &&
        PKCS12_verify_mac(store, access_.password.c_str(), -1) == 1)
      return {};
    return invalid_argument("fails its integrity check; check " + access_.password_setting());
  }

  SafeBags* unpack(PKCS7* safe) {
    if (safe->d.ptr == nullptr) return nullptr;
    if (!PKCS7_type_is_encrypted(safe)) return PKCS12_unpack_p7data(safe);
    const PKCS7_ENC_CONTENT& content = *safe->d.encrypted->enc_data;
    if (content.enc_data == nullptr || !spend(iterations_of(*content.algorithm))) return nullptr;
    return static_cast<SafeBags*>(PKCS12_item_decrypt_d2i_ex(
        content.algorithm, ASN1_ITEM_rptr(PKCS12_SAFEBAGS), access_.password.c_str(), -1,
        content.enc_data, 1, ciphers_.context(), nullptr));
  }

  Result<void> read_safe(PKCS7* safe) {
    const OpensslPointer<SafeBags> bags(
        unpack(safe), [](SafeBags* it) { sk_PKCS12_SAFEBAG_pop_free(it, PKCS12_SAFEBAG_free); });
    if (bags == nullptr)
      return invalid_argument("cannot be decrypted; check " + access_.password_setting() +
                              ciphers_.hint());
    for (int i = 0; i < sk_PKCS12_SAFEBAG_num(bags.get()); ++i) {
      const PKCS12_SAFEBAG* bag = sk_PKCS12_SAFEBAG_value(bags.get(), i);
      add_certificate(bag);
      if (access_.reads_keys && !add_key(bag))
        return invalid_argument("has a key that cannot be decrypted; check ssl.key.password" +
                                ciphers_.hint());
    }
    return {};
  }

  void add_certificate(const PKCS12_SAFEBAG* bag) {
    const OpensslPointer<X509> certificate(PKCS12_SAFEBAG_get1_cert(bag), &X509_free);
    if (certificate == nullptr) return;
    const bool is_trusted =
        has_java_trust(bag) || PKCS12_SAFEBAG_get0_attr(bag, NID_localKeyID) != nullptr;
    (is_trusted ? contents_.trusted : contents_.issuers)
        .push_back(to_der(certificate.get(), &i2d_X509));
  }

  // Returns false if the bag holds a key that neither password decrypts.
  bool add_key(const PKCS12_SAFEBAG* bag) {
    if (const PKCS8_PRIV_KEY_INFO* plain = PKCS12_SAFEBAG_get0_p8inf(bag))
      contents_.keys.push_back(to_der(plain, &i2d_PKCS8_PRIV_KEY_INFO));
    const X509_SIG* encrypted = PKCS12_SAFEBAG_get0_pkcs8(bag);
    if (encrypted == nullptr) return true;
    const X509_ALGOR* algorithm = nullptr;
    X509_SIG_get0(encrypted, &algorithm, nullptr);
    if (!spend(iterations_of(*algorithm))) return false;
    for (const std::string& password : {access_.key_password, access_.password}) {
      const OpensslPointer<PKCS8_PRIV_KEY_INFO> key(
          PKCS8_decrypt_ex(encrypted, password.c_str(), -1, ciphers_.context(), nullptr),
          &PKCS8_PRIV_KEY_INFO_free);
      if (key == nullptr) continue;
      contents_.keys.push_back(to_der(key.get(), &i2d_PKCS8_PRIV_KEY_INFO));
      return true;
    }
    return false;
  }

  const StoreAccess& access_;
  LegacyCiphers ciphers_;
  StoreContents contents_;
  std::int64_t iterations_left_ = pkcs12_iterations_max;
};

}  // namespace

bool is_pkcs12(std::string_view bytes) {
  // An ASN.1 SEQUENCE whose first element is the version, INTEGER 3.
  return bytes.starts_with('\x30') &&
         bytes.substr(0, 9).find("\x02\x01\x03") != std::string_view::npos;
}

Result<StoreContents> read_pkcs12(std::string_view bytes, const StoreAccess& access) {
  return Pkcs12Reader(access).read(from_der(bytes, &d2i_PKCS12, &PKCS12_free).get());
}

}  // namespace fencepost::client
