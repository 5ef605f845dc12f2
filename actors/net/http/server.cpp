#include "actors/net/http/server.hpp"

#include <algorithm>
#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstring>
#include <map>
#include <tuple>
#include <vector>

#include "actors/net/http/connection.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::http {
namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

namespace {
constexpr Duration accept_retry = std::chrono::milliseconds(100);
constexpr size_t full_connections_of_user_max = 4;  // times ServerLimits::connection_buffer_bytes
constexpr Duration make_room_retry = std::chrono::milliseconds(100);

tcp::endpoint local_end(int socket) {
  tcp::endpoint endpoint;
  auto size = static_cast<socklen_t>(endpoint.capacity());
  getsockname(socket, endpoint.data(), &size);
  return endpoint;
}

// A socket for both families shows a client of IPv4 as ::ffff:192.0.2.1.
asio::ip::address unmapped(const asio::ip::address& address) {
  if (!address.is_v6() || !address.to_v6().is_v4_mapped()) return address;
  return asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6());
}

// After an exception, the exchange is dropped, which answers with status 500.
class ContainedResponder final : public Responder {
 public:
  explicit ContainedResponder(std::shared_ptr<Responder> inner) : inner_(std::move(inner)) {}
  void handle(Request&& request, std::shared_ptr<Exchange> exchange) override {
    const auto pass_on = [&] { inner_->handle(std::move(request), std::move(exchange)); };
    (void)run_contained(std::ref(pass_on));
  }

 private:
  const std::shared_ptr<Responder> inner_;
};

}  // namespace

Status open_port(ServerOptions& options) {
  if (options.listener < 0) {
    error_code error;
    tcp::endpoint endpoint(asio::ip::make_address(options.address, error), options.port);
    if (error) return Status(Code::bad_request, "not an IP address: " + options.address);
    const int yes = 1, no = 0;
    int fd = socket(endpoint.protocol().family(), SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (options.address == "::" && fd >= 0) {
      setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &no, sizeof no);
    } else if (options.address == "::") {  // the kernel has no IPv6
      endpoint = {tcp::v4(), options.port};
      fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    }
    if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) != 0 ||
        bind(fd, endpoint.data(), endpoint.size()) != 0 || listen(fd, SOMAXCONN) != 0) {
      const std::string why = std::strerror(errno);
      if (fd >= 0) ::close(fd);
      return Status(Code::unavailable, "listening on " + options.address + ":" +
                                           std::to_string(options.port) + ": " + why);
    }
    options.listener = fd;
  }
  options.port = local_end(options.listener).port();
  return Status();
}

// A loop with its connections. Used only on that loop once it is running.
struct Shard {
  std::shared_ptr<IoLoop> loop = std::make_shared<IoLoop>();
  asio::steady_timer timer{loop->context()};
  std::map<Connection*, std::shared_ptr<Connection>> connections;
  std::map<Connection*, MonoTime> close_at;  // of those that are being disconnected
};

