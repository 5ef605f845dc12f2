#include "actors/net/http/websocket.hpp"

#include <openssl/sha.h>

#include <utility>

#include "actors/net/http/forwarding_exchange.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::http {
namespace {

constexpr uint16_t normal_closure = 1000, no_close_code = 1005;

Headers websocket_answer(std::string_view key, const std::string& subprotocol) {
  // The constant defined in RFC 6455. It proves that the server understands WebSocket.
  std::string proof = std::string(key) + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
  unsigned char digest[SHA_DIGEST_LENGTH];
  SHA1(reinterpret_cast<const unsigned char*>(proof.data()), proof.size(), digest);
  Headers headers{{"upgrade", "websocket"},
                  {"connection", "Upgrade"},
                  {"sec-websocket-accept",
                   encode_base64({reinterpret_cast<const char*>(digest), sizeof digest})}};
  if (!subprotocol.empty()) headers.add("sec-websocket-protocol", subprotocol);
  return headers;
}

class WebSocketExchange final : public ForwardingExchange,
                                public std::enable_shared_from_this<WebSocketExchange> {
 public:
  WebSocketExchange(Headers answer, std::unique_ptr<Subprotocol> subprotocol,
                    std::shared_ptr<Exchange> client)
      : ForwardingExchange(std::move(client)),
        answer_(std::move(answer)),
        subprotocol_(std::move(subprotocol)) {}

  // The references are weak, so that the client notices if the producer drops the exchange.
  void listen() {
    ForwardingExchange::on_input([weak = weak_from_this()](std::string_view bytes) {
      if (auto self = weak.lock()) self->receive(bytes);
    });
    ForwardingExchange::on_drained([weak = weak_from_this()] {
      if (auto self = weak.lock()) self->drained();
    });
    on_close([weak = weak_from_this()] {
      if (auto self = weak.lock()) self->forget_producer();
    });
  }

  void start(int status, Headers headers) override {
    Lock lock(mutex_);
    if (state_ != State::http) return;
    if (status != 101 && status != 200)
      return ForwardingExchange::start(status, std::move(headers));
    state_ = State::open;
    ForwardingExchange::start(101, answer_);
    Subprotocol::Output out;
    subprotocol_->open(headers, out);
    carry_out(out);
  }
  bool write(Bytes chunk) override {
    Lock lock(mutex_);
    if (state_ == State::http) return ForwardingExchange::write(std::move(chunk));
    if (state_ != State::open || !unsent_.empty()) return false;
    if (chunk.empty()) return true;
    Subprotocol::Output out;
    subprotocol_->from_producer(chunk.view(), out);
    carry_out(out);
    return true;
  }
  void finish() override {
    Lock lock(mutex_);
    if (state_ == State::http) return ForwardingExchange::finish();
    if (state_ != State::open) return;
    Subprotocol::Output out;
    subprotocol_->end(out);
    out.close = true;
    carry_out(out);
  }
  size_t buffered() const override {
    Lock lock(mutex_);
    return ForwardingExchange::buffered() + unsent_.size();
  }
  void on_drained(std::function<void()> callback) override {
    Lock lock(mutex_);
    if (state_ != State::closed) on_drained_ = std::move(callback);
  }
  void on_input(std::function<void(std::string_view)> callback) override {
    Lock lock(mutex_);
    if (state_ != State::closed) on_input_ = std::move(callback);
  }

 private:
  enum class State : uint8_t { http, open, closing, closed };

  void carry_out(const Subprotocol::Output& out) REQUIRES(mutex_) {
    for (const auto& message : out.to_client)
      unsent_ += encode_frame(message.opcode, message.payload).view();
    flush();
    if (on_input_ && !out.to_producer.empty()) on_input_(out.to_producer);
    if (out.close) close(normal_closure);
  }

  void flush() REQUIRES(mutex_) {
    if (pong_ && state_ == State::open && unsent_.empty())
      unsent_ = encode_frame(Opcode::pong, *std::exchange(pong_, std::nullopt)).view();
    if (!unsent_.empty() && !ForwardingExchange::write(Bytes::copy(unsent_))) return;
    std::string().swap(unsent_);
    if (state_ == State::closing) return ForwardingExchange::finish();
    if (pong_ && state_ == State::open) flush();
  }

  void close(uint16_t code) REQUIRES(mutex_) {
    if (state_ != State::open) return;
    state_ = State::closing;
    unsent_ += encode_close(code, {}).view();
    on_close([self = shared_from_this()] {});  // keeps this object until the rest is sent
    flush();
  }

  void receive(std::string_view bytes) {
    Lock lock(mutex_);
    if (state_ != State::open) return;
    const uint16_t fault = decoder_.push(bytes, [this](WebSocketMessage message) REQUIRES(mutex_) {
      take(std::move(message));
      return state_ == State::open;
    });
    if (fault != 0) close(fault);
  }

  void take(WebSocketMessage message) REQUIRES(mutex_) {
    if (message.opcode == Opcode::close) {
      const uint16_t code = close_code(message.payload);
      return close(code == no_close_code ? normal_closure : code);
    }
    Subprotocol::Output out;
    if (message.opcode == Opcode::ping)
      pong_ = std::move(message.payload);
    else if (message.opcode != Opcode::pong)
      subprotocol_->from_client(message.payload, out);
    carry_out(out);
  }

  void drained() {
    Lock lock(mutex_);
    flush();
    const auto callback = unsent_.empty() ? on_drained_ : nullptr;
    lock.unlock();
    if (callback) callback();
  }

  void forget_producer() {
    Lock lock(mutex_);
    state_ = State::closed;
    unsent_.clear();
    on_drained_ = nullptr;
    on_input_ = nullptr;
  }

  const Headers answer_;
  mutable RecursiveMutex mutex_;  // recursive, because on_input_ may call write()
  const std::unique_ptr<Subprotocol> subprotocol_;
  WebSocketDecoder decoder_ GUARDED_BY(mutex_){WebSocketDecoder::Side::server};
  State state_ GUARDED_BY(mutex_) = State::http;
  std::string unsent_ GUARDED_BY(mutex_);  // frames that did not fit into the client's buffer
  std::optional<std::string> pong_
      GUARDED_BY(mutex_);  // while the buffer is full, only the last ping is answered
  std::function<void()> on_drained_ GUARDED_BY(mutex_);
  std::function<void(std::string_view)> on_input_ GUARDED_BY(mutex_);
};

}  // namespace

bool wants_websocket(const Request& request) {
  return wanted_upgrade(request) == "websocket" && request.method == "GET" &&
         request.headers.find("sec-websocket-version") == "13" &&
         request.headers.find("sec-websocket-key").size() == 24;
}

std::vector<std::string> offered_subprotocols(const Request& request) {
  return request.headers.items("sec-websocket-protocol");
}

std::shared_ptr<Exchange> over_websocket(const Request& request, const std::string& name,
                                         std::unique_ptr<Subprotocol> subprotocol,
                                         std::shared_ptr<Exchange> client) {
  auto exchange = std::make_shared<WebSocketExchange>(
      websocket_answer(request.headers.find("sec-websocket-key"), name), std::move(subprotocol),
      std::move(client));
  exchange->listen();
  return exchange;
}

}  // namespace shoal::http
