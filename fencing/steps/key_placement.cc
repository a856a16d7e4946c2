#include "fencing/steps/key_placement.h"

#include <format>

#include "protocol/base/terminal_text.h"

namespace fencepost::fencing {

namespace {

constexpr std::size_t stored_keys_max = 64;
constexpr std::size_t witness_bytes_max = 100;

}  // namespace

void KeyPlacement::begin() {
  has_state_ = state_.application_keys() > 0;
  partitions_ = 0;
}

// Without the stored keys, a restart would pass the key that has stopped the Processor.
void KeyPlacement::note_partitions(std::int32_t count) {
  // Whoever accepts added partitions has accepted keys in two of them.
  if (count == partitions_ || options_.input_partitioners.empty() ||
      options_.owner.safety.on_added_partitions == AddedPartitions::warn)
    return;
  partitions_ = count;
  std::vector<std::string_view> keys = state_.table.sample_keys(stored_keys_max);
  std::erase(keys, watermark_key);
  unsigned stored = 0;
  for (const std::string_view key : keys) stored = rule_out(stored, key);
  // Keys that fit no single one, as after an accepted growth, say nothing about new keys.
  if (stored == all()) return;
  for (const std::string_view key : keys) admit(key);
}

std::optional<MisplacedKey> KeyPlacement::narrow(std::string_view key, std::int64_t offset) {
  if (admit(key)) return std::nullopt;
  return MisplacedKey{{.cause = EventCause::misplaced_key,
                       .detail = describe(key) + placement_advice,
                       .action = EventAction::failed,
                       .offset = offset,
                       .key = std::string(key)},
                      partitions_};
}

// librdkafka treats an empty key as none, and sends it anywhere.
unsigned KeyPlacement::rule_out(unsigned known, std::string_view key) const {
  unsigned bit = 1;
  for (const InputPartitioner& it : options_.input_partitioners) {
    if ((known & bit) == 0 && !key.empty() &&
        client::partition_by(it.partitioner, key, partitions_) != options_.owner.input.partition)
      known |= bit;
    bit <<= 1U;
  }
  return known;
}

bool KeyPlacement::admit(std::string_view key) {
  const unsigned known = ruled_out_.bits();
  const unsigned bits = rule_out(known, key);
  return bits == known ||
         ruled_out_.add(bits, std::format("key '{}' in partition {}",
                                          escape_controls(key.substr(0, witness_bytes_max)),
                                          options_.owner.input.partition));
}

std::string KeyPlacement::describe(std::string_view key) const {
  std::string text =
      std::format("it is in partition {} of {}", options_.owner.input.partition, partitions_);
  unsigned bit = 1;
  for (const InputPartitioner& it : options_.input_partitioners) {
    const int place = client::partition_by(it.partitioner, key, partitions_).value_or(-1);
    text += std::format("; {} ({}) ", it.name, it.default_of) +
            (place == options_.owner.input.partition
                 ? "fits it, but not the earlier " + ruled_out_.witness_of(bit)
                 : std::format("puts it in partition {}", place));
    bit <<= 1U;
  }
  if (rule_out(0, key) != all())
    text +=
        ". If your partitioner fits this key, the earlier one is misplaced, and has state already";
  return text;
}

}  // namespace fencepost::fencing
