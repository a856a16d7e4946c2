// What a torture must have exercised before it may pass. Every claim holds of an empty log, so the
// claims alone would pass a cluster that never recovers. Pure, like claims.h.
#pragma once

#include <string>
#include <vector>

#include "tools/torture/input.h"
#include "tools/torture/outages.h"

namespace fencepost::tools {

// Whether the error is one that an outage causes, and outages with their recovery cover all the
// time for which the write was tried.
bool is_excused(const FailedWrite& write, const std::vector<Outage>& outages);

// For each partition, the offset of the first event that was sent after the last outage and was
// acknowledged, or -1.
std::vector<std::int64_t> offsets_after(const std::vector<Outage>& outages, const SentInput& sent);

// Whether more input could still turn an unknown result into a pass.
bool needs_more_input(const std::vector<Outage>& outages, const SentInput& sent);

// One sentence for each reason why the result is unknown. `committed` has the group's offset in
// each partition.
std::vector<std::string> missing_evidence(const std::vector<Outage>& outages, const SentInput& sent,
                                          const std::vector<std::int64_t>& committed);

}  // namespace fencepost::tools
