#include "tools/serve/own_address.h"

#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>

#include <algorithm>
#include <asio/ip/address_v4.hpp>
#include <asio/ip/host_name.hpp>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <iterator>
#include <sstream>
#include <vector>

namespace fencepost::tools {

namespace {

std::vector<std::string> network_addresses() {
  std::vector<std::string> addresses;
  ifaddrs* interfaces = nullptr;
  if (::getifaddrs(&interfaces) != 0) return addresses;
  for (const ifaddrs* it = interfaces; it != nullptr; it = it->ifa_next) {
    if (it->ifa_addr == nullptr || it->ifa_addr->sa_family != AF_INET) continue;
    if ((it->ifa_flags & (IFF_UP | IFF_LOOPBACK)) != IFF_UP) continue;
    sockaddr_in address{};
    std::memcpy(&address, it->ifa_addr, sizeof address);
    addresses.push_back(asio::ip::address_v4(ntohl(address.sin_addr.s_addr)).to_string());
  }
  ::freeifaddrs(interfaces);
  return addresses;
}

bool is_in_hosts_file(const std::string& address, const std::string& name) {
  std::ifstream hosts("/etc/hosts");
  for (std::string line; std::getline(hosts, line);) {
    std::istringstream stream(line);
    const std::vector<std::string> words{std::istream_iterator<std::string>(stream), {}};
    if (!words.empty() && words.front() == address && std::ranges::count(words, name) > 0)
      return true;
  }
  return false;
}

// Docker names a container after its id, and Kubernetes has no DNS entry for a pod's name.
bool is_generated_host_name(const std::string& name) {
  constexpr std::size_t container_id_size = 12;
  return std::getenv("KUBERNETES_SERVICE_HOST") != nullptr ||
         (name.size() == container_id_size &&
          name.find_first_not_of("0123456789abcdef") == std::string::npos);
}

}  // namespace

std::string own_host_name() {
  asio::error_code error;
  const std::string name = asio::ip::host_name(error);
  return error ? "localhost" : name;
}

std::string container_address() {
  const std::vector<std::string> addresses = network_addresses();
  if (addresses.empty()) return "127.0.0.1";
  std::string name = own_host_name();
  const auto has_name = [&name](const std::string& it) { return is_in_hosts_file(it, name); };
  const bool is_useful = addresses.size() > 1 || !is_generated_host_name(name);
  return is_useful && std::ranges::any_of(addresses, has_name) ? name : addresses.front();
}

}  // namespace fencepost::tools
