// Judges a relay by the records that a read_committed consumer of its output receives.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace fencepost::grade {

// The input. The shop may add the aborted order or the second one.
constexpr const char* first_order = "book=20";
constexpr const char* second_order = "pen=5";
constexpr const char* aborted_order = "piano=900";

enum class RelayHarm {
  duplicated,
  lost,
  aborted_copied,
  overwritten,
  counted_twice,
  not_counted,
  stuck
};

struct RelayHarmText {
  const char* name;
  const char* property;  // the nearest one of the scenario language
  const char* message;
};

// In the order of RelayHarm.
constexpr std::array<RelayHarmText, 7> relay_harm_texts{{
    {"duplicated", "each_input_is_output_once", "the order is copied twice"},
    {"lost", "every_input_is_output", "the order is lost: no reader of the output receives it"},
    {"aborted_copied", "each_input_is_output_once", "the aborted order is passed on"},
    {"overwritten", "newest_snapshot_survives", "an older snapshot overwrites a newer one"},
    {"counted_twice", "each_input_is_output_once", "a snapshot counts an order twice"},
    {"not_counted", "recovery_is_complete", "a snapshot leaves an order out"},
    {"stuck", "every_input_is_output", "every process exits before it has handled the order"},
}};

const RelayHarmText& text_of(RelayHarm harm);

// The number in a record such as "book=20".
std::int64_t amount_of(const std::string& record);

// `orders_due` is the number of orders that the output must cover: 0 until the schedule has ended.
std::optional<RelayHarm> harm_in_copies(const std::vector<std::string>& received,
                                        std::int64_t orders_due);
std::optional<RelayHarm> harm_in_snapshots(const std::vector<std::string>& received,
                                           std::int64_t orders_due);

}  // namespace fencepost::grade
