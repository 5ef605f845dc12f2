#pragma once
// Frame: a message between nodes. Its payload is an immutable Cap'n Proto message. Its header lets
// a request be traced through the cluster. Copies share the payload.
// actors/net/link/frame_codec.hpp encodes it.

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
  failure,   // the same for an error: `payload` is a Status
};

struct Frame {
  FrameKind kind = FrameKind::message;
  TraceId trace;             // identifies the request that caused this message
  uint64_t cause = 0;        // the id of the sender's message that caused this one; 0: none
  uint64_t epoch = 0;        // the sender's epoch, if the receiver checks one
  uint64_t correlation = 0;  // set by the link; 0: not a request
  std::string sender;        // the sender's path within its node; at most frame_path_max bytes
  std::string target;        // the receiver's path within its node, for example "cluster"
  Bytes payload;
  // Not transmitted. A received frame uses part of its sender's flow-control window until the last
  // copy of this pointer is destroyed. If an actor falls behind, its peer sends more slowly instead
  // of filling a queue.
  std::shared_ptr<const void> credit;
};

constexpr size_t frame_path_max = 512;  // the maximum length of an encoded path, in bytes

}  // namespace shoal
