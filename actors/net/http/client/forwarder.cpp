#include "actors/net/http/client/forwarder.hpp"
#include "actors/net/http/server.hpp"
#include "actors/runtime/services/io_loop.hpp"

#include <algorithm>
#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <map>

namespace shoal::http {
namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

namespace {

using SpliceClock = asio::steady_timer::clock_type;
constexpr Duration splice_wait_max = std::chrono::seconds(1);
constexpr Duration splice_room_retry = std::chrono::milliseconds(100);

// Connects one accepted connection with a backend. Each direction reads new data only after the
// previous data was written, so a slow reader slows down only its own sender.
class Splice : public std::enable_shared_from_this<Splice> {
 public:
  Splice(tcp::socket client, size_t buffer_bytes, std::function<void(Splice*)> on_closed)
      : client_(std::move(client)),
        backend_(client_.get_executor()),
        timer_(client_.get_executor()),
        up_(buffer_bytes, '\0'),
        down_(buffer_bytes, '\0'),
        on_closed_(std::move(on_closed)) {}

  // Tries the backends in order. `on_refused` is called for each one that does not accept.
  void start(std::vector<Backend> backends, const ForwarderOptions& options,
             std::function<void(const Backend&)> on_refused) {
    backends_ = std::move(backends);
    timeout_ = options.connect_timeout;
    linger_max_ = options.linger_max;
    on_refused_ = std::move(on_refused);
    try_next();
  }
  void close();
  void keep_only(const std::vector<Backend>& backends);
  bool is_stuck() const {
    return waits_since_ && SpliceClock::now() - *waits_since_ > splice_wait_max;
  }

 private:
  void linger();
  void try_next();
  void connected();
  void pump(tcp::socket& from, tcp::socket& to, std::string& buffer);

  tcp::socket client_, backend_;
  asio::steady_timer timer_;
  std::string up_, down_;
  std::function<void(Splice*)> on_closed_;
  std::vector<Backend> backends_;
  Duration timeout_{};
  std::optional<Duration> linger_max_;
  std::optional<SpliceClock::time_point> waits_since_;  // for the client to read or to close
  bool connected_ = false;
  std::function<void(const Backend&)> on_refused_;
  size_t tried_ = 0;
  int ended_ = 0;  // number of directions that have ended
};

void Splice::try_next() {
  if (!on_closed_) return;
  if (tried_ == backends_.size()) return close();
  Backend backend = backends_[tried_++];
  error_code error;
  tcp::endpoint endpoint(asio::ip::make_address(backend.address, error), backend.port);
  if (error) return try_next();
  backend_ = tcp::socket(client_.get_executor());
  timer_.expires_after(timeout_);
  timer_.async_wait([self = shared_from_this(), attempt = tried_](error_code e) {
    error_code ignored;
    if (e || self->connected_ || self->tried_ != attempt) return;
    self->backend_.close(ignored);  // makes the connect below fail
  });
  backend_.async_connect(endpoint, [self = shared_from_this(), backend](error_code e) {
    self->timer_.cancel();
    if (!self->on_closed_) return;
    if (!e && self->backend_.is_open()) return self->connected();
    self->on_refused_(backend);
    self->try_next();
  });
}

void Splice::keep_only(const std::vector<Backend>& backends) {
  const auto is_gone = [&](const Backend& each) { return std::ranges::count(backends, each) == 0; };
  const auto untried = backends_.begin() + ptrdiff_t(tried_);
  backends_.erase(std::remove_if(untried, backends_.end(), is_gone), backends_.end());
  if (!is_gone(backends_[tried_ - 1])) return;
  if (connected_) return close();
  error_code ignored;
  backend_.close(ignored);  // the next one is tried
}

void Splice::linger() {
  timer_.expires_after(*linger_max_);
  timer_.async_wait([self = shared_from_this()](error_code e) {
    if (!e) self->close();
  });
}

void Splice::connected() {
  connected_ = true;
  error_code ignored;
  client_.set_option(tcp::no_delay(true), ignored);
  backend_.set_option(tcp::no_delay(true), ignored);
  pump(client_, backend_, up_);
  pump(backend_, client_, down_);
}

void Splice::pump(tcp::socket& from, tcp::socket& to, std::string& buffer) {
  from.async_read_some(asio::buffer(buffer), [self = shared_from_this(), &from, &to, &buffer](
                                                 error_code error, size_t size) {
    if (&to == &self->client_) self->waits_since_ = SpliceClock::now();
    if (error) {
      // The other direction may still transfer data, so only this direction is closed.
      error_code failed;
      to.shutdown(tcp::socket::shutdown_send, failed);
      bool half = error == asio::error::eof && !failed && ++self->ended_ < 2;
      if (half && self->linger_max_ && &from == &self->backend_) self->linger();
      return half ? void() : self->close();
    }
    asio::async_write(to, asio::buffer(buffer.data(), size),
                      [self, &from, &to, &buffer](error_code e, size_t) {
                        if (e) return self->close();
                        if (&to == &self->client_) self->waits_since_.reset();
                        self->pump(from, to, buffer);
                      });
  });
}

void Splice::close() {
  auto on_closed = std::exchange(on_closed_, nullptr);
  if (!on_closed) return;
  error_code ignored;
  timer_.cancel();
  client_.close(ignored);
  backend_.close(ignored);
  on_closed(this);
}

}  // namespace

class Forwarder::Impl : public std::enable_shared_from_this<Impl> {
 public:
  explicit Impl(ForwarderOptions options) : options_(std::move(options)) {
    backends_ = options_.backends;
  }
  Status listen();
  void accept();
  void close_splices();
  void stop();

