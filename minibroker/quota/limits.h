// Which of the quotas that are set limits a client: the most specific one that fits its user and
// its client id (KIP-546), or its address (KIP-612).
#pragma once

#include <compare>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace fencepost::minibroker {

// Whom a quota is for: names by Kafka's types ("user", "client-id", "ip"); no name is the default.
using QuotaEntity = std::map<std::string, std::optional<std::string>>;
// Values by Kafka's keys ("producer_byte_rate").
using ClientQuotas = std::map<QuotaEntity, std::map<std::string, double>>;

}  // namespace fencepost::minibroker

namespace fencepost::minibroker::quota {

constexpr const char *user_type = "user", *client_id_type = "client-id", *ip_type = "ip";

constexpr std::string_view producer_byte_rate = "producer_byte_rate";
constexpr std::string_view consumer_byte_rate = "consumer_byte_rate";
constexpr std::string_view request_percentage = "request_percentage";
constexpr std::string_view controller_mutation_rate = "controller_mutation_rate";
constexpr std::string_view connection_creation_rate = "connection_creation_rate";

// What is counted together: under a quota for a user, all of his clients.
struct Account {
  std::string_view quota;
  std::string user;       // or address; empty: the quota is for client ids
  std::string client_id;  // empty: the quota is for users
  auto operator<=>(const Account&) const = default;
};

struct Limit {
  Account account;
  double per_second = 0;
};

// Nothing for who may do as he likes. A client without an id has only the quotas of its user.
std::optional<Limit> limit_of_client(const ClientQuotas& quotas, std::string_view quota,
                                     const std::string& user, const std::string& client_id);
std::optional<Limit> limit_of_address(const ClientQuotas& quotas, const std::string& address);

// The one way to write an address, or "localhost"; nothing for what is neither.
std::optional<std::string> canonical_address(const std::string& host);

}  // namespace fencepost::minibroker::quota
