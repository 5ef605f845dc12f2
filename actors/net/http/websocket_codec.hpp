#pragma once
// Encodes and decodes WebSocket frames (RFC 6455), for servers and clients. Pure. The decoder
// accepts any input; if it violates the protocol, the decoder returns the close code to use.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "schema/base/bytes.hpp"

namespace shoal::http {

enum class Opcode : uint8_t {
  continuation = 0,
  text = 1,
  binary = 2,
  close = 8,
  ping = 9,
  pong = 10
};

constexpr size_t websocket_message_bytes_max = 4 * 1024 * 1024;

// Clients must pass a random mask; servers pass none.
Bytes encode_frame(Opcode opcode, std::string_view payload, std::optional<uint32_t> mask = {});
Bytes encode_close(uint16_t code, std::string_view reason, std::optional<uint32_t> mask = {});

struct WebSocketMessage {
  Opcode opcode;
  std::string payload;
};
// Returns the code in the payload of a close frame: 1005 if it is empty, 1002 if it is malformed.
uint16_t close_code(std::string_view payload);

class WebSocketDecoder {
 public:
  // A server accepts only masked frames, a client only unmasked ones.
  enum class Side : uint8_t { server, client };
  explicit WebSocketDecoder(Side side, size_t message_bytes_max = websocket_message_bytes_max)
      : side_(side), message_bytes_max_(message_bytes_max) {}
  // Passes complete messages and control frames to `sink`, in order, until it returns false.
  // Returns 0, or a close code if the input violates the protocol. After that, push() must not be
  // called again.
  uint16_t push(std::string_view bytes, const std::function<bool(WebSocketMessage)>& sink);

 private:
  struct FrameHead {
    bool fin = false;
    Opcode opcode{};
    uint64_t length = 0;
    uint32_t mask = 0;  // network byte order, first byte lowest
    size_t size = 0;    // size of the header itself
  };
  uint16_t read_head(std::string_view bytes, std::optional<FrameHead>& head) const;
  uint16_t check(const FrameHead& head) const;
  uint16_t accept(const FrameHead& head, std::string payload,
                  const std::function<bool(WebSocketMessage)>& sink, bool& more);

  const Side side_;
  const size_t message_bytes_max_;
  std::string rest_;                      // an incomplete frame
  std::optional<WebSocketMessage> open_;  // a message of which more fragments are expected
};

}  // namespace shoal::http
