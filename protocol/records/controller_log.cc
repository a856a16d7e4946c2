#include "protocol/records/controller_log.h"

#include "protocol/codec_walk.h"

namespace fencepost::protocol {

template struct Codec<UnregisterBrokerRecord>;
template struct Codec<FenceBrokerRecord>;
template struct Codec<UnfenceBrokerRecord>;
template struct Codec<DelegationTokenRecord>;
template struct Codec<NoOpRecord>;
template struct Codec<ZkMigrationStateRecord>;
template struct Codec<BeginTransactionRecord>;
template struct Codec<EndTransactionRecord>;
template struct Codec<AbortTransactionRecord>;
template struct Codec<RemoveDelegationTokenRecord>;
template struct Codec<ClearElrRecord>;

}  // namespace fencepost::protocol
