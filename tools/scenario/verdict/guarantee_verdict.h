// Turns the results of a guarantee's variants into one verdict. Only a step with an expectation or
// a property can break a guarantee; whatever else stops a run leaves it not checked.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "tools/scenario/language/scenario.h"
#include "tools/scenario/report/variant_result.h"

namespace fencepost::scenario {

// Of several variants, the last in this order decides.
enum class Standing { not_offered, holds, known_bug, not_checked, broken };

struct GuaranteeVerdict {
  Standing standing = Standing::not_offered;
  std::vector<std::string> variants = {};  // the named ones with that standing
  std::string reason = {};                 // this and the rest are of the first such variant
  std::string cost = {};
  std::string replay = {};
  BrokerCoverage brokers = {};  // of all variants that are offered
};

GuaranteeVerdict judge_guarantee(const Scenario& scenario, std::span<const VariantResult> results);

// "failed on broker 2; passed on brokers 1, 3". It is empty unless the cluster is an existing one.
std::string coverage_text(const BrokerCoverage& brokers);

// One line, and the evidence below it unless the guarantee holds or is not offered.
std::string guarantee_text(const Scenario& scenario, const GuaranteeVerdict& verdict);
std::string guarantee_json(const Scenario& scenario, const GuaranteeVerdict& verdict);
// "27 guarantees: 25 hold, 0 broken, 2 not offered, 0 not checked"
std::string guarantee_summary(std::span<const Standing> standings);

}  // namespace fencepost::scenario
