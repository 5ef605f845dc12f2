#include "actors/net/link/wire.hpp"

#include <cstring>

namespace shoal::link {

Result<std::optional<WireMessage>> first_wire_message(std::string_view received,
                                                      size_t body_bytes_max) {
  if (received.size() < wire_header_bytes) return std::optional<WireMessage>();
  uint32_t length = 0;
  std::memcpy(&length, received.data(), sizeof length);
  const auto type = static_cast<Wire>(received[4]);
  const bool zeros = received[5] == 0 && received[6] == 0 && received[7] == 0;
  if (!zeros || type < Wire::hello || type > Wire::heartbeat)
    return Status(Code::bad_request, "not a message");
  if (length > body_bytes_max)
    return Status(Code::bad_request, "message of " + std::to_string(length) + " bytes");
  if (received.size() - wire_header_bytes < length) return std::optional<WireMessage>();
  return std::optional(WireMessage{type, received.substr(wire_header_bytes, length)});
}

void append_wire_message(std::string& out, Wire type, std::string_view head,
                         std::string_view rest) {
  const auto length = static_cast<uint32_t>(head.size() + rest.size());
  char prefix[wire_header_bytes] = {};
  std::memcpy(prefix, &length, sizeof length);
  prefix[4] = static_cast<char>(type);
  out.append(prefix, sizeof prefix).append(head).append(rest);
}

}  // namespace shoal::link
