// Leaves a record for each of three partitions to the destructor of a global producer.
// usage: at_exit KEY=VALUE...
#include <dlfcn.h>
#include <openssl/ssl.h>
#include <cstdio>
#include <memory>

#include "client/producer.h"

using namespace fencepost::client;

namespace {

std::unique_ptr<Producer> producer;
bool has_main_begun = false;

}  // namespace

// Before version 0.20, cpp-httplib initializes OpenSSL as it is loaded. That would hide the fault.
extern "C" int OPENSSL_init_ssl(std::uint64_t opts, const OPENSSL_INIT_SETTINGS* settings) {
  if (!has_main_begun) return 1;
  return reinterpret_cast<decltype(&OPENSSL_init_ssl)>(dlsym(RTLD_NEXT, "OPENSSL_init_ssl"))(
      opts, settings);
}

int main(int argc, char** argv) {
  has_main_begun = true;
  OPENSSL_init_ssl(0, nullptr);  // as another library of the application may
  producer = std::make_unique<Producer>(ClientOptions{.settings = {argv + 1, argv + argc}});
  for (int partition = 0; partition < 3; ++partition)
    producer->send(
        {.topic = "out", .value = std::string(10'000, 'x'), .partition = partition},
        [](const DeliveryReport& it) { std::puts(it.status ? "ok" : it.status.text.c_str()); });
}
