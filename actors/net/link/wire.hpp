#pragma once
// Splits the bytes of a link into messages. Parsing accepts any bytes. Pure.
//
// Format of a message: {u32 length of the body, u8 type, 3 zero bytes, body}, little-endian.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "schema/base/result.hpp"

namespace shoal::link {

enum class Wire : uint8_t { hello = 1, answer, frame, part, credit, heartbeat };

constexpr size_t wire_header_bytes = 8;

struct WireMessage {
  Wire type;
  std::string_view body;  // a part of the received bytes
};

// Returns the message at the beginning of `received`, or nothing while it is incomplete. Fails as
// soon as the header is complete, if that is malformed or announces more than `body_bytes_max`.
Result<std::optional<WireMessage>> first_wire_message(std::string_view received,
                                                      size_t body_bytes_max);

// The body of the message is `head` followed by `rest`.
void append_wire_message(std::string& out, Wire type, std::string_view head, std::string_view rest);

}  // namespace shoal::link
