#pragma once
// Frame: a message between nodes. It has an immutable payload (usually a Cap'n Proto message) and a
// header, which allows a request to be followed through the cluster. Encoded, it consists of a
// fixed header with little-endian integers, the two paths and the payload. Decoding accepts any
// bytes and returns an error if they are not a valid frame. Copies share the payload.

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "schema/base/bytes.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/result.hpp"

namespace shoal {

enum class FrameKind : uint8_t {
  message,   // one way
  request,   // `correlation` identifies the expected response
  response,  // the response to the request with this `correlation`
  failure,   // the same for an error: `type` is the Code of a Status, `payload` its message
};

struct Frame {
  uint32_t type = 0;  // the message's type; see PeerFrame
  FrameKind kind = FrameKind::message;
  TraceId trace;             // identifies the request that caused this message
  uint64_t cause = 0;        // the id of the sender's message that caused this one; 0: none
  uint64_t epoch = 0;        // the sender's epoch, if the receiver checks one
  uint64_t correlation = 0;  // set by the link; 0: not a request
  std::string sender;  // the sender's path, for example "n1/raft"; at most frame_path_max bytes
  std::string target;  // the receiver's path, for example "n2/raft"
  Bytes payload;
  // Not transmitted. A received frame uses part of its sender's flow-control window until the last
  // copy of this pointer is destroyed. If an actor falls behind, its peer sends more slowly instead
  // of filling a queue.
  std::shared_ptr<const void> credit;
};

constexpr size_t frame_header_bytes = 48;
constexpr size_t frame_path_max = 512;  // the maximum length of an encoded path, in bytes

// Returns the bytes before the payload: the header, the sender and the target. Paths that are too
// long are shortened.
std::string encode_frame_header(const Frame& frame);
// `wire` must be one complete encoded frame. The payload shares its memory.
Result<Frame> decode_frame(const Bytes& wire);

}  // namespace shoal
