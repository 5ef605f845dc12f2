#include "actors/net/http/connection.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>

namespace shoal::http {
namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

namespace {

constexpr size_t read_bytes = 64 * 1024;   // read with one system call
constexpr size_t write_bytes = 64 * 1024;  // output prepared at a time
constexpr int turns_max = 4;               // system calls before other connections are served
// Other connections are also served after this time. One read can contain hundreds of HTTP/2
// requests, so the protocol gets them in slices.
constexpr Duration turn_time_max = std::chrono::microseconds(250);
constexpr size_t slice_bytes = 1024;
constexpr size_t linger_bytes_max = 16u << 20;
constexpr Duration linger_max = std::chrono::seconds(2);
constexpr Duration first_request_grace = std::chrono::seconds(1);
constexpr std::string_view h2_preface = "PRI * HTTP/2.0\r\n";

class SocketConnection final : public Connection,
                               public std::enable_shared_from_this<SocketConnection> {
 public:
  SocketConnection(tcp::socket socket, std::shared_ptr<ConnectionContext> context,
                   std::shared_ptr<const TlsContext> tls,
                   std::function<void(Connection*)> on_closed)
      : socket_(std::move(socket)),
        context_(std::move(context)),
        on_closed_(std::move(on_closed)),
        began_(context_->loop->now()) {
    if (tls) channel_ = std::make_unique<TlsChannel>(std::move(tls));
  }

  void start() override;
  void tick(MonoTime now) override {
    contain([this, now] { check_timeouts(now); });
  }
  Activity activity(MonoTime now) const override;
  MonoTime last_output() const override { return last_output_; }
  const std::string& user() const override { return context_->user; }
  void shut_down() override;
  void close() override;

 private:
  // Runs a handler. If it throws an exception, only this connection is closed.
  void contain(const std::function<void()>& handler) {
    if (!run_contained(handler).ok()) close();
  }
  void check_timeouts(MonoTime now);
  void wait_readable();
  void on_readable();
  bool take(std::string_view bytes, MonoTime until);
  void deliver(std::string_view plain, MonoTime until);
  void end_input_turn();
  bool open_protocol(std::string_view first);
  void wake();
  void flush();
  bool make_output();
  bool write_some();
  void write_rest();
  void end_after_output();
  void linger();

  tcp::socket socket_;
  const std::shared_ptr<ConnectionContext> context_;
  std::function<void(Connection*)> on_closed_;
  std::unique_ptr<TlsChannel> channel_;
  std::unique_ptr<Protocol> protocol_;  // created after the TLS handshake
  std::string plain_;                   // scratch buffer between channel and protocol
  std::string backlog_;                 // input that waits for the next turn
  std::string output_;                  // data for the socket
  size_t sent_ = 0;                     // number of bytes of output_ that were sent
  MonoTime began_;                      // start of the handshake, later of a delayed write
  const MonoTime accepted_ = began_;
  MonoTime last_output_ = began_;
  bool http2_ = false;
  bool waiting_ = false;  // for input
  bool writing_ = false;
  bool flush_due_ = false;
  bool ending_ = false;  // close the connection after sending the output
  bool closed_ = false;
  bool lingers_ = false;  // everything was sent, but the client has not closed the connection yet
  size_t lingered_ = 0;   // number of bytes that were read and discarded
};

void SocketConnection::start() {
  error_code ignored;
  socket_.non_blocking(true, ignored);
  socket_.set_option(tcp::no_delay(true), ignored);
  context_->wake = [weak = weak_from_this()] {
    if (auto self = weak.lock()) self->wake();
  };
  wait_readable();
}

void SocketConnection::wait_readable() {
  if (waiting_ || closed_ || ending_ || !backlog_.empty()) return;
  if (protocol_ && !protocol_->wants_input()) return;
  waiting_ = true;
  socket_.async_wait(tcp::socket::wait_read, [self = shared_from_this()](error_code error) {
    self->waiting_ = false;
    if (error) return self->close();
    if (self->lingers_) return self->linger();
    self->contain([&] { self->on_readable(); });
  });
}

void SocketConnection::on_readable() {
  thread_local std::string buffer(read_bytes, '\0');
  bool was_due = std::exchange(flush_due_, true);  // flush once at the end, not after each request
  const MonoTime until = context_->loop->now() + turn_time_max;
  for (int turn = 0; turn < turns_max && !closed_ && !ending_; ++turn) {
    error_code error;
    size_t size = socket_.read_some(asio::buffer(buffer), error);
    if (error == asio::error::would_block) break;
    if (error) return close();
    if (!take({buffer.data(), size}, until)) break;
    if (size < buffer.size() || !backlog_.empty() || context_->loop->now() >= until) break;
    if (protocol_ && !protocol_->wants_input()) break;
  }
  flush_due_ = was_due;
  end_input_turn();
}

void SocketConnection::end_input_turn() {
  if (backlog_.empty()) {
    flush();
    return wait_readable();
  }
  context_->loop->post([self = shared_from_this()] {
    if (self->closed_) return;
    self->contain([&] {
      const bool was_due = std::exchange(self->flush_due_, true);
      self->deliver(std::exchange(self->backlog_, {}), self->context_->loop->now() + turn_time_max);
      self->flush_due_ = was_due;
      self->end_input_turn();
    });
  });
}

// Passes input to the protocol. The part for which the turn has no time becomes the backlog.
void SocketConnection::deliver(std::string_view plain, MonoTime until) {
  MonoTime now = context_->loop->now();
  if (!http2_) return protocol_->receive(plain, now);
  do {
    const std::string_view slice = plain.substr(0, slice_bytes);
    protocol_->receive(slice, now);
    plain.remove_prefix(slice.size());
  } while (!plain.empty() && (now = context_->loop->now()) < until);
  backlog_ = plain;
}

// Returns false if the connection should be closed.
bool SocketConnection::take(std::string_view bytes, MonoTime until) {
  if (!channel_) {
    if (!protocol_ && !open_protocol(bytes)) return true;
    deliver(bytes, until);
    return true;
  }
  plain_.clear();
  Status status = channel_->receive(bytes, plain_, output_);
  if (status.ok() && channel_->established()) {
    if (!protocol_) open_protocol(plain_);
    if (!plain_.empty()) deliver(plain_, channel_->ended() ? MonoTime::max() : until);
  }
  if (status.ok() && !channel_->ended()) return true;
  ending_ = true;
  return false;
}

bool SocketConnection::open_protocol(std::string_view first) {
  http2_ = channel_ ? channel_->http2() : first.starts_with(h2_preface);
  if (channel_) {
    context_->peer = channel_->peer();
    context_->peer_error = channel_->peer_error();
  }
  MonoTime now = context_->loop->now();
  protocol_ = http2_ ? make_h2_protocol(context_, now) : make_h1_protocol(context_, now);
  return true;
}

void SocketConnection::wake() {
  if (flush_due_ || closed_) return;
  flush_due_ = true;
  context_->loop->post([self = shared_from_this()] {
    self->flush_due_ = false;
    self->contain([&] { self->flush(); });
    self->wait_readable();
  });
}

bool SocketConnection::make_output() {
  if (sent_ == output_.size()) {
    output_.clear();
    sent_ = 0;
  }
  if (!protocol_ || ending_) return !output_.empty();
  plain_.clear();
  protocol_->pull(plain_, write_bytes, context_->loop->now());
  if (!channel_) {
    output_ += plain_;
  } else if (!plain_.empty() && !channel_->send(plain_, output_).ok()) {
    ending_ = true;
  }
  return sent_ < output_.size();
}

void SocketConnection::flush() {
  if (writing_ || closed_ || lingers_) return;
  const MonoTime until = context_->loop->now() + turn_time_max;
  for (int turn = 0; turn < turns_max; ++turn) {
    if (!make_output()) {
      // There may be many idle connections, so they must not keep their buffers.
      output_.shrink_to_fit();
      plain_.shrink_to_fit();
      if (ending_ || (protocol_ && protocol_->done())) end_after_output();
      return;
    }
    if (!write_some()) return;
    if (last_output_ >= until) break;
  }
  wake();  // continue after other connections have been served
}

// Returns false if the socket is full or closed; then another callback continues.
bool SocketConnection::write_some() {
  error_code error;
  std::string_view rest = std::string_view(output_).substr(sent_);
  size_t size = socket_.write_some(asio::buffer(rest.data(), rest.size()), error);
  if (error && error != asio::error::would_block) {
    close();
    return false;
  }
  sent_ += size;
  last_output_ = context_->loop->now();
  if (sent_ == output_.size()) return true;
  write_rest();
  return false;
}

void SocketConnection::write_rest() {
  writing_ = true;
  began_ = context_->loop->now();
  socket_.async_wait(tcp::socket::wait_write, [self = shared_from_this()](error_code error) {
    self->writing_ = false;
    if (error) return self->close();
    if (self->write_some()) self->contain([&] { self->flush(); });
    self->wait_readable();
  });
}

void SocketConnection::end_after_output() {
  if (channel_) {
    std::string farewell;
    channel_->close(farewell);
    error_code ignored;
    socket_.write_some(asio::buffer(farewell), ignored);
  }
  error_code ignored;
  socket_.shutdown(tcp::socket::shutdown_send, ignored);
  linger();
}

// If the connection were closed while the client is still sending, the resulting reset could
// destroy the last response. This happens when a body that is too large is refused early.
// Therefore, read and discard the rest first.
void SocketConnection::linger() {
  if (!lingers_) began_ = context_->loop->now();
  lingers_ = true;
  thread_local std::string buffer(read_bytes, '\0');
  for (int turn = 0; turn < turns_max; ++turn) {
    error_code error;
    lingered_ += socket_.read_some(asio::buffer(buffer), error);
    if (error == asio::error::would_block) break;
    if (error || lingered_ > linger_bytes_max) return close();
  }
  if (waiting_) return;
  waiting_ = true;
  socket_.async_wait(tcp::socket::wait_read, [self = shared_from_this()](error_code error) {
    self->waiting_ = false;
    if (error || self->closed_) return self->close();
    self->linger();
  });
}

void SocketConnection::check_timeouts(MonoTime now) {
  const ServerLimits& limits = context_->limits;
  if (closed_) return;
  const bool upgraded = protocol_ && protocol_->upgraded();
  const Duration write_max = upgraded ? limits.upgraded_idle_timeout : limits.write_timeout;
  if (writing_ && now - began_ > write_max) return close();
  if (lingers_) {
    // A slow client of an upgraded connection sends pings while it reads the end of the output.
    if (now - began_ > (upgraded && !ending_ ? write_max : linger_max)) close();
    return;
  }
  if (!protocol_) {
    if (now - began_ > limits.handshake_timeout) close();
    return;
  }
  protocol_->tick(now);
  if (protocol_->done()) wake();
}

Connection::Activity SocketConnection::activity(MonoTime now) const {
  if (user().empty())
    return now - accepted_ < first_request_grace ? Activity::starting : Activity::anonymous;
  if (writing_ || protocol_->answering()) return Activity::answering;
  return protocol_->receiving() ? Activity::receiving : Activity::idle;
}

void SocketConnection::shut_down() {
  if (!protocol_) return close();
  protocol_->shut_down();
  wake();
}

void SocketConnection::close() {
  if (closed_) return;
  closed_ = true;
  error_code ignored;
  socket_.close(ignored);
  if (protocol_) protocol_->disconnected();
  context_->on_identified = [] {};  // the server has stopped counting this connection
  auto on_closed = std::exchange(on_closed_, nullptr);
  if (on_closed) on_closed(this);
}

}  // namespace

std::shared_ptr<Connection> make_connection(int descriptor, bool ipv6,
                                            std::shared_ptr<ConnectionContext> context,
                                            std::shared_ptr<const TlsContext> tls,
                                            std::function<void(Connection*)> on_closed) {
  tcp::socket socket(context->loop->context());
  error_code ignored;
  socket.assign(ipv6 ? tcp::v6() : tcp::v4(), descriptor, ignored);
  return std::make_shared<SocketConnection>(std::move(socket), std::move(context), std::move(tls),
                                            std::move(on_closed));
}

}  // namespace shoal::http
