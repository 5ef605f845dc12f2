#include "actors/net/link/frame_codec.hpp"

#include <cstring>

#include "actors/net/link/frame.capnp.hpp"
#include "schema/codec/mail/mail.capnp.hpp"
#include "schema/codec/mail/mail.hpp"

namespace shoal::link {

std::string encode_frame_header(const Frame& frame) {
  const FrameHeader header{frame.kind,
                           frame.trace.value,
                           frame.cause,
                           frame.epoch,
                           frame.correlation,
                           frame.sender.substr(0, frame_path_max),
                           frame.target.substr(0, frame_path_max)};
  return std::string(mail::encode(header).bytes.view());
}

Result<Frame> decode_frame(const Bytes& wire) {
  struct {
    uint32_t further_segments = 0, words = 0;
  } table;
  if (wire.size() >= sizeof table) std::memcpy(&table, wire.data(), sizeof table);
  const size_t size = sizeof table + size_t{table.words} * 8;
  if (table.further_segments != 0 || size > wire.size())
    return Status(Code::bad_request, "a frame does not begin with a header of one segment");
  SHOAL_ASSIGN(FrameHeader header, mail::decode<FrameHeader>(mail::Encoded{wire.slice(0, size)}));
  return Frame{header.kind,
               TraceId{header.trace},
               header.cause,
               header.epoch,
               header.correlation,
               std::move(header.sender),
               std::move(header.target),
               wire.slice(size, wire.size() - size)};
}

Frame response_to(const Frame& request, Result<Bytes> answer) {
  return {.kind = answer.ok() ? FrameKind::response : FrameKind::failure,
          .trace = request.trace,
          .correlation = request.correlation,
          .sender = request.target,
          .target = request.sender,
          .payload = answer.ok() ? std::move(*answer) : mail::encode(answer.status()).bytes};
}

Status failure_in(const Frame& frame) {
  Status failure;
  const Status read = mail::decode(mail::Described<Status>::type, {frame.payload}, &failure);
  if (read.ok() && !failure.ok()) return failure;
  return {Code::internal, "the other node has answered with an error that cannot be read"};
}

}  // namespace shoal::link