class Server::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(ServerOptions options, std::shared_ptr<Responder> responder)
      : options_(std::move(options)),
        identifier_(std::dynamic_pointer_cast<IdentifyingResponder>(responder)),
        responder_(std::make_shared<ContainedResponder>(std::move(responder))) {}

  Status listen();
  void run();
  uint16_t port() const { return options_.port; }
  Status set_certificate(const tls::KeyPair& certificate, const std::string& client_ca_pem);
  void disconnect_clients(Duration drain);
  std::vector<std::shared_ptr<IoLoop>> loops() const;
  void stop(Duration drain) EXCLUDES(stop_mutex_);

 private:
  bool full() const {
    return open_ >= options_.limits.connections_max ||
           anonymous_ >= options_.limits.anonymous_connections_max;
  }
  void count_down(std::atomic<uint64_t>& connections, size_t limit);
  std::shared_ptr<SharedBuffer> buffer_of(const std::string& user);
  void accept();
  void adopt(Shard& shard, tcp::socket socket);
  void tick(Shard& shard);
  void make_room(Shard& shard);
  Duration tick_every() const;
  std::shared_ptr<ConnectionContext> new_context(const Shard& shard, const tcp::endpoint& peer);
  void on_closed(Shard& shard, Connection* connection);
  void on_each_loop(const std::function<void(Shard&)>& job);

  const ServerOptions options_;
  const std::shared_ptr<IdentifyingResponder> identifier_;
  const std::shared_ptr<Responder> responder_;
  std::vector<std::unique_ptr<Shard>> shards_;
  std::unique_ptr<tcp::acceptor> acceptor_;
  std::unique_ptr<asio::steady_timer> accept_timer_;
  size_t next_shard_ = 0;
  bool accepting_ = false;  // used on the first loop

  Mutex stop_mutex_;  // only serializes stop(): a second call waits for the first
  Mutex mutex_;       // also for the wait for open connections
  ConditionVariable all_closed_;
  std::shared_ptr<const TlsContext> tls_ GUARDED_BY(mutex_);
  std::map<std::string, std::shared_ptr<SharedBuffer>> user_buffers_ GUARDED_BY(mutex_);
  const std::shared_ptr<SharedLimit> incoming_bytes_ =
      std::make_shared<SharedLimit>(options_.limits.server_body_bytes_max);
  std::atomic<bool> stopping_{false};
  std::atomic<uint64_t> open_{0}, anonymous_{0};
};

Status Server::Impl::set_certificate(const tls::KeyPair& certificate,
                                     const std::string& client_ca_pem) {
  SHOAL_ASSIGN(auto context, TlsContext::server(certificate, client_ca_pem, options_.clock));
  Lock lock(mutex_);
  tls_ = std::move(context);
  return Status();
}

Status Server::Impl::listen() {
  {
    const Lock lock(mutex_);
    tls_ = options_.tls;
  }
  for (size_t i = 0; i < std::max<size_t>(1, options_.io_threads); ++i) {
    shards_.push_back(std::make_unique<Shard>());
  }
  acceptor_ = std::make_unique<tcp::acceptor>(shards_[0]->loop->context());
  accept_timer_ = std::make_unique<asio::steady_timer>(shards_[0]->loop->context());
  error_code error;
  acceptor_->assign(local_end(options_.listener).protocol(), options_.listener, error);
  if (!error) return Status();
  ::close(options_.listener);
  return Status(Code::unavailable, "cannot accept connections: " + error.message());
}

void Server::Impl::run() {
  for (auto& shard : shards_) {
    shard->loop->run_in_thread("http-io");
    shard->loop->post([self = shared_from_this(), &shard = *shard] { self->tick(shard); });
  }
  shards_[0]->loop->post([self = shared_from_this()] { self->accept(); });
}

void Server::Impl::accept() {
  if (accepting_ || stopping_ || full()) return;
  accepting_ = true;
  Shard& shard = *shards_[next_shard_++ % shards_.size()];
  acceptor_->async_accept(shard.loop->context(), [self = shared_from_this(), &shard](
                                                     error_code error, tcp::socket socket) {
    self->accepting_ = false;
    if (self->stopping_) return;
    if (error) {
      // Probably out of file descriptors. Closed connections will release some.
      self->accept_timer_->expires_after(accept_retry);
      self->accept_timer_->async_wait([self](error_code e) {
        if (!e) self->accept();
      });
      return;
    }
    ++self->open_;
    ++self->anonymous_;
    auto moved = std::make_shared<tcp::socket>(std::move(socket));
    shard.loop->post([self, &shard, moved] { self->adopt(shard, std::move(*moved)); });
    self->accept();
  });
}

