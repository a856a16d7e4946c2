// Turns the `fields` of a `request` step into bytes, by way of the codec's JSON form. The parser
// makes the same walk without a cluster, so a step that it accepts can be encoded.
#pragma once

#include <map>
#include <string>

#include "protocol/base/uuid.h"
#include "tools/scenario/language/mistakes.h"
#include "tools/scenario/language/naming.h"
#include "tools/scenario/language/scenario.h"

namespace fencepost::scenario {

const protocol::Api& requested_api(const Step& step);

// Checks the names, types and versions of the fields, except where the step uses a saved value.
RequestOutline outline_request(const Step& step, Mistakes& mistakes);

struct RequestSetting {
  int version = 0;
  Naming naming{""};
  std::map<std::string, Uuid> topic_ids = {};  // by the names on the cluster
  std::int64_t now_ms = 0;
  std::vector<std::string> expected_errors = {};
};

// Errors: invalid_argument for a topic without an id, and not_encodable.
Result<Frame> encode_fields(const Step& step, const RequestSetting& setting);

}  // namespace fencepost::scenario
