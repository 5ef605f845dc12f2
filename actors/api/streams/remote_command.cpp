#include "actors/api/streams/remote_command.hpp"

#include "actors/api/access/request/errors.hpp"

namespace shoal::streams {
namespace {

enum Channel : uint8_t { input, output, errors, result, resize, close_signal = 255 };
constexpr std::string_view stream_types[] = {"stdin", "stdout", "stderr", "error", "resize"};

uint32_t stream_of(uint8_t channel) {
  return 2u * channel + 1;
}

void send_on(Channel channel, std::string_view bytes, http::Subprotocol::Output& out) {
  out.to_client.push_back({http::Opcode::binary, std::string(1, static_cast<char>(channel))});
  out.to_client.back().payload += bytes;
}

}  // namespace

void RemoteCommand::open(const http::Headers&, Output& out) {
  SpdyEncoder encoder;
  for (uint8_t channel = 0; channel < open_.size(); ++channel)
    if (open_[channel])
      encoder.open(stream_of(channel), "streamtype", stream_types[channel], out.to_producer);
  // As in Kubernetes, an empty message tells the client that the session is open.
  send_on(open_[output] ? output : open_[errors] ? errors : result, {}, out);
}

void RemoteCommand::from_producer(std::string_view bytes, Output& out) {
  const bool valid = decoder_.push(bytes, [&](const SpdyEvent& event) {
    if (event.type == SpdyEvent::Type::ping) SpdyEncoder::ping(event.bytes, out.to_producer);
    if (event.type == SpdyEvent::Type::go_away) out.close = true;
    for (const Channel channel : {output, errors, result}) {
      if (event.stream != stream_of(channel) || !open_[channel]) continue;
      send_on(channel, event.bytes, out);
      has_result_ = has_result_ || channel == result;
    }
  });
  if (!valid) out.close = true;
  if (out.close) end(out);
}

void RemoteCommand::from_client(std::string_view message, Output& out) {
  if (message.size() < 2) return;
  const bool closes = static_cast<uint8_t>(message[0]) == close_signal;
  const auto channel = static_cast<uint8_t>(message[closes ? 1 : 0]);
  if ((channel != input && channel != resize) || !open_[channel]) return;
  SpdyEncoder::data(stream_of(channel), closes ? "" : message.substr(1), closes, out.to_producer);
  open_[channel] = !closes;
}

void RemoteCommand::end(Output& out) {
  if (has_result_) return;
  has_result_ = true;
  const Status lost{Code::unavailable,
                    "the container runtime closed the connection before it reported an exit code"};
  send_on(result, api::status_json(lost), out);
}

}  // namespace shoal::streams
