#include "actors/net/link/connection.hpp"

#include <netinet/tcp.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/asio/ssl.hpp>
#include <boost/asio/write.hpp>
#include <cstring>

#include "actors/net/link/key_pin.hpp"
#include "actors/runtime/services/thread.hpp"
#include "schema/actor/caller_runs.hpp"

namespace shoal::link {
namespace {

// The connection ends if data is not acknowledged for this long.
constexpr int tcp_user_timeout_ms = 3000;
// A fault that is ended early releases its messages within this time.
constexpr Duration held_check_gap = 50ms;
// After a larger read, this thread is probably busy, so Raft runs on another one.
constexpr size_t small_read_bytes = 4096;

std::string text_of(const boost::system::error_code& error) {
  return error ? error.message() : "end of stream";
}

}  // namespace

Connection::Connection(asio::io_context& io, asio::ssl::context& tls, Duration handshake_max)
    : stream_(io, tls), deadline_(io), handshake_max_(handshake_max), release_(io), resume_(io) {}

void Connection::bind_source(const std::string& host) {
  boost::system::error_code error;
  const Tcp::endpoint source(asio::ip::make_address(host, error), 0);
  if (error || source.address().is_loopback()) return;
  stream_.lowest_layer().open(source.protocol(), error);
  stream_.lowest_layer().bind(source, error);
}

void Connection::connect(const Tcp::endpoint& to, Segments segments) {
  if (segments == Segments::small) {
    constexpr int segment_bytes = 536;
    boost::system::error_code ignored;  // async_connect() tries again, and reports it
    stream_.lowest_layer().open(to.protocol(), ignored);
    ::setsockopt(stream_.lowest_layer().native_handle(), IPPROTO_TCP, TCP_MAXSEG, &segment_bytes,
                 sizeof segment_bytes);
  }
  auto self = shared_from_this();
  stream_.lowest_layer().async_connect(to, [self](boost::system::error_code error) {
    if (self->closed_) return;
    if (error) {
      bool refused = error == asio::error::connection_refused;
      return self->close(refused ? CloseReason::refused : CloseReason::closed, text_of(error));
    }
    self->handshake(asio::ssl::stream_base::client);
  });
  deadline_.expires_after(handshake_max_);
  deadline_.async_wait([self](boost::system::error_code error) {
    if (!error) self->close(CloseReason::closed, "handshake took too long");
  });
}

void Connection::accept(Tcp::socket socket) {
  stream_.next_layer() = std::move(socket);
  auto self = shared_from_this();
  deadline_.expires_after(handshake_max_);
  deadline_.async_wait([self](boost::system::error_code error) {
    if (!error) self->close(CloseReason::protocol, "handshake took too long");
  });
  handshake(asio::ssl::stream_base::server);
}

void Connection::tune() {
  boost::system::error_code ignored;
  auto& socket = stream_.lowest_layer();
  socket.set_option(Tcp::no_delay(true), ignored);
  ::setsockopt(socket.native_handle(), IPPROTO_TCP, TCP_USER_TIMEOUT, &tcp_user_timeout_ms,
               sizeof tcp_user_timeout_ms);
  auto remote = socket.remote_endpoint(ignored);
  if (!ignored) remote_ = remote.address().to_string() + ":" + std::to_string(remote.port());
}

void Connection::handshake(asio::ssl::stream_base::handshake_type type) {
  tune();
  stream_.async_handshake(type, [self = shared_from_this()](boost::system::error_code error) {
    if (self->closed_) return;
    if (error) {
      // The other side may only have checked whether the port answers, which is not an error.
      bool silent = error == asio::error::eof || error == asio::ssl::error::stream_truncated ||
                    error == asio::error::connection_reset;
      return self->close(silent ? CloseReason::closed : CloseReason::protocol,
                         "TLS: " + text_of(error));
    }
    X509* certificate = SSL_get1_peer_certificate(self->stream_.native_handle());
    if (!certificate) return self->close(CloseReason::protocol, "no certificate");
    self->pin_ = pin_of(certificate);
    X509_free(certificate);
    self->open_ = true;
    auto events = self->events_;
    events->on_ready();
    if (!self->closed_) self->read();
  });
}

void Connection::trust(size_t message_max) {
  message_max_ = message_max;
  deadline_.cancel();
}

void Connection::read() {
  // Removes parsed messages. The rest is the beginning of one message.
  filled_ -= parsed_;
  if (parsed_ > 0) std::memmove(received_.data(), received_.data() + parsed_, filled_);
  parsed_ = 0;
  received_.resize(std::max(received_.size(), filled_ + read_buffer_bytes));
  stream_.async_read_some(
      asio::buffer(received_.data() + filled_, read_buffer_bytes),
      [self = shared_from_this()](boost::system::error_code error, size_t size) {
        if (self->closed_) return;
        self->filled_ += size;
        if (error) return self->close(CloseReason::closed, text_of(error));
        self->heard_ = true;
        self->consume();
      });
}

void Connection::consume() {
  std::optional<CallerRuns> woken;
  if (filled_ - parsed_ <= small_read_bytes) woken.emplace();
  if (const Status parsed = run_contained([&] { parse(); }); !parsed.ok())
    return close(CloseReason::protocol, parsed.message());
  if (woken) woken->run();
  if (closed_) return;
  if (pause_ == Duration()) return read();
  resume_.expires_after(std::exchange(pause_, {}));
  resume_.async_wait([self = shared_from_this()](boost::system::error_code error) {
    if (!error) self->consume();
  });
}

void Connection::parse() {
  while (!closed_ && pause_ == Duration()) {
    // The end of the handshake, which raises the limit, may be among the held messages.
    const size_t limit =
        held(Direction::incoming).empty() ? message_max_ : std::max(message_max_, peer_message_max);
    const auto next = first_wire_message({received_.data() + parsed_, filled_ - parsed_}, limit);
    if (!next.ok()) return close(CloseReason::protocol, next.status().message());
    if (!*next) return;
    const WireMessage& message = **next;
    auto body = Bytes::copy(message.body);
    parsed_ += wire_header_bytes + message.body.size();
    if (must_hold(Direction::incoming)) {
      hold(Direction::incoming, message.type, std::move(body));
      continue;
    }
    auto events = events_;
    events->on_message(message.type, std::move(body));
  }
}

void Connection::write(Wire type, std::string_view head, std::string_view body) {
  add(type, head, body);
  flush();
}

void Connection::add(Wire type, std::string_view head, std::string_view body) {
  if (!open_ || closed_) return;
  wrote_ = true;
  if (must_hold(Direction::outgoing))
    return hold(Direction::outgoing, type, Bytes::copy(std::string(head).append(body)));
  append_wire_message(pending_, type, head, body);
}

void Connection::flush() {
  if (closed_ || !writing_.empty() || pending_.empty()) return;
  writing_.swap(pending_);
  asio::async_write(stream_, asio::buffer(writing_),
                    [self = shared_from_this()](boost::system::error_code error, size_t) {
                      if (self->closed_) return;
                      self->writing_.clear();
                      if (error) return self->close(CloseReason::closed, text_of(error));
                      auto events = self->events_;
                      if (events->on_writable) events->on_writable();
                      if (self->pending_.empty() && self->close_when_written_) {
                        return self->close(self->close_reason_, self->last_text_);
                      }
                      self->flush();
                    });
}

void Connection::subject_to(std::shared_ptr<LinkFaults> faults, NodeName peer) {
  faults_ = std::move(faults);
  peer_ = std::move(peer);
}

void Connection::hold(Direction direction, Wire type, Bytes body) {
  held_bytes_ += sizeof(HeldMessage) + body.size();
  held(direction).push_back({system_clock().mono(), type, std::move(body)});
  if (held_bytes_ <= held_bytes_max && held(direction).size() > 1) return;
  // The caller may hold a lock that the receiver of a message needs.
  asio::post(stream_.get_executor(), [self = shared_from_this()] { self->release_held(); });
}

void Connection::release_held() {
  if (held_bytes_ > held_bytes_max)
    return close(CloseReason::closed, "a fault holds too much data");
  const MonoTime now = system_clock().mono();
  MonoTime next = now + held_check_gap;
  for (const Direction direction : {Direction::incoming, Direction::outgoing}) {
    while (!closed_ && !held(direction).empty()) {
      const auto due =
          faults_->release_time(peer_, direction, held(direction).front().arrived, now);
      if (due > now) {
        next = std::min(next, due);
        break;
      }
      const HeldMessage message = std::move(held(direction).front());
      held(direction).pop_front();
      held_bytes_ -= sizeof(HeldMessage) + message.body.size();
      const auto deliver = [&, events = events_] {
        events->on_message(message.type, message.body);
      };
      if (direction == Direction::outgoing)
        append_wire_message(pending_, message.type, message.body.view(), {});
      else if (const Status handled = run_contained(deliver); !handled.ok())
        close(CloseReason::protocol, handled.message());
      flush();
    }
  }
  if (closed_ || held_bytes_ == 0) return;
  release_.expires_after(next - now);
  release_.async_wait([self = shared_from_this()](boost::system::error_code error) {
    if (!error) self->release_held();
  });
}

void Connection::close_after_write(CloseReason why, std::string text) {
  if (writing_.empty()) return close(why, std::move(text));
  close_when_written_ = true;
  close_reason_ = why;
  last_text_ = std::move(text);
}

void Connection::close(CloseReason why, std::string text) {
  if (std::exchange(closed_, true)) return;
  open_ = false;
  auto self = shared_from_this();
  boost::system::error_code ignored;
  deadline_.cancel();
  release_.cancel();
  resume_.cancel();
  stream_.lowest_layer().close(ignored);
  auto events = std::exchange(events_, std::make_shared<Events>());
  // The caller may be in the middle of an operation, so the callback runs later.
  asio::post(stream_.get_executor(), [self, events = std::move(events), why, text] {
    if (events->on_closed) events->on_closed(why, text);
  });
}

}  // namespace shoal::link
