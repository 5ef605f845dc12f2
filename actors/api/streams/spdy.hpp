#pragma once
// The frames of SPDY/3.1 that clients of container runtimes and the simulated runtime need.
// Kubernetes uses SPDY without flow control, and its servers send no headers that matter. No I/O.

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace shoal::streams {

// Writes the frames of one connection, in the order in which they are sent.
class SpdyEncoder {
 public:
  // SYN_STREAM with one header. `stream` is odd and increasing; `name` and `value` are below 1 KiB.
  void open(uint32_t stream, std::string_view name, std::string_view value, std::string& out);
  // SYN_REPLY without headers, with which a server accepts a stream.
  void accept(uint32_t stream, std::string& out);
  // `bytes` has less than 16 MiB. `last` closes this direction of the stream.
  static void data(uint32_t stream, std::string_view bytes, bool last, std::string& out);
  static void ping(std::string_view id, std::string& out);

 private:
  void compress(std::string_view headers, std::string& out);

  bool has_zlib_header_ = false;
};

struct SpdyEvent {
  enum class Type : uint8_t { data, ping, go_away, open };  // open: a SYN_STREAM, without its id
  Type type;
  uint32_t stream = 0;
  std::string_view bytes;  // a part of a stream, or the id of a ping; valid during the callback
};

// Accepts any input and keeps at most twelve bytes of it. Ignores other frames than those above.
class SpdyDecoder {
 public:
  // Returns false if the input is not SPDY/3. After that, push() must not be called again.
  bool push(std::string_view bytes, const std::function<void(const SpdyEvent&)>& sink);

 private:
  std::string head_;
  std::string ping_;
  size_t missing_ = 0;  // bytes of the current frame's payload
};

}  // namespace shoal::streams