std::shared_ptr<ConnectionContext> Server::Impl::new_context(const Shard& shard,
                                                             const tcp::endpoint& peer) {
  auto context = std::make_shared<ConnectionContext>();
  context->loop = shard.loop;
  context->responder = responder_;
  context->identifier = identifier_;
  context->limits = options_.limits;
  context->remote_address = unmapped(peer.address()).to_string();
  context->remote_port = peer.port();
  context->tls = !options_.plain;
  context->server_incoming_bytes = incoming_bytes_;
  context->on_identified = [this, &own = *context] {
    own.user_buffer = buffer_of(own.user);
    count_down(anonymous_, options_.limits.anonymous_connections_max);
  };
  return context;
}

std::shared_ptr<SharedBuffer> Server::Impl::buffer_of(const std::string& user) {
  const Lock lock(mutex_);
  if (const auto known = user_buffers_.find(user); known != user_buffers_.end())
    return known->second;
  std::erase_if(user_buffers_, [](const auto& each) { return each.second.use_count() == 1; });
  const auto buffer = std::make_shared<SharedBuffer>();
  buffer->bytes_max = full_connections_of_user_max * options_.limits.connection_buffer_bytes;
  return user_buffers_[user] = buffer;
}

void Server::Impl::adopt(Shard& shard, tcp::socket socket) {
  error_code error;
  tcp::endpoint peer = socket.remote_endpoint(error);
  int descriptor = error ? -1 : socket.release(error);
  if (error || stopping_) {
    on_closed(shard, nullptr);
    return;
  }
  std::shared_ptr<const TlsContext> tls;
  {
    Lock lock(mutex_);
    tls = tls_;
  }
  auto connection =
      make_connection(descriptor, peer.address().is_v6(), new_context(shard, peer), std::move(tls),
                      [weak = weak_from_this(), &shard](Connection* closed) {
                        if (auto self = weak.lock()) self->on_closed(shard, closed);
                      });
  shard.connections.emplace(connection.get(), connection);
  connection->start();
  make_room(shard);
}

// A full server closes its anonymous connections, whatever they are doing. If that is not enough,
// it closes one of a user who has more than a quarter of all, or else one that is not answering a
// request. Among those, it chooses the least active one.
void Server::Impl::make_room(Shard& shard) {
  using Activity = Connection::Activity;
  if (!full()) return;
  const MonoTime now = shard.loop->now();
  std::vector<Connection*> anonymous;
  for (const auto& [connection, owner] : shard.connections)
    if (connection->activity(now) == Activity::anonymous) anonymous.push_back(connection);
  for (Connection* connection : anonymous) connection->close();
  if (open_ < options_.limits.connections_max) return;
  std::map<std::string_view, size_t> of_user;
  for (const auto& [connection, owner] : shard.connections) ++of_user[connection->user()];
  const size_t modest_max = std::max<size_t>(1, shard.connections.size() / 4);
  std::tuple lowest(true, Activity::answering, MonoTime::min());
  Connection* chosen = nullptr;
  for (const auto& [connection, owner] : shard.connections) {
    const std::tuple rank(of_user[connection->user()] <= modest_max, connection->activity(now),
                          connection->last_output());
    if (connection->user().empty() || rank >= lowest) continue;
    lowest = rank;
    chosen = connection;
  }
  if (chosen) chosen->close();
}

void Server::Impl::count_down(std::atomic<uint64_t>& connections, size_t limit) {
  if (connections-- >= limit)
    shards_[0]->loop->post([self = shared_from_this()] { self->accept(); });
}

void Server::Impl::on_closed(Shard& shard, Connection* connection) {
  shard.close_at.erase(connection);
  if (!connection || connection->user().empty())
    count_down(anonymous_, options_.limits.anonymous_connections_max);
  if (auto node = shard.connections.extract(connection)) {
    // The connection is calling this function, so it is destroyed later.
    shard.loop->post([last = std::move(node.mapped())] {});
  }
  count_down(open_, options_.limits.connections_max);
  Lock lock(mutex_);
  all_closed_.notify_all();
}

