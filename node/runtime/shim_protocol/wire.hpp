#pragma once
// The binary encoding of the shim's protocol: little-endian integers, and strings with a 32-bit
// length. Reading malformed input is safe: it never reads out of bounds and never allocates more
// memory than the input has bytes. After the first error, all reads return zero or an empty string,
// and ok() stays false. Pure.

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::shim {

class WireWriter {
 public:
  void u8(uint8_t value) { out_ += char(value); }
  void u32(uint32_t value) { integer(value, 4); }
  void i64(int64_t value) { integer(uint64_t(value), 8); }
  void flag(bool value) { u8(value ? 1 : 0); }
  void text(std::string_view value) {
    u32(uint32_t(value.size()));
    out_ += value;
  }
  std::string take() { return std::move(out_); }

 private:
  void integer(uint64_t value, int bytes) {
    for (int i = 0; i < bytes; ++i) out_ += char(value >> (8 * i));
  }
  std::string out_;
};

class WireReader {
 public:
  explicit WireReader(std::string_view in) : in_(in) {}
  uint8_t u8() { return uint8_t(integer(1)); }
  uint32_t u32() { return uint32_t(integer(4)); }
  int64_t i64() { return int64_t(integer(8)); }
  bool flag() { return u8() == 1; }
  std::string text();
  // Returns how many items follow. Each item has at least one byte, so a larger count is an error.
  uint32_t count();
  bool ok() const { return ok_; }
  bool done() const { return ok_ && in_.empty(); }

 private:
  uint64_t integer(size_t bytes);
  std::string_view in_;
  bool ok_ = true;
};

}  // namespace shoal::shim
