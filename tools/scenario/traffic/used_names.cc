#include "tools/scenario/traffic/used_names.h"

#include "minibroker/base/internal_topics.h"
#include "protocol/catalog.h"
#include "protocol/frames.h"
#include "protocol/message_view.h"
#include "protocol/messages/join_group.h"

namespace fencepost::scenario {

void UsedNames::note_request(protocol::ApiKey key, int version, const SharedBytes& body) {
  has_deleted_topics |= key == protocol::ApiKey::delete_topics;
  const protocol::Api* api = protocol::find_api(key);
  if (api == nullptr) return;
  const auto request = protocol::AnyMessage::decode(api->request, body, version);
  if (!request) return;
  const std::string prefix = naming.real(std::string());
  request->root().for_each_part([&](protocol::MessagePart part) {
    const auto collect = [&](protocol::FieldRole role, std::set<std::string>& names) {
      for (const std::string& name : part.all<std::string>(role))
        if (name.size() > prefix.size() && name.starts_with(prefix) &&
            !minibroker::is_internal_topic(name))
          names.insert(naming.shown(name));
    };
    collect(protocol::FieldRole::topic, topics);
    collect(protocol::FieldRole::group_id, groups);
    collect(protocol::FieldRole::transactional_id, transactional_ids);
  });
}

void UsedNames::note_response(protocol::ApiKey key, int version, const SharedBytes& body) {
  if (key != protocol::ApiKey::join_group) return;
  const auto joined = protocol::Codec<protocol::JoinGroupResponse>::decode(body, version);
  if (joined && joined->error_code == protocol::ErrorCode::none)
    generations[joined->member_id] = joined->generation_id;
}

void UsedNames::note_frames(const SharedBytes& request, const SharedBytes* response) {
  protocol::Reader reader(request);
  const std::optional<protocol::RequestHeader> header = protocol::read_request_header(reader);
  if (!header) return;
  const auto key = static_cast<protocol::ApiKey>(header->request_api_key);
  const int version = header->request_api_version;
  if (response == nullptr)
    note_request(key, version, request.slice(reader.offset(), reader.remaining()));
  else if (const auto body = protocol::skip_response_header(*response, key, version))
    note_response(key, version, *body);
}

}  // namespace fencepost::scenario
