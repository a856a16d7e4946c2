// Converts key and trust stores to PEM. The format (JKS, PKCS12, PEM or DER) is recognised by
// content. Errors are invalid_argument, and their text continues "the file 'NAME' ...".
#pragma once

#include <string>
#include <string_view>

#include "client/settings/store_formats.h"

namespace fencepost::client {

struct ClientIdentity {
  std::string certificate_chain;
  std::string private_key;  // not encrypted
};

Result<std::string> read_trust_store(std::string_view bytes, const std::string& password);

// Either part is empty if the store lacks it. Of several keys it prefers one whose certificate is
// valid for a client today, then one that `authorities` (PEM) issued.
Result<ClientIdentity> read_key_store(std::string_view bytes, const StoreAccess& access,
                                      const std::string& authorities);

}  // namespace fencepost::client