  const ForwarderOptions options_;
  const std::shared_ptr<IoLoop> loop_ = options_.loop ? options_.loop : std::make_shared<IoLoop>();
  tcp::acceptor acceptor_{loop_->context()};
  asio::steady_timer room_timer_{loop_->context()};
  uint16_t port_ = 0;
  std::atomic<size_t> connections_{0};
  std::atomic<bool> stopping_{false};
  // Used on the I/O thread only:
  std::vector<Backend> backends_;
  std::map<std::pair<std::string, uint16_t>, MonoTime> dead_until_;
  std::map<Splice*, std::shared_ptr<Splice>> splices_;
  bool accepting_ = false;
  bool stopped_ = false;

 private:
  std::vector<Backend> in_order() const;
  void adopt(tcp::socket socket);
  void make_room_later();
};

Status Forwarder::Impl::listen() {
  ServerOptions opened{.address = options_.address, .port = options_.port};
  SHOAL_TRY(open_port(opened));
  port_ = opened.port;
  tcp::endpoint local;
  auto size = static_cast<socklen_t>(local.capacity());
  getsockname(opened.listener, local.data(), &size);
  error_code error;
  acceptor_.assign(local.protocol(), opened.listener, error);
  if (!error) return Status();
  ::close(opened.listener);
  return Status(Code::unavailable, "cannot accept connections: " + error.message());
}

// Returns the backends in their order, with those that refused recently at the end.
std::vector<Backend> Forwarder::Impl::in_order() const {
  MonoTime now = loop_->now();
  std::vector<Backend> order = backends_;
  std::ranges::stable_partition(order, [&](const Backend& backend) {
    auto dead = dead_until_.find({backend.address, backend.port});
    return dead == dead_until_.end() || dead->second <= now;
  });
  return order;
}

void Forwarder::Impl::make_room_later() {
  room_timer_.expires_after(splice_room_retry);
  room_timer_.async_wait([weak = weak_from_this()](error_code error) {
    const auto self = weak.lock();
    if (error || !self || self->splices_.size() < self->options_.connections_max) return;
    for (const auto& [key, splice] : std::map(self->splices_))
      if (splice->is_stuck()) splice->close();
    self->accept();
  });
}

void Forwarder::Impl::accept() {
  if (accepting_ || stopped_) return;
  if (splices_.size() >= options_.connections_max) return make_room_later();
  accepting_ = true;
  acceptor_.async_accept([self = shared_from_this()](error_code error, tcp::socket socket) {
    self->accepting_ = false;
    if (self->stopped_) return;
    if (!error) self->adopt(std::move(socket));
    // If the process is out of file descriptors, wait until a connection closes; on_closed then
    // accepts again.
    if (!error || self->splices_.empty()) self->accept();
  });
}

void Forwarder::Impl::adopt(tcp::socket socket) {
  auto splice = std::make_shared<Splice>(std::move(socket), options_.buffer_bytes,
                                         [weak = weak_from_this()](Splice* closed) {
                                           auto self = weak.lock();
                                           if (!self) return;
                                           self->splices_.erase(closed);
                                           self->connections_ = self->splices_.size();
                                           self->accept();
                                         });
  splices_.emplace(splice.get(), splice);
  connections_ = splices_.size();
  splice->start(in_order(), options_, [weak = weak_from_this()](const Backend& refused) {
    auto self = weak.lock();
    if (!self) return;
    self->dead_until_[{refused.address, refused.port}] =
        self->loop_->now() + self->options_.dead_for;
  });
}

void Forwarder::Impl::close_splices() {
  const auto splices = splices_;
  for (const auto& [key, splice] : splices) splice->close();
}

void Forwarder::Impl::stop() {
  if (stopping_.exchange(true)) return;
  loop_->call([this] {
    stopped_ = true;
    error_code ignored;
    acceptor_.close(ignored);
    room_timer_.cancel();
    close_splices();
  });
  if (!options_.loop) loop_->stop();
}

Result<std::unique_ptr<Forwarder>> Forwarder::start(ForwarderOptions options) {
  auto impl = std::make_shared<Impl>(std::move(options));
  SHOAL_TRY(impl->listen());
  if (!impl->options_.loop) impl->loop_->run_in_thread("forwarder");
  impl->loop_->post([impl] { impl->accept(); });
  return std::unique_ptr<Forwarder>(new Forwarder(std::move(impl)));
}

Forwarder::Forwarder(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}
Forwarder::~Forwarder() {
  impl_->stop();
}
void Forwarder::stop() {
  impl_->stop();
}
uint16_t Forwarder::port() const {
  return impl_->port_;
}
size_t Forwarder::connections() const {
  return impl_->connections_;
}
void Forwarder::close_connections() {
  if (impl_->stopping_) return;
  impl_->loop_->post([impl = impl_] {
    impl->close_splices();
    impl->accept();
  });
}
void Forwarder::set_backends(std::vector<Backend> backends) {
  if (impl_->stopping_) return;
  impl_->loop_->post([impl = impl_, backends = std::move(backends)] {
    impl->backends_ = backends;
    const auto splices = impl->splices_;
    for (const auto& [key, splice] : splices) splice->keep_only(backends);
    std::erase_if(impl->dead_until_, [&](const auto& dead) {
      Backend backend{dead.first.first, dead.first.second};
      return std::ranges::find(backends, backend) == backends.end();
    });
  });
}

}  // namespace shoal::http
