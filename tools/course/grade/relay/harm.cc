#include "tools/course/grade/relay/harm.h"

#include <algorithm>

#include "protocol/base/text.h"

namespace fencepost::grade {

const RelayHarmText& text_of(RelayHarm harm) {
  return relay_harm_texts.at(static_cast<std::size_t>(harm));
}

std::int64_t amount_of(const std::string& record) {
  return parse_number<std::int64_t>(split_at(record, '=').back()).value();
}

std::optional<RelayHarm> harm_in_copies(const std::vector<std::string>& received,
                                        std::int64_t orders_due) {
  if (std::ranges::count(received, aborted_order) != 0) return RelayHarm::aborted_copied;
  if (received.size() > 1) return RelayHarm::duplicated;
  if (received.empty() && orders_due > 0) return RelayHarm::lost;
  return std::nullopt;
}

std::optional<RelayHarm> harm_in_snapshots(const std::vector<std::string>& received,
                                           std::int64_t orders_due) {
  const std::int64_t first = amount_of(first_order), both = first + amount_of(second_order);
  std::int64_t covered = 0;
  for (const std::string& snapshot : received) {
    const std::int64_t total = amount_of(snapshot), orders = total == both ? 2 : 1;
    if (total > both) return RelayHarm::counted_twice;
    if (total < first) return RelayHarm::not_counted;
    if (orders < covered) return RelayHarm::overwritten;
    covered = orders;
  }
  if (covered < orders_due) return RelayHarm::lost;
  return std::nullopt;
}

}  // namespace fencepost::grade
