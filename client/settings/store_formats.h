// The binary formats of key and trust stores. An error text continues "the file 'NAME' ...".
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/result.h"

namespace fencepost::client {

struct StoreAccess {
  std::string password;      // empty: the integrity check is skipped, as in Java
  std::string key_password;  // tried on each key before `password`
  bool reads_keys = false;   // false for a trust store

  [[nodiscard]] std::string password_setting() const {
    return reads_keys ? "ssl.keystore.password" : "ssl.truststore.password";
  }
};

// Everything is DER.
struct StoreContents {
  std::vector<std::string> trusted;  // trusted entries, and the first certificate of each key entry
  std::vector<std::string> issuers;  // the remaining certificates of key entries
  std::vector<std::string> keys;     // PKCS #8, decrypted
};

// True also for JCEKS, which has the same layout.
bool is_jks(std::string_view bytes);
Result<StoreContents> read_jks(std::string_view bytes, const StoreAccess& access);

bool is_pkcs12(std::string_view bytes);
Result<StoreContents> read_pkcs12(std::string_view bytes, const StoreAccess& access);

}  // namespace fencepost::client
