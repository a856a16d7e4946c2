// Ownership and conversions for the OpenSSL objects that the store readers share.
#pragma once

#include <openssl/err.h>
#include <openssl/provider.h>
#include <openssl/x509.h>

#include <memory>
#include <string>
#include <string_view>

#include "protocol/base/bytes.h"

namespace fencepost::client {

template <class T>
using OpensslPointer = std::unique_ptr<T, void (*)(T*)>;

// Calls a d2i_ function. Returns null for bytes that it rejects.
template <class T>
OpensslPointer<T> from_der(std::string_view der, T* (*decode)(T**, const unsigned char**, long),
                           void (*release)(T*)) {
  const unsigned char* bytes = as_bytes(der).data();
  return {der.empty() ? nullptr : decode(nullptr, &bytes, static_cast<long>(der.size())), release};
}

// Calls an i2d_ function. Returns no bytes for a null object.
template <class T>
std::string to_der(const T* object, int (*encode)(const T*, unsigned char**)) {
  unsigned char* bytes = nullptr;
  const int size = object == nullptr ? 0 : encode(object, &bytes);
  if (size <= 0) return {};
  std::string der(as_text({bytes, static_cast<std::size_t>(size)}));
  OPENSSL_free(bytes);
  return der;
}

// A library context that adds RC2 and DES, which Java 8 and OpenSSL 1 encrypt stores and keys with.
// It is separate so that these ciphers stay disabled in the rest of the process.
class LegacyCiphers {
 public:
  [[nodiscard]] OSSL_LIB_CTX* context() const { return context_.get(); }
  // A suffix for a decryption error; empty if the old ciphers are available.
  [[nodiscard]] std::string hint() const {
    return legacy_ ? "" : " (RC2 and DES need OpenSSL's legacy provider, which is not installed)";
  }

 private:
  using Provider = std::unique_ptr<OSSL_PROVIDER, int (*)(OSSL_PROVIDER*)>;
  OpensslPointer<OSSL_LIB_CTX> context_{OSSL_LIB_CTX_new(), &OSSL_LIB_CTX_free};
  Provider default_{OSSL_PROVIDER_load(context(), "default"), &OSSL_PROVIDER_unload};
  Provider legacy_{OSSL_PROVIDER_load(context(), "legacy"), &OSSL_PROVIDER_unload};
};

}  // namespace fencepost::client
