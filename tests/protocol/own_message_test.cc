// Released programs may use fields() as a std::tuple, and may give the codec messages of their own.
#include <tuple>

#include "protocol/codec_walk.h"
#include "protocol/message_type.h"
#include "protocol/messages/end_txn.h"
#include "tests/catch.h"

namespace fencepost::protocol {
namespace {

static_assert(std::get<1>(EndTxnRequest::fields()).name == "producerId");
static_assert(std::tuple_size_v<decltype(EndTxnRequest::fields<EndTxnRequest>())> == 4);

struct Balance {
  static constexpr MessageInfo info{"Balance", MessageKind::data, -1, between(0, 1)};

  std::string account;
  std::int16_t cents = 0;
  UnknownTaggedFields unknown_tagged_fields;

  template <class T = Balance>
  static constexpr auto fields() {
    return std::tuple{
        field("account", &T::account, since(0)),
        field("cents", &T::cents, since(1)),
    };
  }
};

TEST_CASE("The codec takes a message whose fields are only a std::tuple", "[protocol][codec]") {
  const SharedBytes bytes = Codec<Balance>::encode({"a", 258, {}}, 1)->flatten();
  CHECK(to_hex(bytes.view()) == "0001610102");
  CHECK(Codec<Balance>::decode(bytes, 1)->cents == 258);
  CHECK(*message_type<Balance>().to_json(bytes, 1) == R"({"account":"a","cents":258})");
}

// Defines Receipt. The build takes it from protocol/README.md.
#include "tests/protocol/add_example.inc"

TEST_CASE("The manual's new field is written from its first version on", "[protocol][codec]") {
  const Receipt receipt{.cents = 258, .note = "a"};
  CHECK(to_hex(Codec<Receipt>::encode(receipt, 0)->flatten().view()) == "0102");
  CHECK(to_hex(Codec<Receipt>::encode(receipt, 1)->flatten().view()) == "0102000161");
  CHECK(Codec<Balance>::encode({"a", 258, {}}, 0).error().kind == ErrorKind::not_encodable);
}

}  // namespace
}  // namespace fencepost::protocol
