#include "tools/scenario/verdict/property_verdict.h"

namespace fencepost::scenario {

PropertyReport unchecked_property(const std::string& property, std::string reason) {
  return {property, std::nullopt, false, false, std::move(reason)};
}

bool PropertyVerdicts::is_judged_in(const Variant& variant, const std::string& property) {
  const auto [at, is_new] = judged_.try_emplace(variant.name);
  if (is_new) at->second = simulate_(variant);
  return at->second.contains(property);
}

PropertyReport PropertyVerdicts::unbroken(const Variant& variant, const std::string& property,
                                          const Evidence& evidence) {
  if (!evidence.unreadable.empty()) return unchecked_property(property, evidence.unreadable);
  PropertyReport holds{property, std::nullopt};
  holds.evidence = evidence_text(evidence);
  if (evidence.judged.count > 0) return holds;
  // If its own simulation has evidence, then this cluster or search has failed to show it.
  if (scenario_.variants.size() > 1 && !evidence.is_bypassed && !is_judged_in(variant, property))
    for (const Variant& other : scenario_.variants) {
      if (!is_judged_in(other, property)) continue;
      holds.evidence += " here; variant " + other.name + " has some";
      return holds;
    }
  return unchecked_property(property, "it found no " + std::string(evidence.judged.singular) +
                                          "; " + std::string(evidence.advice));
}

}  // namespace fencepost::scenario
