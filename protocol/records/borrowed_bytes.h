// Keys, values and headers that refer to bytes without owning them, which saves a copy and a
// reference count for each record.
#pragma once

#include <optional>
#include <string_view>

#include "protocol/records/record_batch.h"

namespace fencepost::protocol {

inline void borrow(OptionalBytes& bytes, const std::optional<ByteView>& view) {
  if (!view) return bytes.reset();
  bytes.emplace(nullptr, *view);
}

inline void borrow_text(OptionalBytes& bytes, const std::optional<std::string_view>& text) {
  if (!text) return bytes.reset();
  borrow(bytes, ByteView(reinterpret_cast<const std::uint8_t*>(text->data()), text->size()));
}

// Gives a Record or a NewRecord its own copy of all its bytes.
void take_ownership(auto& record) {
  const auto own = [](OptionalBytes& bytes) {
    if (bytes) bytes = SharedBytes::copy_of(bytes->view());
  };
  own(record.key);
  own(record.value);
  for (RecordHeader& header : record.headers) own(header.value);
}

}  // namespace fencepost::protocol
