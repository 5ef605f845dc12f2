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

}  // namespace shoal::protobuf
