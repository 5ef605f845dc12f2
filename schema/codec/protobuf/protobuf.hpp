#pragma once
// Converts values to and from Kubernetes' protobuf format, using the field numbers in their Struct.
// Like Kubernetes, it follows proto2: fields without a pointer are written even if they are zero,
// lists are not packed, and maps are sorted by key. Fields without a number are omitted. Unknown
// field numbers are skipped. Pure. Accepts any bytes.

#include <string>
#include <string_view>

#include "schema/base/result.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::protobuf {

// Deeper nesting of messages is refused.
inline constexpr size_t depth_max = 200;

// Appends the message to `out`.
void print_message(const schema::Struct& type, const void* value, std::string& out);
// Adds the fields to `value`, which should be zero. Code::bad_request: the text is malformed;
// `value` may then contain some of the fields.
Status parse_message(std::string_view text, const schema::Struct& type, void* value);

// The same functions for a generated struct whose type is known at compile time.
template <class T>
std::string print(const T& value) {
  std::string out;
  print_message(T::descriptor(), &value, out);
  return out;
}

// Accepts any bytes. Code::bad_request: they are malformed.
template <class T>
Result<T> parse(std::string_view bytes) {
  T value;
  SHOAL_TRY(parse_message(bytes, T::descriptor(), &value));
  return value;
}

}  // namespace shoal::protobuf
