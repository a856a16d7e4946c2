#include "client/settings/tls_files.h"

#include <openssl/err.h>
#include <openssl/pem.h>

#include <filesystem>

#include "client/settings/openssl_objects.h"
#include "client/text/text_file.h"
#include "protocol/base/text.h"

namespace fencepost::client {

namespace {

std::size_t digest_of_file(const std::string& path) {
  const Result<std::string> bytes = read_setting_file(path, "");
  return bytes ? std::hash<std::string>()(path + *bytes) : 0;
}

// By content, because a copy can keep the old time and size. Nothing for what can be read only
// once.
std::optional<std::size_t> digest_of_path(const std::string& path) {
  std::error_code failure;
  if (std::filesystem::is_other(path, failure)) return std::nullopt;
  if (!std::filesystem::is_directory(path, failure)) return digest_of_file(path);
  std::size_t sum = 0;
  for (std::filesystem::directory_iterator it(path, failure), end; it != end; it.increment(failure))
    if (it->is_regular_file(failure)) sum += digest_of_file(it->path());
  return sum;
}

// OpenSSL would use the certificates before the cut, and drop the rest of a chain or a bundle.
bool ends_inside_pem_block(std::string_view pem) {
  constexpr std::string_view begin = "-----BEGIN ";
  constexpr std::string_view end = "-----END ";
  pem = trimmed(pem);
  if (pem.empty()) return false;
  const std::size_t last_end = pem.find(end, pem.rfind(begin));
  return last_end == std::string_view::npos ||
         pem.find("-----", last_end + end.size()) == std::string_view::npos ||
         begin.starts_with(pem.substr(pem.rfind('\n') + 1));
}

bool is_cut(const std::string& before, const std::string& now) {
  return now != before && (now.empty() || ends_inside_pem_block(now));
}

// A certificate may be issued ahead of its time, or by a CA whose clock is ahead.
bool is_not_valid_yet(const std::string& chain) {
  const OpensslPointer<BIO> bio(BIO_new_mem_buf(chain.data(), static_cast<int>(chain.size())),
                                &BIO_free_all);
  std::string no_password;  // a null one would make OpenSSL prompt on the terminal
  const OpensslPointer<X509> leaf(
      PEM_read_bio_X509_AUX(bio.get(), nullptr, nullptr, no_password.data()), &X509_free);
  ERR_clear_error();
  return leaf != nullptr && X509_cmp_current_time(X509_get0_notBefore(leaf.get())) > 0;
}

// A folder's reader passes over a file without a certificate, even if it has had one until now.
Result<void> check_authority_files(const TlsSettings& old, const TlsSettings& renewed) {
  for (const auto& [path, pem] : renewed.authority_files) {
    const auto before = old.authority_files.find(path);
    if (before != old.authority_files.end() && is_cut(before->second, pem))
      return invalid_argument("the CA file " + quoted_value(path) + " is incomplete");
  }
  return {};
}

Result<void> check_renewal(const protocol::tls::ContextSettings& old,
                           const protocol::tls::ContextSettings& renewed) {
  if (renewed.certificate_chain != old.certificate_chain &&
      is_not_valid_yet(renewed.certificate_chain))
    return invalid_argument("the client's certificate is not valid yet");
  if (is_cut(old.certificate_chain, renewed.certificate_chain))
    return invalid_argument("the client's certificate chain is incomplete");
  if (is_cut(old.authorities, renewed.authorities))
    return invalid_argument("the trusted certificates are incomplete");
  return {};
}

}  // namespace

Result<std::shared_ptr<TlsFiles>> TlsFiles::open(const Settings& settings) {
  auto files = std::make_shared<TlsFiles>();
  files->settings_ = settings;
  files->settings_.token_source = nullptr;  // it must end with its client
  files->settings_.on_file = [&digests = files->digests_](const std::string& path) {
    digests.emplace(path, digest_of_path(path));
  };
  if (const Result<void> loaded = files->load(); !loaded) return loaded.error();
  return files;
}

Result<void> TlsFiles::load() {
  using protocol::tls::Context;
  digests_.clear();
  Result<TlsSettings> read = read_tls_settings(settings_);
  if (!read) return read.error();
  if (current_.loaded != nullptr) {
    const TlsSettings& old = current_.loaded->settings;
    if (Result<void> whole = check_authority_files(old, *read); !whole) return whole;
    if (Result<void> usable = check_renewal(old.context, read->context); !usable) return usable;
  }
  Result<Context> context = Context::make(Context::Side::client, read->context);
  if (!context) return context.error();
  current_ = {std::make_shared<const Loaded>(Loaded{std::move(*read), std::move(*context)}), ""};
  return {};
}

TlsFiles::Current TlsFiles::current() {
  const std::lock_guard lock(mutex_);
  bool needs_load = !current_.problem.empty();  // a failed read need not be the file's fault
  for (const auto& [path, digest] : digests_) {
    const std::optional<std::size_t> now = digest ? digest_of_path(path) : std::nullopt;
    if (!now) return current_;
    needs_load = needs_load || now != digest;
  }
  if (const Result<void> loaded = needs_load ? load() : Result<void>(); !loaded)
    current_.problem = "the changed TLS files cannot be used, so the previous ones stay in use: " +
                       loaded.error().text;
  return current_;
}

}  // namespace fencepost::client
