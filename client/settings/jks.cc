// Java's JKS format, which OpenSSL does not read: magic, version, entry count, entries, and a SHA-1
// of the password and all of these. Numbers are big-endian.

#include <openssl/pkcs12.h>
#include <openssl/sha.h>

#include <array>
#include <optional>

#include "client/settings/openssl_objects.h"
#include "client/settings/store_formats.h"
#include "protocol/reader.h"

namespace fencepost::client {

namespace {

constexpr std::string_view jks_magic = "\xfe\xed\xfe\xed";
constexpr std::string_view jceks_magic = "\xce\xce\xce\xce";
constexpr std::uint32_t jks_key_entry = 1;
constexpr std::uint32_t jks_trusted_entry = 2;
constexpr std::size_t sha1_bytes = SHA_DIGEST_LENGTH;

std::string sha1_of(std::string_view bytes) {
  std::array<std::uint8_t, sha1_bytes> digest{};
  SHA1(as_bytes(bytes).data(), bytes.size(), digest.data());
  return std::string(as_text(digest));
}

// JKS hashes a password as big-endian UTF-16 without a terminator.
std::string jks_password(const std::string& password) {
  int size = 0;
  unsigned char* units = OPENSSL_utf82uni(password.c_str(), -1, nullptr, &size);
  if (units == nullptr) return {};
  std::string bytes(as_text({units, static_cast<std::size_t>(size - 2)}));
  OPENSSL_free(units);
  return bytes;
}

// The encrypted data is a salt, the key XORed with a chain of hashes, and a hash of the plain key.
std::optional<std::string> decrypt_jks_key(std::string_view der, const std::string& password) {
  const auto info = from_der(der, &d2i_X509_SIG, &X509_SIG_free);
  if (info == nullptr) return std::nullopt;
  const ASN1_OCTET_STRING* octets = nullptr;
  X509_SIG_get0(info.get(), nullptr, &octets);
  const std::string_view data = as_text(
      {ASN1_STRING_get0_data(octets), static_cast<std::size_t>(ASN1_STRING_length(octets))});
  if (data.size() <= 2 * sha1_bytes) return std::nullopt;
  const std::string secret = jks_password(password);
  std::string mask(data.substr(0, sha1_bytes));
  std::string key(data.substr(sha1_bytes, data.size() - 2 * sha1_bytes));
  for (std::size_t i = 0; i < key.size(); ++i) {
    if (i % sha1_bytes == 0) mask = sha1_of(mask.insert(0, secret));
    key[i] = static_cast<char>(key[i] ^ mask[i % sha1_bytes]);
  }
  if (!data.ends_with(sha1_of(secret + key))) return std::nullopt;
  return key;
}

// Leaves the keys encrypted. Returns false for an unknown kind of entry.
bool read_jks_entry(protocol::Reader& reader, std::uint32_t format_version,
                    StoreContents& contents) {
  const std::uint32_t tag = reader.uint32();
  if (tag != jks_key_entry && tag != jks_trusted_entry) return false;
  reader.skip(reader.uint16());       // alias
  reader.skip(sizeof(std::int64_t));  // creation time
  std::uint32_t certificate_count = 1;
  if (tag == jks_key_entry) {
    contents.keys.emplace_back(as_text(reader.view(reader.uint32())));
    certificate_count = reader.uint32();
  }
  for (std::uint32_t i = 0; i < certificate_count && !reader.failed(); ++i) {
    if (format_version == 2) reader.skip(reader.uint16());  // "X.509"
    (i == 0 ? contents.trusted : contents.issuers)
        .emplace_back(as_text(reader.view(reader.uint32())));
  }
  return true;
}

}  // namespace

bool is_jks(std::string_view bytes) {
  return bytes.starts_with(jks_magic) || bytes.starts_with(jceks_magic);
}

Result<StoreContents> read_jks(std::string_view bytes, const StoreAccess& access) {
  protocol::Reader reader(as_bytes(bytes));
  reader.skip(jks_magic.size());
  const std::uint32_t format_version = reader.uint32();
  bool is_known = format_version == 1 || format_version == 2;
  StoreContents contents;
  for (std::uint32_t left = reader.uint32(); left > 0 && is_known && !reader.failed(); --left)
    is_known = read_jks_entry(reader, format_version, contents);
  if (bytes.starts_with(jceks_magic) && (access.reads_keys || !is_known))
    return invalid_argument(
        "is a JCEKS key store; convert it with keytool -importkeystore -deststoretype PKCS12");
  const std::string body(bytes.substr(0, reader.offset()));
  const std::string_view digest = as_text(reader.view(sha1_bytes));
  if (reader.failed() || !is_known) return invalid_argument("is a damaged or truncated JKS store");
  if (!access.password.empty() &&
      digest != sha1_of(jks_password(access.password) + "Mighty Aphrodite" + body))
    return invalid_argument("fails its integrity check; check " + access.password_setting());
  if (!access.reads_keys) contents.keys.clear();
  for (std::string& key : contents.keys) {
    std::optional<std::string> plain = decrypt_jks_key(key, access.key_password);
    if (!plain) plain = decrypt_jks_key(key, access.password);
    if (!plain)
      return invalid_argument("has a key that cannot be decrypted; check ssl.key.password");
    key = std::move(*plain);
  }
  return contents;
}

}  // namespace fencepost::client
