#include "protocol/frames.h"

#include "protocol/messages/end_txn.h"

#include "tests/catch.h"

namespace fencepost::protocol {
namespace {

std::optional<RequestHeader> header_of(const SharedBytes& frame) {
  Reader reader(frame);
  return read_request_header(reader);
}

SharedBytes only_header(std::int16_t api_key, std::int16_t api_version) {
  const RequestHeader header{api_key, api_version, 7, "me", {}};
  return Codec<RequestHeader>::encode(header, 1).value().flatten();
}

// Defines outcome_of(). The build takes the examples from protocol/README.md.
#include "tests/protocol/decode_example.inc"

}  // namespace

TEST_CASE("The manual's example encodes a header and a body", "[protocol][frames]") {
#include "tests/protocol/encode_example.inc"
  const std::string header = "001a00050000000100096d792d636c69656e7400";
  CHECK(to_hex(bytes.view()) == header + "0274000000000000000700000100");
}

TEST_CASE("The manual's example tells success, refusal and damage apart", "[protocol][frames]") {
  const SharedBytes accepted =
      encode_response(EndTxnResponse{.producer_epoch = 3}, 5, 1)->flatten();
  CHECK(outcome_of(accepted) == "next epoch 3");
  CHECK_THAT(outcome_of(accepted.slice(0, accepted.size() - 2)), Catch::Contains("producerEpoch"));
  const EndTxnResponse refused{.error_code = ErrorCode::producer_fenced};
  CHECK(outcome_of(encode_response(refused, 5, 1)->flatten()) == "PRODUCER_FENCED");
}

TEST_CASE("A request's header is read in every version, up to the request", "[protocol][frames]") {
  EndTxnRequest request;
  request.transactional_id = "owner";
  for (int version = 0; version <= 5; ++version) {
    const SharedBytes frame = encode_request(request, version, 7, "me").flatten();
    Reader reader(frame);
    const std::optional<RequestHeader> header = read_request_header(reader);
    REQUIRE(header.has_value());
    CHECK(header->request_api_key == 26);
    CHECK(header->request_api_version == version);
    CHECK(header->correlation_id == 7);
    CHECK(header->client_id == "me");
    const SharedBytes body = frame.slice(reader.offset(), reader.remaining());
    CHECK(Codec<EndTxnRequest>::decode(body, version).value() == request);
  }
}

TEST_CASE("An API or a version that is not ours has no header", "[protocol][frames]") {
  CHECK(header_of(only_header(26, 0)).has_value());
  CHECK(!header_of(only_header(26, 6)).has_value());
  CHECK(!header_of(only_header(26, -1)).has_value());
  CHECK(!header_of(only_header(999, 0)).has_value());
  CHECK(!header_of(only_header(-1, 0)).has_value());
}

TEST_CASE("A header that is cut off is none", "[protocol][frames]") {
  const SharedBytes whole = only_header(26, 0);
  for (std::size_t size = 0; size < whole.size(); ++size)
    CHECK(!header_of(whole.slice(0, size)).has_value());
}

}  // namespace fencepost::protocol
