// A record as one run of bytes in an arena. Records wait in this form, because it needs no
// allocation and no reference count for each of them.
#pragma once

#include <cstdint>
#include <cstring>
#include <optional>
#include <span>
#include <string_view>

#include "fencing/packed/byte_arena.h"
#include "protocol/records/borrowed_bytes.h"

namespace fencepost::fencing {

// Valid as long as its arena.
class PackedRecord {
 public:
  using Text = std::optional<std::string_view>;

  static Text view(const protocol::OptionalBytes& bytes) {
    if (!bytes) return std::nullopt;
    return std::string_view(reinterpret_cast<const char*>(bytes->data()), bytes->size());
  }

  PackedRecord(ByteArena& arena, std::int64_t timestamp, const Text& key, const Text& value,
               std::span<const protocol::RecordHeader> headers) {
    std::size_t size = sizeof timestamp + size_of(key) + size_of(value) + sizeof(Length);
    for (const protocol::RecordHeader& it : headers)
      size += size_of(it.key) + size_of(view(it.value));
    char* at = arena.allocate(size);
    begin_ = at;
    put_text(at, key);
    put_text(at, value);
    put(at, timestamp);
    put(at, static_cast<Length>(headers.size()));
    for (const protocol::RecordHeader& it : headers) {
      put_text(at, it.key);
      put_text(at, view(it.value));
    }
  }
  // From a Record or a NewRecord.
  PackedRecord(ByteArena& arena, const auto& record)
      : PackedRecord(arena, record.timestamp, view(record.key), view(record.value),
                     record.headers) {}

  void prefetch() const { __builtin_prefetch(begin_); }
  [[nodiscard]] Text key() const {
    const char* at = begin_;
    return take_text(at);
  }
  [[nodiscard]] Text value() const {
    const char* at = begin_;
    take_text(at);
    return take_text(at);
  }
  [[nodiscard]] std::int64_t timestamp() const {
    const char* at = begin_;
    take_text(at);
    take_text(at);
    return take<std::int64_t>(at);
  }
  // Into a Record or a NewRecord, which borrows the bytes. Reusing one saves its allocations.
  void unpack(auto& record) const {
    const char* at = begin_;
    protocol::borrow_text(record.key, take_text(at));
    protocol::borrow_text(record.value, take_text(at));
    record.timestamp = take<std::int64_t>(at);
    record.headers.resize(take<Length>(at));
    for (protocol::RecordHeader& it : record.headers) {
      if (const std::string_view name = take_text(at).value_or(""); it.key != name) it.key = name;
      protocol::borrow_text(it.value, take_text(at));
    }
  }
  // A copy that owns its bytes.
  [[nodiscard]] protocol::NewRecord copy() const {
    protocol::NewRecord record;
    unpack(record);
    protocol::take_ownership(record);
    return record;
  }

 private:
  using Length = std::uint32_t;
  static constexpr Length null_length = UINT32_MAX;

  static std::size_t size_of(const Text& text) {
    return sizeof(Length) + (text ? text->size() : 0);
  }
  static void put(char*& at, auto number) {
    std::memcpy(at, &number, sizeof number);
    at += sizeof number;
  }
  static void put_text(char*& at, const Text& text) {
    put(at, text ? static_cast<Length>(text->size()) : null_length);
    if (text) at += text->copy(at, text->size());
  }
  template <class Number>
  static Number take(const char*& at) {
    Number number = 0;
    std::memcpy(&number, at, sizeof number);
    at += sizeof number;
    return number;
  }
  static Text take_text(const char*& at) {
    const auto size = take<Length>(at);
    if (size == null_length) return std::nullopt;
    return std::string_view(std::exchange(at, at + size), size);
  }

  const char* begin_;
};

}  // namespace fencepost::fencing
