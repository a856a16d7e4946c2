// Renewed TLS files, and the system's lowest protocol version.
#include <openssl/conf.h>
#include <openssl/pem.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "client/settings/configuration.h"
#include "client/settings/openssl_objects.h"
#include "tests/certificates.h"

#include "tests/catch.h"

namespace fencepost::client {

namespace {

namespace tls = protocol::tls;

// A client whose files are in a folder, and a broker that demands its certificate.
class RenewalWorld {
 public:
  RenewalWorld() {
    REQUIRE(::mkdtemp(folder.data()) != nullptr);
    put("ca", authority.certificate);
    put("certificate", old.certificate);
    put("key", old.private_key);
    set("security.protocol=SSL");
    for (const char* it : {"ca", "certificate", "key"})
      set("ssl." + std::string(it) + ".location=" + folder + "/" + it);
  }
  ~RenewalWorld() {
    std::error_code ignored;
    std::filesystem::remove_all(folder, ignored);
  }

 protected:
  void put(const std::string& name, const std::string& text) const {
    std::ofstream(folder + "/" + name) << text;
  }
  void set(const std::string& setting) { REQUIRE(configuration.set(setting).ok()); }
  [[nodiscard]] tls::Context broker_of(const tests::Certificate& issuer,
                                       bool has_1_3 = true) const {
    const tests::Certificate own = tests::make_certificate(issuer, "broker", "DNS:broker");
    tls::ContextSettings settings{
        own.certificate, own.private_key, {}, authority.certificate, tls::ClientAuth::required};
    settings.allows_tls_1_3 = has_1_3;
    return tls::Context::make(tls::Context::Side::server, settings).value();
  }
  // Whom the broker sees on a new connection.
  std::string connect() {
    if (!options) options = configuration.tls().value();
    tls::Context context = options->context;
    warning = options->renew(context);
    tls::Session near(context, "broker");
    tls::Session far(broker);
    for (int flights = 0; flights < 3; ++flights)
      if (!far.receive(near.take_output()) || !near.receive(far.take_output())) return "nobody";
    return far.peer_name();
  }

  std::string folder = std::filesystem::temp_directory_path() / "fencepost-tls-XXXXXX";
  tests::Certificate authority = tests::make_authority("authority");
  tests::Certificate old = tests::make_certificate(authority, "old", "");
  tests::Certificate renewed = tests::make_certificate(authority, "new", "");
  tls::Context broker = broker_of(authority);
  Configuration configuration;
  std::optional<TlsOptions> options;
  std::string warning;
};

}  // namespace

TEST_CASE_METHOD(RenewalWorld, "A renewed certificate is used once its key is there", "[tls]") {
  if (GENERATE(false, true)) {
    set("config.providers=dir");
    set("config.providers.dir.class=org.apache.kafka.common.config.provider."
        "DirectoryConfigProvider");
    set("ssl.keystore.certificate.chain=${dir:" + folder + ":certificate}");
    set("ssl.keystore.key=${dir:" + folder + ":key}");
  }
  CHECK(connect() == "CN=old");
  put("certificate", renewed.certificate);
  CHECK(connect() == "CN=old");
  CHECK(warning.find("does not belong") != std::string::npos);
  std::filesystem::remove(folder + "/key");
  CHECK(connect() == "CN=old");
  put("key", renewed.private_key);
  CHECK(connect() == "CN=new");
  CHECK(warning.empty());
}

TEST_CASE_METHOD(RenewalWorld, "A renewed CA file or folder replaces the old one", "[tls]") {
  const std::string file = GENERATE("ca", "ca.pem");
  if (file != "ca") set("ssl.ca.location=" + folder);
  put(file, authority.certificate);
  CHECK(connect() == "CN=old");
  const tests::Certificate next = tests::make_authority("next");
  put(file, next.certificate);
  CHECK(connect() == "nobody");
  broker = broker_of(next);
  CHECK(connect() == "CN=old");
}

TEST_CASE_METHOD(RenewalWorld, "A half-written file keeps the old ones, with a warning", "[tls]") {
  const std::string file = GENERATE("ca", "certificate", "key");
  REQUIRE(connect() == "CN=old");
  put("certificate", renewed.certificate);
  put("key", renewed.private_key);
  const std::string before = file == "key" ? "" : renewed.certificate;
  const std::string last = file == "key" ? renewed.private_key : authority.certificate;
  for (std::size_t size = 1; size + 1 < last.size();
       size += size < 30 || size + 90 > last.size() ? 4U : 60U) {
    CAPTURE(file, size);
    put(file, before + last.substr(0, size));
    REQUIRE(connect() == "CN=old");
    REQUIRE_FALSE(warning.empty());
  }
  put(file, before + last);
  CHECK(connect() == "CN=new");
}

TEST_CASE_METHOD(RenewalWorld, "A half-written file in a CA folder keeps its old certificate",
                 "[tls]") {
  set("ssl.ca.location=" + folder);
  put("a.pem", authority.certificate);
  put("b.pem", tests::make_authority("other").certificate);
  REQUIRE(connect() == "CN=old");
  put("a.pem", authority.certificate.substr(0, GENERATE(0U, 200U)));
  CHECK(connect() == "CN=old");
  CHECK(warning.find("a.pem") != std::string::npos);
  std::filesystem::remove(folder + "/a.pem");
  CHECK(connect() == "nobody");
}

TEST_CASE_METHOD(RenewalWorld, "A certificate is not used before its time", "[tls]") {
  REQUIRE(connect() == "CN=old");
  const std::string pem = renewed.certificate + authority.private_key;
  const OpensslPointer<BIO> bio(BIO_new_mem_buf(pem.c_str(), -1), &BIO_free_all);
  const OpensslPointer<X509> early(PEM_read_bio_X509(bio.get(), nullptr, nullptr, nullptr),
                                   &X509_free);
  const OpensslPointer<EVP_PKEY> key(PEM_read_bio_PrivateKey(bio.get(), nullptr, nullptr, nullptr),
                                     &EVP_PKEY_free);
  X509_gmtime_adj(X509_getm_notBefore(early.get()), 3'600);
  REQUIRE(X509_sign(early.get(), key.get(), EVP_sha256()) > 0);
  put("certificate", to_der(early.get(), &i2d_X509));
  put("key", renewed.private_key);
  CHECK(connect() == "CN=old");
  CHECK(warning.find("not valid yet") != std::string::npos);
}

TEST_CASE_METHOD(RenewalWorld, "The system's MinProtocol is never lowered", "[tls]") {
  broker = broker_of(authority, false);
  const auto demand = [this](const std::string& version) {
    put("openssl.cnf", "openssl_conf=a\n[a]\nssl_conf=b\n[b]\nsystem_default=c\n[c]\nMinProtocol=" +
                           version + "\n");
    REQUIRE(CONF_modules_load_file((folder + "/openssl.cnf").c_str(), nullptr, 0) == 1);
    options.reset();
  };
  demand("TLSv1.3");
  CHECK(connect() == "nobody");
  set("ssl.enabled.protocols=TLSv1.2");
  CHECK_FALSE(configuration.tls().ok());
  demand("TLSv1.2");
  CHECK(connect() == "CN=old");
}

}  // namespace fencepost::client
