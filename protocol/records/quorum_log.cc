#include "protocol/records/quorum_log.h"

#include "protocol/codec_walk.h"

namespace fencepost::protocol {

template struct Codec<RegisterControllerRecord>;
template struct Codec<UnregisterControllerRecord>;
template struct Codec<KRaftVersionRecord>;
template struct Codec<VotersRecord>;

}  // namespace fencepost::protocol
