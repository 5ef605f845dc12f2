// WebSocket and SPDY: their decoders, and sessions of `kubectl exec`, which translate between them.

#include "actors/api/streams/remote_command.hpp"
#include "actors/api/streams/websocket_reads.hpp"
#include "cluster-tests/fuzz/connections.hpp"
#include "cluster-tests/fuzz/parser.hpp"

namespace shoal::fuzz {
namespace {

using namespace std::literals;
using http::Opcode;
using Side = http::WebSocketDecoder::Side;

struct DecodedMessages {
  Texts messages;  // each begins with its opcode
  uint16_t fault = 0;
  bool operator==(const DecodedMessages&) const = default;
};

DecodedMessages websocket_messages(Side side, const std::vector<std::string_view>& pieces,
                                   size_t bytes_max) {
  http::WebSocketDecoder decoder(side, bytes_max);
  DecodedMessages decoded;
  for (const std::string_view piece : pieces) {
    decoded.fault = decoder.push(piece, [&](const http::WebSocketMessage& message) {
      require(message.payload.size() <= bytes_max, "a message is within its limit");
      decoded.messages.push_back(char(message.opcode) + message.payload);
      return true;
    });
    if (decoded.fault != 0) break;
  }
  return decoded;
}

template <Side side>
bool read_websocket_frames(std::string_view bytes) {
  constexpr size_t bytes_max = 512;
  const auto whole = websocket_messages(side, {bytes}, bytes_max);
  require(whole == websocket_messages(side, pieces_of(bytes), bytes_max),
          "the pieces do not change the messages");
  std::string again;
  for (const std::string& message : whole.messages)
    again += http::encode_frame(Opcode(message[0]), message.substr(1)).view();
  require(websocket_messages(Side::client, {again}, bytes_max).messages == whole.messages,
          "messages can be encoded and decoded again");
  return !whole.messages.empty();
}

template <Side side>
Texts websocket_seeds() {
  const auto frame = [](Opcode opcode, std::string_view payload, bool last = true) {
    const auto mask = side == Side::server ? std::optional<uint32_t>(0) : std::nullopt;
    std::string bytes(http::encode_frame(opcode, payload, mask).view());
    if (!last) bytes[0] &= 0x7f;
    return bytes;
  };
  return {frame(Opcode::binary, "\0input"s) + frame(Opcode::binary, "\4{\"Width\":80}") +
              frame(Opcode::binary, "\xff\0"s) + frame(Opcode::close, "\x03\xe8 done"),
          frame(Opcode::text, "é", false) + frame(Opcode::ping, "1") +
              frame(Opcode::continuation, std::string(200, 'a'))};
}

// Returns each byte of data with its stream, and the other events.
std::string spdy_events(const std::vector<std::string_view>& pieces) {
  streams::SpdyDecoder decoder;
  std::string events;
  const auto record = [&](const streams::SpdyEvent& event) {
    if (event.type != streams::SpdyEvent::Type::data)
      events += "event " + std::to_string(int(event.type)) + std::string(event.bytes);
    else
      for (const char byte : event.bytes) events += {char(event.stream), byte};
  };
  for (const std::string_view piece : pieces)
    if (!decoder.push(piece, record)) return events + "malformed";
  return events;
}

bool read_spdy_frames(std::string_view bytes) {
  const std::string events = spdy_events({bytes});
  require(events == spdy_events(pieces_of(bytes)), "the pieces do not change the events");
  return !events.empty() && !events.ends_with("malformed");
}

Texts spdy_seeds() {
  std::string bytes;
  streams::SpdyEncoder().open(3, "streamtype", "stdout", bytes);
  streams::SpdyEncoder::data(3, "output", false, bytes);
  streams::SpdyEncoder::ping("\0\0\0\2"s, bytes);
  streams::SpdyEncoder::data(7, "Success", true, bytes);
  return {bytes, bytes + "\x80\3\0\7\0\0\0\x08"s + std::string(8, 0)};
}

constexpr std::string_view exec_request =
    "GET /exec HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
    "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n"
    "Sec-WebSocket-Protocol: v5.channel.k8s.io, base64url.bearer.authorization.k8s.io.YQ\r\n\r\n";

// Returns whether the session has begun. Whatever one side sends, the other gets valid frames.
bool run_exec_session(std::string_view request, std::string_view from_client,
                      std::string_view from_runtime) {
  std::string to_runtime;
  std::shared_ptr<http::Exchange> runtime;
  const auto answer = [&](http::Request& asked, std::shared_ptr<http::Exchange> client) {
    streams::move_token_to_header(asked);
    if (!http::wants_websocket(asked)) return client->abort();
    const api::PodSession session{.input = true, .output = true, .errors = true, .terminal = true};
    runtime = http::over_websocket(asked, "v5.channel.k8s.io",
                                   std::make_unique<streams::RemoteCommand>(session), client);
    runtime->on_input([&](std::string_view bytes) { to_runtime += bytes; });
    runtime->start(101, {});
  };
  ServedConnection connection(http::make_h1_protocol, answer);
  connection.receive(request);
  if (!runtime) return false;
  for (const std::string_view piece : pieces_of(from_client)) connection.receive(piece);
  for (const std::string_view piece : pieces_of(from_runtime))
    if (!runtime->write(Bytes::copy(piece))) connection.pass(1s);
  runtime->finish();
  connection.pass(1s);
  std::string_view frames = connection.output();
  frames.remove_prefix(frames.find("\r\n\r\n", frames.find("HTTP/1.1 101")) + 4);
  const auto sent = websocket_messages(Side::client, {frames}, SIZE_MAX);
  require(
      sent.fault == 0 && !sent.messages.empty() && Opcode(sent.messages.back()[0]) == Opcode::close,
      "the client gets valid frames, and a close frame at the end");
  require(!spdy_events({to_runtime}).ends_with("malformed"), "the runtime gets valid frames");
  return true;
}

bool read_websocket_handshake(std::string_view bytes) {
  return run_exec_session(bytes, "", "");
}

bool read_exec_client(std::string_view bytes) {
  return run_exec_session(exec_request, bytes, "");
}

bool read_exec_runtime(std::string_view bytes) {
  return run_exec_session(exec_request, "", bytes);
}

}  // namespace

Parsers stream_parsers() {
  return {{"websocket/server", read_websocket_frames<Side::server>, websocket_seeds<Side::server>},
          {"websocket/client", read_websocket_frames<Side::client>, websocket_seeds<Side::client>},
          {"websocket/handshake", read_websocket_handshake, written({std::string(exec_request)})},
          {"websocket/exec", read_exec_client, websocket_seeds<Side::server>},
          {"spdy/frames", read_spdy_frames, spdy_seeds},
          {"spdy/exec", read_exec_runtime, spdy_seeds}};
}

}  // namespace shoal::fuzz
