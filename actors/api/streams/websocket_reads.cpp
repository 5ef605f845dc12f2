#include "actors/api/streams/websocket_reads.hpp"

#include "actors/net/http/websocket.hpp"
#include "schema/base/base64.hpp"

namespace shoal::streams {
namespace {

constexpr std::string_view token_prefix = "base64url.bearer.authorization.k8s.io.";
constexpr std::string_view binary_log = "binary.k8s.io", base64_log = "base64.binary.k8s.io";
constexpr size_t event_bytes_max = 16u << 20;

// Sends one message for each event. In the stream, an event in JSON ends with a newline, and one in
// protobuf follows its length.
class WatchMessages final : public http::Subprotocol {
 public:
  void open(const http::Headers& headers, Output&) override {
    protobuf_ = headers.find("content-type").starts_with("application/vnd.kubernetes.protobuf");
  }
  void from_producer(std::string_view bytes, Output& out) override {
    rest_ += bytes;
    std::string_view left = rest_;
    while (const size_t size = event_size(left)) {
      const size_t skip = protobuf_ ? length_bytes : 0;
      out.to_client.push_back({protobuf_ ? http::Opcode::binary : http::Opcode::text,
                               std::string(left.substr(skip, size - skip))});
      left.remove_prefix(size);
    }
    std::string(left).swap(rest_);
    out.close = rest_.size() > event_bytes_max;
  }
  void from_client(std::string_view, Output&) override {}

 private:
  static constexpr size_t length_bytes = 4;

  // Returns 0 if the first event is not complete.
  size_t event_size(std::string_view bytes) const {
    if (!protobuf_) {
      const size_t end = bytes.find('\n');
      return end == std::string_view::npos ? 0 : end + 1;
    }
    size_t length = 0;
    for (const unsigned char byte : bytes.substr(0, length_bytes)) length = length << 8 | byte;
    return length_bytes + length <= bytes.size() ? length_bytes + length : 0;
  }

  bool protobuf_ = false;
  std::string rest_;
};

class LogMessages final : public http::Subprotocol {
 public:
  explicit LogMessages(bool base64) : base64_(base64) {}
  // As in Kubernetes, an empty message tells the client that the stream is open.
  void open(const http::Headers&, Output& out) override { from_producer({}, out); }
  void from_producer(std::string_view bytes, Output& out) override {
    if (!base64_) return Subprotocol::from_producer(bytes, out);
    out.to_client.push_back({http::Opcode::text, encode_base64(bytes)});
  }
  void from_client(std::string_view, Output&) override {}

 private:
  const bool base64_;
};

}  // namespace

void move_token_to_header(http::Request& request) {
  if (!request.headers.has("sec-websocket-protocol")) return;
  std::vector<std::string> tokens;
  std::string others;
  for (const auto& name : http::offered_subprotocols(request)) {
    if (name.starts_with(token_prefix))
      tokens.push_back(name.substr(token_prefix.size()));
    else
      others += (others.empty() ? "" : ", ") + name;
  }
  if (tokens.empty()) return;
  request.headers.remove("sec-websocket-protocol");
  if (!others.empty()) request.headers.add("sec-websocket-protocol", others);
  if (request.headers.has("authorization") || !http::wants_websocket(request)) return;
  const auto token = decode_base64url(tokens.front());
  // A browser closes a WebSocket whose answer names none of its subprotocols.
  if (token.ok() && tokens.size() == 1 && !others.empty())
    request.headers.add("authorization", "Bearer " + *token);
  else
    request.peer_error = "the subprotocol with the bearer token is not valid";
}

std::shared_ptr<http::Exchange> read_over_websocket(const api::Call& call,
                                                    const http::Request& request,
                                                    std::shared_ptr<http::Exchange> client) {
  if (!http::wants_websocket(request)) return client;
  const auto offered = http::offered_subprotocols(request);
  if (call.target.verb == api::Verb::watch)
    return http::over_websocket(request, offered.empty() ? "" : offered.front(),
                                std::make_unique<WatchMessages>(), std::move(client));
  if (!call.subresource || call.subresource->name != "log") return client;
  std::string chosen;
  for (const auto& name : offered)
    if (chosen.empty() && (name == binary_log || name == base64_log)) chosen = name;
  return http::over_websocket(request, chosen, std::make_unique<LogMessages>(chosen == base64_log),
                              std::move(client));
}

}  // namespace shoal::streams
