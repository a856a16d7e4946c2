// The topics, groups and transactional ids that a run has used, taken from its actors' requests.
// The observer asks only for these, so it lists nothing that belongs to others.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "protocol/api.h"
#include "protocol/base/bytes.h"
#include "tools/scenario/language/naming.h"

namespace fencepost::scenario {

struct UsedNames {
  Naming naming;  // the sets have the names as the file has them
  std::set<std::string> topics = {};
  std::set<std::string> groups = {};
  std::set<std::string> transactional_ids = {};
  // By member id. Only JoinGroup returns the generation of a classic group.
  std::map<std::string, std::int32_t> generations = {};
  bool has_deleted_topics = false;

  void note_request(protocol::ApiKey key, int version, const SharedBytes& body);
  void note_response(protocol::ApiKey key, int version, const SharedBytes& body);
  // The same two from whole frames. A null response stands for none yet.
  void note_frames(const SharedBytes& request, const SharedBytes* response);
};

}  // namespace fencepost::scenario
