// The parts of a frame that do not depend on the type of its message.
#include "protocol/frames.h"

namespace fencepost::protocol {

void write_request_header(Writer& writer, ApiKey key, int version, std::int32_t correlation_id,
                          std::string&& client_id) {
  const RequestHeader header{static_cast<std::int16_t>(key),
                             static_cast<std::int16_t>(version),
                             correlation_id,
                             std::move(client_id),
                             {}};
  const int header_version = request_header_version(*find_api(key), version);
  Codec<RequestHeader>::encode(writer, header, header_version).value();
}

void write_response_header(Writer& writer, ApiKey key, int version, std::int32_t correlation_id) {
  const ResponseHeader header{correlation_id, {}};
  const int header_version = response_header_version(*find_api(key), version);
  Codec<ResponseHeader>::encode(writer, header, header_version).value();
}

Result<SharedBytes> skip_response_header(const SharedBytes& frame, ApiKey key, int version) {
  Reader reader(frame);
  ResponseHeader header;
  const int header_version = response_header_version(*find_api(key), version);
  if (!Codec<ResponseHeader>::decode(reader, header_version, header)) return reader.error();
  return frame.slice(reader.offset(), reader.remaining());
}

}  // namespace fencepost::protocol
