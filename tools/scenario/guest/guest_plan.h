// The names that a variant will use on an existing cluster, and the ACLs that it needs for them.
// This only informs; guest_ledger.h enforces.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/scenario/language/naming.h"
#include "tools/scenario/language/scenario.h"
#include "tools/scenario/view/offer.h"

namespace fencepost::scenario {

// Lines such as "topics: PREFIXa, PREFIXb", for each kind of name that the variant has.
std::vector<std::string> real_name_lines(const Scenario& scenario, const Variant& variant,
                                         const Naming& naming);

struct PlannedDuties {
  Duties duties;  // without brokers
  // It also has names whose broker cannot be chosen, such as a topic that a step creates.
  bool has_others = false;
};
PlannedDuties duties_in(const Scenario& scenario, const Variant& variant);

// "READ, WRITE on Topic; WRITE on TransactionalId"
std::string needed_acls(const Scenario& scenario, const Variant& variant);

// The verb whose ACLs the step needs. For a `request` it is the name of the API, written as a verb.
std::string acl_verb_of(const Step& step);

// The ACL that a step of this verb lacks, if `failure` names an authorization error; else empty.
std::string missing_acl(std::string_view verb, const std::string& failure,
                        const std::string& prefix);

}  // namespace fencepost::scenario
