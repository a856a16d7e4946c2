// Turns any response into the values of a step. Errors and topic ids show their names, and records
// and the messages of the consumer protocol are decoded.
#pragma once

#include <functional>

#include "protocol/api.h"
#include "protocol/base/uuid.h"
#include "protocol/error_code.h"
#include "tools/scenario/language/naming.h"
#include "tools/scenario/language/request/message_field.h"

namespace fencepost::scenario {

struct ResponseFields {
  Node values;
  // That of the whole response, or else the first one in wire order.
  protocol::ErrorCode error = protocol::ErrorCode::none;
  bool has_unknown_topic_ids = false;

  friend protocol::ErrorCode first_error(const ResponseFields& it) { return it.error; }
};

// Returns an empty name for an unknown id.
using TopicNameLookup = std::function<std::string(const Uuid&)>;

// Leaves out the elements of lists that are about names of other runs. Error: malformed.
Result<ResponseFields> decode_fields(const protocol::Api& api, int version, const SharedBytes& body,
                                     const Naming& naming, const TopicNameLookup& topic_name);

// The fields of a record in a response.
MessageField record_fields();

}  // namespace fencepost::scenario
