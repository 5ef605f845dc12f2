#pragma once
// Writes and reads protobuf messages by field number. Pure.

#include <string>
#include <string_view>
#include <vector>

#include "node/runtime/spec.hpp"

namespace shoal::runtime::cri {

// Builds a message. As in proto3, zero and the empty string are left out.
class Message {
 public:
  Message& number(uint32_t field, int64_t value);
  Message& text(uint32_t field, std::string_view value);
  Message& texts(uint32_t field, const std::vector<std::string>& values);
  Message& numbers(uint32_t field, const std::vector<int64_t>& values);
  Message& map(uint32_t field, const Pairs& entries);
  Message& message(uint32_t field, const Message& value);
  const std::string& bytes() const { return bytes_; }

 private:
  std::string bytes_;
};

// Reads a message that the caller keeps alive. Accepts any bytes: a field that is missing or
// malformed is zero or empty.
class Fields {
 public:
  explicit Fields(std::string_view bytes) : bytes_(bytes) {}
  int64_t number(uint32_t field) const;
  std::string text(uint32_t field) const { return std::string(message(field).bytes_); }
  Fields message(uint32_t field) const;
  std::vector<Fields> repeated(uint32_t field) const;
  std::string entry(uint32_t map_field, std::string_view key) const;
  std::string_view bytes() const { return bytes_; }
  bool well_formed() const;  // does not look into nested messages

 private:
  std::string_view bytes_;
};

}  // namespace shoal::runtime::cri
