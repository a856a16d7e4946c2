#include "client/settings/tls_settings.h"

#include <openssl/err.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "client/settings/key_store.h"
#include "client/text/text_file.h"
#include "protocol/base/text.h"

namespace fencepost::client {

namespace {

// Java accepts inline PEM with any white space between the markers, but OpenSSL needs lines. A
// block with headers (Proc-Type) is left as it is.
std::string in_lines(std::string_view pem) {
  constexpr std::string_view dashes = "-----";
  constexpr std::string_view white_space = " \t\r\n\f";
  constexpr std::size_t line_max = 64;
  std::string out;
  for (bool is_marker = false; !pem.empty(); is_marker = !is_marker) {
    const std::size_t end = std::min(pem.find(dashes), pem.size());
    const std::string_view part = trimmed(pem.substr(0, end));
    pem.remove_prefix(std::min(end + dashes.size(), pem.size()));
    if (is_marker || part.find(':') != std::string_view::npos) {
      const std::string_view around = is_marker ? dashes : std::string_view();
      out.append(around).append(part).append(around).append("\n");
      continue;
    }
    std::size_t count = 0;
    for (const char letter : part) {
      if (white_space.find(letter) != std::string_view::npos) continue;
      out += letter;
      if (++count % line_max == 0) out += '\n';
    }
    if (count % line_max != 0) out += '\n';
  }
  return out;
}

Setting store_setting(SettingReader& reader, SettingReader::Names names) {
  Setting setting = reader.last_of(names);
  if (reader.settings().on_file && setting.name.ends_with(".location"))
    reader.settings().on_file(setting.value);
  return setting;
}

Result<std::string> store_bytes(const Setting& setting) {
  if (setting.name.ends_with(".location")) return read_setting_file(setting.value, setting.name);
  return in_lines(setting.value);
}

Error store_error(const Setting& setting, const std::string& problem) {
  const std::string file =
      setting.name.ends_with(".location") ? ": the file " + quoted_value(setting.value) : "";
  return invalid_argument(setting.name + file + " " + problem);
}

// The names that `openssl rehash` gives to certificates, such as 9d66eef0.0.
bool is_hashed_name(const std::filesystem::path& path) {
  const std::string name = path.filename();
  return name.find_first_not_of("0123456789abcdef") == 8 && name[8] == '.' &&
         parse_number<unsigned>(name.substr(9)).has_value();
}

// In a hashed folder OpenSSL trusts only the hashed names, so we do the same.
Result<std::string> read_authority_folder(const Setting& setting,
                                          std::map<std::string, std::string>& by_file) {
  std::set<std::filesystem::path> files;
  std::error_code failure;
  for (std::filesystem::directory_iterator it(setting.value, failure), end; it != end;
       it.increment(failure))
    if (it->is_regular_file(failure)) files.insert(it->path());
  const bool is_hashed = std::ranges::any_of(files, is_hashed_name);
  const std::string folder = setting.name + ": the folder " + quoted_value(setting.value);
  std::string pem;
  for (const std::filesystem::path& path : files) {
    const std::string extension = lower_case(path.extension().string());
    const bool is_certificate = extension == ".pem" || extension == ".crt" || extension == ".cer";
    if (!(is_hashed ? is_hashed_name(path) : is_certificate)) continue;
    const Result<std::string> bytes = read_setting_file(path, setting.name);
    const Result<std::string> certificates = bytes ? read_trust_store(*bytes, "") : bytes;
    by_file[path] = certificates ? *certificates : "";
    if (certificates) pem.append(*certificates).append("\n");
    if (pem.size() > setting_bytes_max) return invalid_argument(folder + " holds more than 16 MiB");
  }
  if (pem.empty()) return invalid_argument(folder + " holds no readable certificate");
  return pem;
}

Result<std::string> read_authorities(SettingReader& reader,
                                     std::map<std::string, std::string>& by_file) {
  const Setting store =
      store_setting(reader, {"ssl.truststore.certificates", "ssl.truststore.location"});
  if (store.value.empty() || (store.name == "ssl.ca.location" && store.value == "probe"))
    return std::string();
  std::error_code failure;
  if (store.name.ends_with(".location") && std::filesystem::is_directory(store.value, failure))
    return read_authority_folder(store, by_file);
  Result<std::string> bytes = store_bytes(store);
  if (!bytes) return bytes;
  const bool has_password = is_jks(*bytes) || is_pkcs12(*bytes);
  Result<std::string> pem =
      read_trust_store(*bytes, has_password ? reader.text({"ssl.truststore.password"}) : "");
  if (!pem) return store_error(store, pem.error().text);
  return pem;
}

Result<ClientIdentity> read_identity_part(const Setting& store, const StoreAccess& access,
                                          const std::string& authorities) {
  const Result<std::string> bytes = store_bytes(store);
  if (!bytes) return bytes.error();
  Result<ClientIdentity> identity = read_key_store(*bytes, access, authorities);
  if (!identity) return store_error(store, identity.error().text);
  return identity;
}

Result<ClientIdentity> read_identity(SettingReader& reader, const std::string& authorities) {
  const Setting chain = store_setting(
      reader,
      {"ssl.keystore.certificate.chain", "ssl.certificate.location", "ssl.keystore.location"});
  if (chain.value.empty()) return ClientIdentity();
  if (chain.name == "ssl.keystore.location" &&
      upper_case(reader.text({"ssl.keystore.type"})) == "PKCS11")
    return invalid_argument("ssl.keystore.type PKCS11 is not supported; use JKS, PKCS12 or PEM");
  const Setting key =
      store_setting(reader, {"ssl.keystore.key", "ssl.key.location", "ssl.keystore.location"});
  const StoreAccess access{reader.text({"ssl.keystore.password"}),
                           reader.text({"ssl.key.password"}), true};
  Result<ClientIdentity> identity = read_identity_part(chain, access, authorities);
  if (!identity) return identity;
  if (!key.value.empty() && key.value != chain.value) {
    Result<ClientIdentity> other = read_identity_part(key, access, authorities);
    if (!other) return other;
    if (other->private_key.empty()) return store_error(key, "holds no private key");
    identity->private_key = std::move(other->private_key);
  }
  // Java accepts a key store without a key entry, and then presents no certificate.
  if (identity->certificate_chain.empty() == identity->private_key.empty()) return identity;
  return store_error(chain, identity->private_key.empty()
                                ? "has no private key; set ssl.key.location"
                                : "holds no certificate");
}

}  // namespace

Result<TlsSettings> read_tls_settings(const Settings& settings) {
  SettingReader reader(settings);
  TlsSettings tls;
  protocol::tls::ContextSettings& context = tls.context;
  context.authorities = reader.take(read_authorities(reader, tls.authority_files));
  ClientIdentity identity = reader.take(read_identity(reader, context.authorities));
  ERR_clear_error();  // left by probing formats and passwords
  context.certificate_chain = std::move(identity.certificate_chain);
  context.private_key = std::move(identity.private_key);
  if (const Setting lists = store_setting(reader, {"ssl.crl.location"}); !lists.value.empty()) {
    context.revocation_lists = plain_lines(reader.take(store_bytes(lists)));
    if (context.revocation_lists.empty()) reader.fail(store_error(lists, "is empty"));
  }
  context.cipher_suites = reader.text({"ssl.cipher.suites"});
  context.curves = reader.text({"ssl.curves.list"});
  context.signature_algorithms = reader.text({"ssl.sigalgs.list"});
  const std::string versions = upper_case(reader.text({"ssl.enabled.protocols"}));
  context.allows_tls_1_2 = versions.find("TLSV1.2") != std::string::npos;
  context.allows_tls_1_3 = versions.find("TLSV1.3") != std::string::npos;
  context.verifies_server = reader.boolean("enable.ssl.certificate.verification");
  const Setting identification = reader.last_of({"ssl.endpoint.identification.algorithm"});
  tls.verifies_host = identification.order == 0 || upper_case(identification.value) == "HTTPS";
  if (!reader.error()) return tls;
  return Error{
      reader.error()->kind,
      reader.error()->text + reader.backslash_hint({"ssl.truststore.password",
                                                    "ssl.keystore.password", "ssl.key.password"})};
}

}  // namespace fencepost::client
