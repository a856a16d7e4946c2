// JKS stores: a store is rejected, or yields no more bytes than it has. Without a store password
// the integrity check is skipped, so mutated keys reach the decryption.

#include <openssl/err.h>

#include "client/settings/store_formats.h"
#include "protocol/base/bytes.h"
#include "protocol/base/check.h"

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace fencepost;
  for (const client::StoreAccess& access :
       {client::StoreAccess{"", "", false}, {"", "password", true}, {"password", "", true}}) {
    const auto contents = client::read_jks(as_text({data, size}), access);
    if (!contents) continue;
    std::size_t total = 0;
    for (const auto* list : {&contents->trusted, &contents->issuers, &contents->keys})
      for (const std::string& der : *list) total += der.size();
    CHECK(total < size && (access.reads_keys || contents->keys.empty()));
  }
  ERR_clear_error();
  return 0;
}
