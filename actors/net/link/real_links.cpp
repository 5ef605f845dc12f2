#include <algorithm>
#include <boost/asio/post.hpp>
#include <map>

#include "actors/net/link/frame_codec.hpp"
#include "actors/net/link/handshake_slots.hpp"
#include "actors/net/link/link_metrics.hpp"
#include "actors/net/link/peer.hpp"
#include "actors/net/link/peer_actors.hpp"
#include "actors/net/link/peer_discovery.hpp"
#include "actors/runtime/services/service.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/rate_limiter.hpp"

namespace shoal::link {
namespace {

constexpr size_t log_lines_per_second_max = 20;
constexpr const char* client_prefix = "client/";  // no node has such a name

class Impl final : public RealLinks {
 public:
  Impl(LinkOptions options, LinkCallbacks callbacks)
      : options_(std::move(options)),
        callbacks_(std::move(callbacks)),
        acceptor_(io_),
        accept_again_(io_) {}
  ~Impl() override;
  Status open();

  uint16_t port() const override { return port_; }
  std::vector<ActorSpec> actors() override;
  void remember(const PeerAddress& peer) override;
  void suggest(const PeerAddress& place) override;
  void forget(const NodeName& peer) override;
  void beats_began() override;
  bool is_up(const NodeName& peer, LinkClass lane) const override;
  Sent send(const NodeName& peer, Frame frame, LinkClass lane) override;
  Sent send_with_next(const NodeName& peer, Frame frame) override;
  void request(const NodeName& peer, Frame frame, LinkClass lane, Duration deadline,
               std::function<void(Result<Frame>)> done) override;
  void respond(const NodeName& peer, const Frame& request, Result<Bytes> answer,
               LinkClass lane) override;
  void join(const PeerAddress& peer, const KeyPin& expected, Bytes token, Duration deadline,
            std::function<void(Result<Bytes>)> done) override;

 private:
  using ConnectionPtr = std::shared_ptr<Connection>;
  struct Slot {
    std::string source;     // the IP address
    bool reserved = false;  // belongs to the pool for the addresses of members
  };
  PeerContext context() {
    return {io_,
            client_tls_,
            options_,
            callbacks_,
            system_clock(),
            [this](const PeerAddress& at) { found(at); },
            [this](const std::string& line) { log(line); }};
  }
  bool belongs_to_untrusted(const PeerAddress& at) const;
  void found(const PeerAddress& at);
  std::shared_ptr<Peer> find(const NodeName& name) const;
  std::map<NodeName, std::shared_ptr<Peer>> all_peers() const;
  void close_connections();
  std::shared_ptr<Peer> obtain(const NodeName& name);
  LinkCallbacks client_callbacks();
  void welcome_client(const ConnectionPtr& accepted);
  void listen();
  void accept();
  bool make_room(const Slot& wanted);
  bool is_within_rates(const Tcp::socket& socket, const Slot& slot);
  void receive(Tcp::socket socket);
  void greeted(const ConnectionPtr& accepted, Wire type, const Bytes& body);
  void welcome(const ConnectionPtr& accepted, const Hello& hello);
  void refuse(const ConnectionPtr& accepted, Refusal refusal);
  void serve_join(const ConnectionPtr& accepted, const Hello& hello);
  void log(const std::string& line);

