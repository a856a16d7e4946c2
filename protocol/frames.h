// Whole frames: a request or an answer with the header that belongs to its version, in one buffer.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "protocol/api.h"
#include "protocol/codec.h"
#include "protocol/messages/headers.h"

namespace fencepost::protocol {

template <class Message>
const Api& api_of() {
  return *find_api(api_key_of<Message>);
}

// The headers that belong to a version of an API. They are not templates, so that they are compiled
// once for all messages.
void write_request_header(Writer& writer, ApiKey key, int version, std::int32_t correlation_id,
                          std::string&& client_id);
void write_response_header(Writer& writer, ApiKey key, int version, std::int32_t correlation_id);
// The rest of a response frame after its header.
Result<SharedBytes> skip_response_header(const SharedBytes& frame, ApiKey key, int version);

// Header and message in one buffer. Fields that the version cannot carry have to be ignorable:
// anything else is our mistake.
template <class Request>
Frame encode_request(const Request& request, int version, std::int32_t correlation_id,
                     std::string client_id) {
  Writer writer;
  write_request_header(writer, api_key_of<Request>, version, correlation_id, std::move(client_id));
  Codec<Request>::encode(writer, request, version).value();
  return writer.finish();
}

// The header of a request; the reader is at the body then. Nothing when it is cut off, or when the
// API or the version is not ours.
inline std::optional<RequestHeader> read_request_header(Reader& reader) {
  Reader prefix = reader;
  const Api* api = find_api(static_cast<ApiKey>(prefix.int16()));
  const int version = prefix.int16();
  if (prefix.failed() || api == nullptr || !api->versions().contains(version)) return std::nullopt;
  RequestHeader header;
  if (!Codec<RequestHeader>::decode(reader, request_header_version(*api, version), header))
    return std::nullopt;
  return header;
}

// Error not_encodable for a text above 32767 bytes: it may repeat what a client has sent.
template <class Response>
Result<Frame> encode_response(const Response& response, int version, std::int32_t correlation_id) {
  Writer writer;
  write_response_header(writer, api_key_of<Response>, version, correlation_id);
  const Result<void> written = Codec<Response>::encode(writer, response, version);
  if (!written) return written.error();
  return writer.finish();
}

// The message behind the header.
template <class Response>
Result<Response> decode_response(const SharedBytes& frame, int version) {
  const Result<SharedBytes> body = skip_response_header(frame, api_key_of<Response>, version);
  if (!body) return body.error();
  return Codec<Response>::decode(*body, version);
}

}  // namespace fencepost::protocol
