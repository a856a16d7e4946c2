// The verdict on the input's partition count, for each kind of evidence. The input has 4
// partitions.
#include "fencing/partition/count_rule.h"

#include "tests/catch.h"

namespace fencepost::fencing {

namespace {

const Uuid present_input = parse_uuid("AAAAAAAAAAAAAAAAAAAAAg").value();
const Uuid earlier_input = parse_uuid("AAAAAAAAAAAAAAAAAAAAAw").value();

CommittedState state_for(std::int32_t partitions, std::int64_t keys = 0) {
  return {.digest = {keys, 1}, .flush_number = 1, .input_partitions = partitions};
}

std::string metadata_for(const Uuid& input, std::int32_t partitions, std::int64_t keys = 0) {
  return to_offset_metadata({input}, state_for(partitions, keys));
}

CountCheck check_of(CountFacts facts) {
  facts.input_id = present_input;
  facts.partitions = 4;
  return judge_count(facts).check;
}

CountCheck check_beside_unread(CountFacts facts) {
  facts.copies.try_emplace(0);
  facts.is_used = true;
  facts.unread = "state-1 has no leader";
  return check_of(facts);
}

}  // namespace

TEST_CASE("Only offsets with keys, or with an accepted count, save the search", "[count]") {
  CHECK(check_of({.offsets = {state_for(4), state_for(4, 1)}}) == CountCheck::fits);
  CHECK(check_of({.offsets = {{.is_count_accepted = true}}}) == CountCheck::accepted);
  CHECK(check_of({.offsets = {state_for(4)}}) == CountCheck::unknown);
  CHECK(check_of({}) == CountCheck::unknown);
}

TEST_CASE("The lowest snapshot partition with keys decides the count", "[count]") {
  const std::string fitting = metadata_for(earlier_input, 4, 1);
  const std::string wider = metadata_for(earlier_input, 8, 1);
  CHECK(check_of({.copies = {{0, fitting}, {7, wider}}}) == CountCheck::fits);
  CHECK(check_of({.offsets = {state_for(4)},
                  .copies = {{0, metadata_for(present_input, 4)}, {7, wider}}}) ==
        CountCheck::moves_keys);
  CHECK(check_of({.copies = {{1, metadata_for(present_input, 2, 1)}}}) == CountCheck::moves_keys);
  // A topic cannot shrink, so the brokers may not list its new partitions yet.
  CHECK(check_of({.copies = {{1, metadata_for(present_input, 8, 1)}}}) == CountCheck::unknown);
}

TEST_CASE("A partition without keys objects only to growth that the offsets do not judge",
          "[count]") {
  const std::string narrower = metadata_for(present_input, 2);
  CHECK(check_of({.copies = {{0, narrower}}}) == CountCheck::moves_keys);
  CHECK(check_of({.offsets = {state_for(2)}, .copies = {{0, narrower}}}) == CountCheck::fits);
  CHECK(check_of({.copies = {{0, metadata_for(earlier_input, 2)}}}) == CountCheck::fits);
}

TEST_CASE("An unread partition is passed over only with evidence of the count", "[count]") {
  const std::vector offsets{state_for(4)};
  CHECK(check_of({.copies = {{0, ""}}, .unread = "offline"}) == CountCheck::assumed);
  CHECK(check_of({.unread = "all are offline"}) == CountCheck::unknown);
  CHECK(check_beside_unread({}) == CountCheck::unknown);
  CHECK(check_beside_unread({.offsets = offsets}) == CountCheck::fits);
  CHECK(check_beside_unread({.copies = {{2, metadata_for(earlier_input, 4)}}}) ==
        CountCheck::assumed);
  CHECK(check_beside_unread({.all_offsets = {metadata_for(earlier_input, 4, 1)}}) ==
        CountCheck::assumed);
}

TEST_CASE("A sign of another count makes a start wait for an unread partition", "[count]") {
  const std::vector offsets{state_for(4)};
  CHECK(
      check_beside_unread({.offsets = offsets, .copies = {{2, metadata_for(earlier_input, 8)}}}) ==
      CountCheck::unknown);
  CHECK(check_beside_unread(
            {.offsets = offsets, .all_offsets = {metadata_for(earlier_input, 8, 1)}}) ==
        CountCheck::unknown);
  // What a service without state has left on an earlier, wider input is no such sign.
  CHECK(check_beside_unread({.offsets = offsets,
                             .copies = {{7, metadata_for(earlier_input, 8)}},
                             .all_offsets = {metadata_for(earlier_input, 8)}}) == CountCheck::fits);
}

}  // namespace fencepost::fencing