  const LinkOptions options_;
  const LinkCallbacks callbacks_;
  const LinkCallbacks client_callbacks_{client_callbacks()};
  size_t clients_ = 0;
  uint64_t next_client_ = 1;
  const std::shared_ptr<IoLoop> loop_ = std::make_shared<IoLoop>();
  asio::io_context& io_ = loop_->context();
  const std::shared_ptr<JobGate> gate_ = std::make_shared<JobGate>(*loop_);
  std::shared_ptr<PeerActors> peer_actors_;  // null until actors() is called
  TlsContextPtr server_tls_;
  TlsContextPtr client_tls_;
  Tcp::acceptor acceptor_;
  asio::steady_timer accept_again_;
  uint16_t port_ = 0;
  std::map<ConnectionPtr, Slot> strangers_;
  std::map<NodeName, std::string> member_hosts_;
  HandshakeRates handshakes_;
  RateLimiter joins_;
  std::map<NodeName, RateLimiter> returns_;  // one member must not use up the limit of the others
  RateLimiter log_lines_;
  std::shared_ptr<PeerDiscovery> discovery_;  // for the latest address whose node is unknown
  mutable Mutex mutex_;
  std::map<NodeName, std::shared_ptr<Peer>> peers_ GUARDED_BY(mutex_);
  bool ending_ = false;
  bool accepting_ = false;
};

// TLS proves that the peer has the private key of its certificate. The pin identifies the node.
// Everything else in the certificate is ignored, including its dates.
Status Impl::open() {
  using http::TlsContext;
  const tls::KeyPair key{options_.key.certificate_pem, options_.key.private_pem};
  SHOAL_ASSIGN(server_tls_, TlsContext::mutual(key, TlsContext::Side::server));
  SHOAL_ASSIGN(client_tls_, TlsContext::mutual(key, TlsContext::Side::client));
  if (!options_.client) listen();
  loop_->run_in_thread("links");
  return {};
}

std::vector<ActorSpec> Impl::actors() {
  const auto reset = [this, gate = gate_] { gate->post([this] { close_connections(); }); };
  const auto reconnect = [this](const NodeName& name) {
    if (const auto peer = find(name)) peer->reconnect();
  };
  auto peer_actors = std::make_shared<PeerActors>(gate_, reconnect);
  loop_->post([this, peer_actors] {
    peer_actors_ = peer_actors;
    for (const auto& [name, peer] : all_peers())
      if (!name.starts_with(client_prefix)) peer_actors_->add(name);
  });
  return {loop_service("peer-listener", "PeerListener", loop_, reset).on(Scheduler::consensus),
          peer_actors->tree().on(Scheduler::consensus)};
}

void Impl::close_connections() {
  for (const auto& [accepted, slot] : strangers_)
    accepted->close(Connection::CloseReason::local, "the listener has restarted");
  for (const auto& [name, peer] : all_peers()) peer->reconnect();
  if (!options_.client) accept();
}

void Impl::listen() {
  Tcp::endpoint at(asio::ip::make_address(options_.listen_host), options_.listen_port);
  acceptor_.open(at.protocol());
  acceptor_.set_option(Tcp::acceptor::reuse_address(true));
  acceptor_.bind(at);
  acceptor_.listen();
  port_ = acceptor_.local_endpoint().port();
  accept();
}

// Programs of this node are peers without an address. This node never connects to them, so it
// forgets one when its connection ends. Only that end is reported.
LinkCallbacks Impl::client_callbacks() {
  LinkCallbacks callbacks;
  callbacks.on_frame = callbacks_.on_client;
  callbacks.on_up = [](const NodeName&, LinkClass) {};
  callbacks.on_down = [this](const NodeName& client, LinkClass lane, LinkDown, std::string text) {
    --clients_;
    forget(client);
    if (callbacks_.on_down) callbacks_.on_down(client, lane, LinkDown::forgotten, std::move(text));
  };
  return callbacks;
}

Impl::~Impl() {
  gate_->close();
  loop_->call([this] {
    ending_ = true;
    boost::system::error_code ignored;
    acceptor_.close(ignored);
    accept_again_.cancel();
    if (discovery_) discovery_->end();
    for (const auto& [accepted, slot] : strangers_) {
      accepted->close(Connection::CloseReason::local, "stopping");
    }
    std::map<NodeName, std::shared_ptr<Peer>> peers;
    {
      Lock lock(mutex_);
      peers.swap(peers_);
    }
    for (auto& [name, peer] : peers) peer->forget();
  });
  loop_->stop();
}

void Impl::log(const std::string& line) {
  if (log_lines_.per_second(system_clock().mono(), log_lines_per_second_max)) options_.log(line);
}

std::shared_ptr<Peer> Impl::find(const NodeName& name) const {
  Lock lock(mutex_);
  auto at = peers_.find(name);
  return at == peers_.end() ? nullptr : at->second;
}

std::map<NodeName, std::shared_ptr<Peer>> Impl::all_peers() const {
  Lock lock(mutex_);
  return peers_;
}

std::shared_ptr<Peer> Impl::obtain(const NodeName& name) {
  if (peer_actors_) peer_actors_->add(name);
  Lock lock(mutex_);
  auto& peer = peers_[name];
  if (!peer) peer = std::make_shared<Peer>(context(), name);
  return peer;
}

void Impl::remember(const PeerAddress& peer) {
  asio::post(io_, [this, peer] {
    if (ending_ || (!options_.client && peer.name == options_.name)) return;
    member_hosts_[peer.name] = peer.host;
    obtain(peer.name)->set_address(peer);
  });
}

void Impl::suggest(const PeerAddress& place) {
  asio::post(io_, [this, place] {
    if (ending_ || place.name == options_.name) return;
    if (!place.name.empty()) return obtain(place.name)->suggest(place);
    if (discovery_) discovery_->end();
    discovery_ = std::make_shared<PeerDiscovery>(context(), place);
    discovery_->discover();
  });
}

// Such a member could pass the connections on to the member that was found, and later stall them.
bool Impl::belongs_to_untrusted(const PeerAddress& at) const {
  bool untrusted = false;
  for (const auto& [name, host] : member_hosts_) {
    if (host != at.host) continue;
    if (name == at.name) return false;
    untrusted |= options_.limits_of && options_.limits_of(name);
  }
  return untrusted;
}

void Impl::found(const PeerAddress& at) {
  if (ending_ || at.name == options_.name || belongs_to_untrusted(at)) return;
  if (!is_up(at.name, LinkClass::control))
    log("link: " + at.name + " listens at " + at.host + ":" + std::to_string(at.port));
  obtain(at.name)->suggest(at);
}

void Impl::forget(const NodeName& name) {
  asio::post(io_, [this, name] {
    member_hosts_.erase(name);
    returns_.erase(name);
    auto peer = find(name);
    if (!peer) return;
    {
      Lock lock(mutex_);
      peers_.erase(name);
    }
    peer->forget();
    if (peer_actors_) peer_actors_->remove(name);
  });
}

void Impl::beats_began() {
  asio::post(io_, [this] {
    for (const auto& [name, peer] : all_peers()) peer->beats_began();
  });
}

bool Impl::is_up(const NodeName& name, LinkClass lane) const {
  auto peer = find(name);
  return peer && peer->up(lane);
}

Sent Impl::send(const NodeName& name, Frame frame, LinkClass lane) {
  auto peer = find(name);
  return peer ? peer->send(std::move(frame), lane) : Sent::refused_down;
}

Sent Impl::send_with_next(const NodeName& name, Frame frame) {
  auto peer = find(name);
  return peer ? peer->send_with_next(std::move(frame)) : Sent::refused_down;
}

void Impl::request(const NodeName& name, Frame frame, LinkClass lane, Duration deadline,
                   std::function<void(Result<Frame>)> done) {
  asio::post(io_, [this, name, frame = std::move(frame), lane, deadline,
                   done = std::move(done)]() mutable {
    auto peer = find(name);
    if (!peer) return done(Status(Code::unavailable, "no link to " + name));
    peer->request(std::move(frame), lane, deadline, std::move(done));
  });
}

void Impl::respond(const NodeName& name, const Frame& request, Result<Bytes> answer,
                   LinkClass lane) {
  Frame frame = response_to(request, std::move(answer));
  // If the answer cannot be queued, the request fails at its deadline, as with a broken link.
  (void)send(name, std::move(frame), lane);
}

void Impl::accept() {
  if (accepting_) return;
  accepting_ = true;
  acceptor_.async_accept([this](boost::system::error_code error, Tcp::socket socket) {
    accepting_ = false;
    if (ending_) return;
    if (!error) {
      receive(std::move(socket));
      return accept();
    }
    // Probably out of file descriptors. Wait until others are closed.
    accept_again_.expires_after(std::chrono::milliseconds(20));
    accept_again_.async_wait([this](boost::system::error_code e) {
      if (!e) accept();
    });
  });
}

bool Impl::make_room(const Slot& wanted) {
  const auto now = asio::steady_timer::clock_type::now();
  std::vector<ConnectionPtr> connections;
  std::vector<Handshake> open;
  for (const auto& [accepted, slot] : strangers_) {
    if (slot.reserved != wanted.reserved) continue;
    connections.push_back(accepted);
    open.push_back({slot.source, !accepted->began_tls(), now - accepted->began()});
  }
  if (open.size() < options_.strangers_max) return true;
  const auto displaced = choose_displaced(open, wanted.source);
  if (!displaced) return false;
  connections[*displaced]->close(Connection::CloseReason::local, "too many handshakes at once");
  strangers_.erase(connections[*displaced]);
  return true;
}

// The nodes and programs of one machine have the same source address, and are not limited.
bool Impl::is_within_rates(const Tcp::socket& socket, const Slot& slot) {
  boost::system::error_code ignored;
  return slot.source == "127.0.0.1" ||
         slot.source == socket.local_endpoint(ignored).address().to_string() ||
         handshakes_.take(slot.source, slot.reserved, system_clock().mono());
}

void Impl::receive(Tcp::socket socket) {
  boost::system::error_code error;
  Slot slot{socket.remote_endpoint(error).address().to_string()};
  slot.reserved = std::ranges::any_of(
      member_hosts_, [&](const auto& member) { return member.second == slot.source; });
  if (error || !is_within_rates(socket, slot) || !make_room(slot)) return;  // closes the socket
  auto accepted = std::make_shared<Connection>(io_, server_tls_, options_.handshake_max);
  std::weak_ptr<Connection> weak = accepted;
  Connection::Events events;
  events.on_ready = [this, raw = accepted.get()] {
    if (options_.faults) raw->subject_to(options_.faults, callbacks_.is_pinned(raw->pin()));
  };
  events.on_message = [this, weak](Wire type, Bytes body) {
    if (auto g = weak.lock()) greeted(g, type, body);
  };
  events.on_closed = [this, weak](Connection::CloseReason why, const std::string& text) {
    auto g = weak.lock();
    strangers_.erase(g);
    if (why == Connection::CloseReason::protocol && g) {
      log("link: closed a connection from " + g->remote() + ": " + text);
    }
  };
  accepted->set_events(std::move(events));
  strangers_.emplace(accepted, std::move(slot));
  accepted->accept(std::move(socket));
}

void Impl::greeted(const ConnectionPtr& accepted, Wire type, const Bytes& body) {
  if (type != Wire::hello) return accepted->close(Connection::CloseReason::protocol, "no greeting");
  auto hello = decode_hello(body.view());
  if (!hello.ok()) return refuse(accepted, {RefusalReason::malformed, hello.status().message()});
  bool own = accepted->pin() == options_.key.pin;
  auto refusal =
      judge(*hello, options_.cluster, own ? options_.name : callbacks_.is_pinned(accepted->pin()));
  if (refusal) return refuse(accepted, *refusal);
  if (hello->purpose == Purpose::join) return serve_join(accepted, *hello);
  if (hello->purpose == Purpose::client) return welcome_client(accepted);
  welcome(accepted, *hello);
}

void Impl::welcome(const ConnectionPtr& accepted, const Hello& hello) {
  auto lane = hello.purpose == Purpose::control ? LinkClass::control : LinkClass::bulk;
  auto peer = obtain(hello.name);
  if (!peer->accepts(lane, *accepted)) {
    const Refusal refusal{RefusalReason::busy, "another connection of the two nodes is kept"};
    accepted->write(Wire::answer, encode(Answer(refusal)));
    return accepted->close_after_write(Connection::CloseReason::local, refusal.text);
  }
  accepted->write(Wire::answer, encode(Answer(Welcome{})));
  strangers_.erase(accepted);
  peer->adopt(lane, accepted);
}

void Impl::welcome_client(const ConnectionPtr& accepted) {
  if (accepted->pin() != options_.key.pin || !callbacks_.on_client)
    return refuse(accepted,
                  {RefusalReason::key, "local clients must present the key of this node"});
  if (clients_ >= options_.clients_max)
    return refuse(accepted, {RefusalReason::busy, "too many programs are connected; try again"});
  accepted->write(Wire::answer, encode(Answer(Welcome{})));
  strangers_.erase(accepted);
  ++clients_;
  const NodeName name = client_prefix + std::to_string(next_client_++);
  auto client = std::make_shared<Peer>(
      PeerContext{io_, client_tls_, options_, client_callbacks_, system_clock(), {}, {}}, name);
  {
    Lock lock(mutex_);
    peers_[name] = client;
  }
  client->adopt(LinkClass::control, accepted);
}

void Impl::refuse(const ConnectionPtr& accepted, Refusal refusal) {
  log("link: refused a connection from " + accepted->remote() + ": " + refusal.text);
  accepted->write(Wire::answer, encode(Answer(refusal)));
  accepted->close_after_write(Connection::CloseReason::local, refusal.text);
}

void Impl::serve_join(const ConnectionPtr& accepted, const Hello& hello) {
  const NodeName member = callbacks_.is_pinned(accepted->pin());
  RateLimiter& limit = member.empty() ? joins_ : returns_[member];
  if (!callbacks_.on_join ||
      !limit.per_second(system_clock().mono(), options_.joins_per_second_max)) {
    return refuse(accepted, {RefusalReason::busy, "too many joins at once; try again"});
  }
  std::weak_ptr<Connection> weak = accepted;
  auto answer = [this, weak, gate = gate_](Result<Bytes> result) {
    auto finish = [this, weak, result = std::move(result)] {
      auto g = weak.lock();
      if (!g) return;
      if (!result.ok()) {
        bool again =
            result.status().code() == Code::unavailable || result.status().code() == Code::timeout;
        const bool ended = result.status().code() == Code::gone;
        return refuse(g, {again   ? RefusalReason::busy
                          : ended ? RefusalReason::ended
                                  : RefusalReason::token,
                          result.status().message()});
      }
      g->write(Wire::answer, encode(Answer(Joined{*result})));
      g->close_after_write(Connection::CloseReason::local, "joined");
    };
    gate->post(finish);
  };
  callbacks_.on_join(JoinHello{accepted->pin(), accepted->remote(), hello.token},
                     std::move(answer));
}

// Makes sure that `done` is called only once.
struct JoinCall {
  std::function<void(Result<Bytes>)> done;
  void finish(Result<Bytes> result) {
    auto call = std::exchange(done, nullptr);
    if (call) call(std::move(result));
  }
};

Result<Bytes> join_result(const Bytes& body) {
  auto answer = decode_answer(body.view());
  if (!answer.ok()) return answer.status();
  if (auto* joined = std::get_if<Joined>(&*answer)) return *joined;
  if (auto* refusal = std::get_if<Refusal>(&*answer)) {
    if (refusal->reason == RefusalReason::ended) return Status(Code::gone, refusal->text);
    bool again = refusal->reason == RefusalReason::busy;
    return Status(again ? Code::unavailable : Code::forbidden, refusal->text);
  }
  return Status(Code::bad_request, "unexpected answer to a join");
}

void Impl::join(const PeerAddress& peer, const KeyPin& expected, Bytes token, Duration deadline,
                std::function<void(Result<Bytes>)> done) {
  auto call = std::make_shared<JoinCall>(JoinCall{std::move(done)});
  asio::post(io_, [this, peer, expected, token, deadline, call] {
    boost::system::error_code error;
    auto host = asio::ip::make_address(peer.host, error);
    if (error) return call->finish(Status(Code::bad_request, "not an address: " + peer.host));
    auto connection = std::make_shared<Connection>(io_, client_tls_, deadline);
    Connection::Events events;
    events.on_ready = [this, raw = connection.get(), expected, token, call] {
      if (!expected.empty() && raw->pin() != expected) {
        call->finish(Status(Code::not_found, "the node at this address has an unknown key"));
        return raw->close(Connection::CloseReason::local, "wrong key");
      }
      Hello hello;
      hello.cluster = options_.cluster;
      hello.name = options_.name;
      hello.purpose = Purpose::join;
      hello.token = token;
      raw->write(Wire::hello, encode(hello));
    };
    events.on_message = [raw = connection.get(), call](Wire, const Bytes& body) {
      call->finish(join_result(body));
      raw->close(Connection::CloseReason::local, "answered");
    };
    events.on_closed = [call](Connection::CloseReason, const std::string& text) {
      call->finish(Status(Code::unavailable, text));
    };
    connection->set_events(std::move(events));
    connection->allow(join_answer_max + 1024);
    connection->bind_source(options_.join_source);
    connection->connect({host, peer.port}, Connection::Segments::small);
  });
}

}  // namespace

Result<std::unique_ptr<RealLinks>> make_links(LinkOptions options, LinkCallbacks callbacks) {
  if (options.metrics) PeerMetrics::declare(*options.metrics);
  auto links = std::make_unique<link::Impl>(std::move(options), std::move(callbacks));
  Status opened;
  try {
    opened = links->open();
  } catch (const std::exception& error) {
    opened = {Code::internal, error.what()};
  }
  if (!opened.ok()) return Status(Code::internal, "cannot open links: " + opened.message());
  return std::unique_ptr<RealLinks>(std::move(links));
}

}  // namespace shoal::link
