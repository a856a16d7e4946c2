// The parts of a step's report as text: its result, its harm, its requests and its timeline.
#pragma once

#include <string>
#include <vector>

#include "tools/scenario/report/report.h"

namespace fencepost::scenario {

// What the actor got, in words: "the application receives [k1=s1]".
std::string result_text(const Answer& answer);
std::string expected_text(const Outcome& outcome);
// The response, or what became of it.
std::string answer_side(const Exchange& exchange);
// The variant's entry, else the one for all variants, else nothing.
std::string text_for_variant(const VariantText& texts, const std::string& variant);
// Empty if the step did not go as expected, because the text describes the expected result.
std::string harm_text(const StepReport& step, const std::string& variant);

// One aligned line for each request and its response.
std::vector<std::string> exchange_table(const std::vector<Exchange>& exchanges);
// "ListOffsets x2, Fetch": the APIs, with errors and faults.
std::string exchange_summary(const std::vector<Exchange>& exchanges);
// What happened inside the cluster. Without messages, it omits what the state lines say too.
std::vector<std::string> timeline_lines(const std::vector<TimelineEvent>& events,
                                        bool has_messages);

}  // namespace fencepost::scenario