Duration Server::Impl::tick_every() const {
  const ServerLimits& limits = options_.limits;
  Duration least = std::min({limits.handshake_timeout, limits.header_timeout, limits.body_timeout,
                             limits.idle_timeout, limits.write_timeout});
  return std::clamp<Duration>(least / 4, std::chrono::milliseconds(10), std::chrono::seconds(1));
}

void Server::Impl::tick(Shard& shard) {
  if (stopping_) return;
  MonoTime now = shard.loop->now();
  auto connections = shard.connections;  // a copy, because tick() may close a connection
  for (const auto& [key, connection] : connections) connection->tick(now);
  for (const auto& [connection, deadline] : std::map(shard.close_at))
    if (now >= deadline) connection->close();
  make_room(shard);
  shard.timer.expires_after(full() ? std::min(tick_every(), make_room_retry) : tick_every());
  shard.timer.async_wait([weak = weak_from_this(), &shard](error_code error) {
    auto self = weak.lock();
    if (!error && self) self->tick(shard);
  });
}

void Server::Impl::disconnect_clients(Duration drain) {
  for (auto& shard : shards_)
    shard->loop->post([self = shared_from_this(), &shard = *shard, drain] {
      for (const auto& [key, connection] : std::map(shard.connections)) {
        shard.close_at.emplace(key, shard.loop->now() + drain);
        connection->shut_down();
      }
    });
}

std::vector<std::shared_ptr<IoLoop>> Server::Impl::loops() const {
  std::vector<std::shared_ptr<IoLoop>> all;
  if (stopping_) return all;
  for (const auto& shard : shards_) all.push_back(shard->loop);
  return all;
}

void Server::Impl::on_each_loop(const std::function<void(Shard&)>& job) {
  for (auto& shard : shards_) shard->loop->call([&] { job(*shard); });
}

void Server::Impl::stop(Duration drain) {
  Lock stopping(stop_mutex_);
  if (stopping_.exchange(true)) return;
  on_each_loop([this](Shard& shard) {
    if (&shard == shards_[0].get()) {
      error_code ignored;
      acceptor_->close(ignored);
      accept_timer_->cancel();
    }
    shard.timer.cancel();
    auto connections = shard.connections;
    for (const auto& [key, connection] : connections) connection->shut_down();
  });
  {
    Lock lock(mutex_);
    all_closed_.wait_for(lock, drain, [this]() REQUIRES(mutex_) { return open_ == 0; });
  }
  on_each_loop([](Shard& shard) {
    auto connections = shard.connections;
    for (const auto& [key, connection] : connections) connection->close();
  });
  for (auto& shard : shards_) shard->loop->stop();
}

Result<std::unique_ptr<Server>> Server::start(ServerOptions options,
                                              std::shared_ptr<Responder> responder) {
  if (!options.plain && !options.tls) {
    SHOAL_ASSIGN(options.tls,
                 TlsContext::server(options.certificate, options.client_ca_pem, options.clock));
  }
  SHOAL_TRY(open_port(options));
  auto impl = std::make_shared<Impl>(std::move(options), std::move(responder));
  SHOAL_TRY(impl->listen());
  impl->run();
  return std::unique_ptr<Server>(new Server(std::move(impl)));
}

Server::Server(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}
Server::~Server() {
  stop(Duration::zero());
}
uint16_t Server::port() const {
  return impl_->port();
}
void Server::disconnect_clients(Duration drain) {
  impl_->disconnect_clients(drain);
}
std::vector<std::shared_ptr<IoLoop>> Server::loops() const {
  return impl_->loops();
}
void Server::stop(Duration drain) {
  impl_->stop(drain);
}
Status Server::set_certificate(const tls::KeyPair& certificate, const std::string& client_ca_pem) {
  return impl_->set_certificate(certificate, client_ca_pem);
}

}  // namespace shoal::http
