#pragma once
// An encoded frame consists of two Cap'n Proto messages: a FrameHeader
// (schema/messages/frame.capnp) and the payload. Decoding accepts any bytes. Pure.

#include <string>

#include "schema/base/frame.hpp"
#include "schema/base/result.hpp"

namespace shoal::link {

// Returns the bytes before the payload. Paths that are too long are shortened.
std::string encode_frame_header(const Frame& frame);
// `wire` must be one complete encoded frame. The payload shares its memory.
Result<Frame> decode_frame(const Bytes& wire);

// Returns a frame of the kind `response`, or of the kind `failure` for an error.
Frame response_to(const Frame& request, Result<Bytes> answer);
// Returns the error in a frame of the kind `failure`.
Status failure_in(const Frame& frame);

}  // namespace shoal::link
