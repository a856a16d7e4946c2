// A step's report as JSON, for --json and for the page.
#pragma once

#include <string>
#include <vector>

#include "tools/scenario/report/report.h"

namespace fencepost::scenario {

// Adds the fields that both have, apart from `changes`.
void add_step_fields(const StepReport& step, const std::string& variant,
                     nlohmann::ordered_json& json);
// Adds the timeline, the premises and the question.
void add_page_fields(const StepReport& step, const std::string& variant,
                     nlohmann::ordered_json& json);
// The settings that a variant runs with, as "name = value".
std::vector<std::string> settings_shown(const Scenario& scenario, const Variant& variant);
// Appends the request, and the response if there is one.
void add_messages(const Exchange& exchange, std::vector<TimelineEvent>& events);

}  // namespace fencepost::scenario
