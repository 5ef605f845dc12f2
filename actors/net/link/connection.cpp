#include "actors/net/link/connection.hpp"

#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <boost/asio/post.hpp>

#include "actors/net/link/node_key.hpp"
#include "actors/runtime/services/thread.hpp"
#include "schema/actor/caller_runs.hpp"

namespace shoal::link {
namespace {

// The connection ends if data is not acknowledged for this long.
constexpr int tcp_user_timeout_ms = 3000;
// A fault that is ended early releases its messages within this time.
constexpr Duration held_check_gap = 50ms;
// After a larger read, this thread is probably busy, so it does not run the Raft actor itself.
constexpr size_t small_read_bytes = 4096;

}  // namespace

Connection::Connection(asio::io_context& io, TlsContextPtr tls, Duration handshake_max)
    : socket_(io),
      deadline_(io),
      handshake_max_(handshake_max),
      release_(io),
      resume_(io),
      channel_(std::move(tls)) {}

void Connection::bind_source(const std::string& host) {
  boost::system::error_code error;
  const Tcp::endpoint source(asio::ip::make_address(host, error), 0);
  if (error || source.address().is_loopback()) return;
  socket_.open(source.protocol(), error);
  socket_.bind(source, error);
}

void Connection::connect(const Tcp::endpoint& to, Segments segments) {
  if (segments == Segments::small) {
    constexpr int segment_bytes = 536;
    boost::system::error_code ignored;  // async_connect() tries again, and reports it
    socket_.open(to.protocol(), ignored);
    ::setsockopt(socket_.native_handle(), IPPROTO_TCP, TCP_MAXSEG, &segment_bytes,
                 sizeof segment_bytes);
  }
  auto self = shared_from_this();
  socket_.async_connect(to, [self](boost::system::error_code error) {
    if (self->closed_) return;
    if (error) {
      bool refused = error == asio::error::connection_refused;
      return self->close(refused ? CloseReason::refused : CloseReason::closed, error.message());
    }
    self->tune();
    self->decrypt({});  // begins the handshake
  });
  deadline_.expires_after(handshake_max_);
  deadline_.async_wait([self](boost::system::error_code error) {
    if (!error) self->close(CloseReason::closed, "handshake took too long");
  });
}

void Connection::accept(Tcp::socket socket) {
  socket_ = std::move(socket);
  auto self = shared_from_this();
  deadline_.expires_after(handshake_max_);
  deadline_.async_wait([self](boost::system::error_code error) {
    if (!error) self->close(CloseReason::protocol, "handshake took too long");
  });
  tune();
  read();
}

void Connection::tune() {
  boost::system::error_code ignored;
  socket_.set_option(Tcp::no_delay(true), ignored);
  ::setsockopt(socket_.native_handle(), IPPROTO_TCP, TCP_USER_TIMEOUT, &tcp_user_timeout_ms,
               sizeof tcp_user_timeout_ms);
  auto remote = socket_.remote_endpoint(ignored);
  if (!ignored) remote_ = remote.address().to_string() + ":" + std::to_string(remote.port());
}

// CUBIC, the default of Linux, takes each loss for congestion. At 40 ms and 1% loss, one large
// object then holds up the heartbeats for seconds. A kernel without BBR keeps its default.
void Connection::set_distant() {
  if (distant_.exchange(true)) return;
  constexpr std::string_view algorithm = "bbr";
  ::setsockopt(socket_.native_handle(), IPPROTO_TCP, TCP_CONGESTION, algorithm.data(),
               algorithm.size());
}

bool Connection::began_tls() const {
  Lock lock(mutex_);
  return channel_.began();
}

void Connection::finish_handshake() {
  Lock lock(mutex_);
  const auto certificate = channel_.peer_certificate();
  open_ = bool(certificate);
  lock.unlock();
  if (!certificate) return close(CloseReason::protocol, "no certificate");
  pin_ = pin_of(*certificate);
  auto events = events_;
  events->on_ready();
}

void Connection::trust(size_t message_max) {
  message_max_ = message_max;
  deadline_.cancel();
}

void Connection::read() {
  if (ended_) return close(CloseReason::closed, "end of stream");
  received_.erase(0, std::exchange(parsed_, 0));  // the rest is the beginning of one message
  socket_.async_read_some(asio::buffer(input_), [self = shared_from_this()](
                                                    boost::system::error_code error, size_t size) {
    if (self->closed_) return;
    // Also during the handshake: the other side may only have checked whether the port answers.
    if (error) return self->close(CloseReason::closed, error.message());
    self->decrypt({self->input_.data(), size});
  });
}

void Connection::decrypt(std::string_view input) {
  Lock lock(mutex_);
  const Status received = channel_.receive(input, received_, output_);
  const bool established = channel_.established();
  const bool was_open = open_;
  ended_ = channel_.ended();
  send_output();
  lock.unlock();
  if (!received.ok())
    return close(established ? CloseReason::closed : CloseReason::protocol, received.message());
  if (established && !was_open) finish_handshake();
  if (!closed_) consume();
}

void Connection::consume() {
  std::optional<CallerRuns> woken;
  if (received_.size() - parsed_ <= small_read_bytes) woken.emplace();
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
        has_held(Direction::incoming) ? std::max(message_max_, peer_message_max) : message_max_;
    const auto next = first_wire_message(std::string_view(received_).substr(parsed_), limit);
    if (!next.ok()) return close(CloseReason::protocol, next.status().message());
    if (!*next) return;
    const WireMessage& message = **next;
    auto body = Bytes::copy(message.body);
    parsed_ += wire_header_bytes + message.body.size();
    if (must_hold(Direction::incoming)) {
      Lock lock(mutex_);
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
  Lock lock(mutex_);
  if (!open_) return;
  wrote_ = true;
  if (must_hold(Direction::outgoing))
    return hold(Direction::outgoing, type, Bytes::copy(std::string(head).append(body)));
  append_wire_message(pending_, type, head, body);
}

bool Connection::writable() const {
  Lock lock(mutex_);
  return open_ && pending_.size() < write_buffer_max;
}

void Connection::flush() {
  Lock lock(mutex_);
  send_output();
}

// Makes one system call, which does not block. The I/O thread takes over if data remains, or if a
// writer may have stopped at the full buffer.
void Connection::send_output() {
  if (closed_ || awaits_room_ || (output_.empty() && pending_.empty())) return;
  const bool was_full = pending_.size() >= write_buffer_max;
  Status status;
  if (output_.empty()) {
    status = channel_.send(pending_, output_);
    pending_.clear();
  }
  const ssize_t sent =
      ::send(socket_.native_handle(), output_.data(), output_.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  if (sent >= 0)
    output_.erase(0, static_cast<size_t>(sent));
  else if (errno != EAGAIN && errno != EINTR)
    status = {Code::unavailable, std::system_category().message(errno)};
  if (status.ok() && output_.empty() && pending_.empty() && !was_full) return;
  awaits_room_ = true;
  asio::post(socket_.get_executor(), [self = shared_from_this(), status] {
    if (!status.ok()) return self->close(CloseReason::closed, status.message());
    self->socket_.async_wait(Tcp::socket::wait_write, [self](boost::system::error_code error) {
      error ? self->close(CloseReason::closed, error.message()) : self->resume_output();
    });
  });
}

void Connection::resume_output() {
  {
    Lock lock(mutex_);
    awaits_room_ = false;
    send_output();
  }
  auto events = events_;
  if (events->on_writable) events->on_writable();
  if (close_when_written_) close_after_write(close_reason_, last_text_);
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
  asio::post(socket_.get_executor(), [self = shared_from_this()] { self->release_held(); });
}

void Connection::release_held() {
  Lock lock(mutex_);
  if (held_bytes_ > held_bytes_max) {
    lock.unlock();
    return close(CloseReason::closed, "a fault holds too much data");
  }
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
      if (direction == Direction::outgoing) {
        append_wire_message(pending_, message.type, message.body.view(), {});
        send_output();
        continue;
      }
      lock.unlock();
      const Status handled =
          run_contained([&, events = events_] { events->on_message(message.type, message.body); });
      if (!handled.ok()) close(CloseReason::protocol, handled.message());
      lock.lock();
    }
  }
  if (closed_ || held_bytes_ == 0) return;
  release_.expires_after(next - now);
  release_.async_wait([self = shared_from_this()](boost::system::error_code error) {
    if (!error) self->release_held();
  });
}

void Connection::close_after_write(CloseReason why, std::string text) {
  if (Lock lock(mutex_); !awaits_room_) {
    lock.unlock();
    return close(why, std::move(text));
  }
  close_when_written_ = true;
  close_reason_ = why;
  last_text_ = std::move(text);
}

void Connection::close(CloseReason why, std::string text) {
  if (closed_) return;
  {
    Lock lock(mutex_);  // afterwards, no other thread uses the socket
    closed_ = true;
    open_ = false;
  }
  auto self = shared_from_this();
  boost::system::error_code ignored;
  deadline_.cancel();
  release_.cancel();
  resume_.cancel();
  socket_.close(ignored);
  auto events = std::exchange(events_, std::make_shared<Events>());
  // The caller may be in the middle of an operation, so the callback runs later.
  asio::post(socket_.get_executor(), [self, events = std::move(events), why, text] {
    if (events->on_closed) events->on_closed(why, text);
  });
}

}  // namespace shoal::link
