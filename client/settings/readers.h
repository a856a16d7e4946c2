// Turns settings into the options of the coroutine classes, for every role. A key that the reader's
// role does not have leaves the option as it is. Check the reader's error() before using a result.
#pragma once

#include <optional>
#include <vector>

#include "client/consumer/fetcher.h"
#include "client/group/group_membership.h"
#include "client/network/tcp_transport.h"
#include "client/producer/transactional_producer.h"
#include "client/settings/settings.h"

namespace fencepost::client {

enum class OffsetReset { earliest, latest, none };

// Empty if bootstrap.servers is not set.
std::vector<Address> read_bootstrap(SettingReader& reader);
ConnectionOptions read_connection(SettingReader& reader);
// For a client that runs for long.
ClusterClientOptions read_cluster(SettingReader& reader);
// Reads the certificate files. Nothing without TLS.
std::optional<TlsOptions> read_tls(SettingReader& reader);
// With TLS, the proxy and the connect timeout.
TcpTransport read_transport(SettingReader& reader);
TransactionalProducerOptions read_producer(SettingReader& reader);
// Without topics, and without max_poll_interval, which only a client that polls may set.
GroupMembershipOptions read_membership(SettingReader& reader);
FetcherOptions read_fetcher(SettingReader& reader);
OffsetReset read_offset_reset(SettingReader& reader);
Duration read_metadata_max_age(SettingReader& reader);

}  // namespace fencepost::client
