#include "node/network/dns/server/server.hpp"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/udp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <mutex>

#include "actors/runtime/services/io_loop.hpp"
#include "schema/base/random.hpp"

namespace shoal::dns {
namespace {

namespace asio = boost::asio;
using asio::awaitable;
using asio::use_awaitable;
using asio::ip::tcp;
using asio::ip::udp;
using boost::system::error_code;
using network::dns_port;

constexpr size_t datagram_bytes_max = 4096;
constexpr std::chrono::milliseconds upstream_timeout(1500), client_timeout(10'000),
    accept_pause(100);

// Closes the socket after `timeout`, unless the result is destroyed before.
template <class Socket>
std::shared_ptr<void> close_after(Socket& socket, std::chrono::milliseconds timeout) {
  auto timer = std::make_shared<asio::steady_timer>(socket.get_executor(), timeout);
  timer->async_wait([&socket, wanted = std::weak_ptr(timer)](error_code error) {
    if (!wanted.expired()) socket.close(error);
  });
  return timer;
}

// The next four functions throw if the socket fails.
awaitable<std::string> read_message(tcp::socket& socket) {
  std::string bytes(2, '\0');
  co_await asio::async_read(socket, asio::buffer(bytes), use_awaitable);
  bytes.resize(uint8_t(bytes[0]) << 8 | uint8_t(bytes[1]));
  co_await asio::async_read(socket, asio::buffer(bytes), use_awaitable);
  co_return bytes;
}

awaitable<void> write_message(tcp::socket& socket, const std::string& message) {
  const std::string bytes = encode_16(message.size()) + message;
  co_await asio::async_write(socket, asio::buffer(bytes), use_awaitable);
}

awaitable<std::string> ask_over_tcp(asio::io_context& io, tcp::endpoint server,
                                    const std::string& query) {
  tcp::socket socket(io);
  const auto deadline = close_after(socket, upstream_timeout);
  co_await socket.async_connect(server, use_awaitable);
  co_await write_message(socket, query);
  co_return co_await read_message(socket);
}

// Each query has its own socket, and therefore a source port that a forger must guess.
awaitable<std::string> ask_over_udp(asio::io_context& io, udp::endpoint server,
                                    const std::string& query) {
  udp::socket socket(io);
  const auto deadline = close_after(socket, upstream_timeout);
  socket.connect(server);
  socket.send(asio::buffer(query));
  std::string response;
  udp::endpoint sender;
  while (!responds_to(response, query)) {
    response.resize(datagram_bytes_max);
    const size_t size =
        co_await socket.async_receive_from(asio::buffer(response), sender, use_awaitable);
    response.resize(size);
  }
  co_return response;
}

struct Request {
  std::string message;
  Query query;
  bool over_tcp = false;
  std::optional<Resolution> local;

  bool needs_upstream() const {
    return !local ||
           (!local->external_name.empty() && (query.type == Type::a || query.type == Type::aaaa));
  }
  // The response with what is known so far.
  std::string response() const {
    return print_response(query, local ? local->answer : Answer{Rcode::server_failure},
                          over_tcp ? message_bytes_max : query.udp_bytes_max);
  }
};

class AsioServer final : public Server {
 public:
  AsioServer(uint32_t ip, std::shared_ptr<network::KeptSockets> sockets)
      : address_(asio::ip::address_v4(ip)), sockets_(std::move(sockets)), zone_(ip) {}
  ~AsioServer() override {
    loop_.call([this] { ending_ = true; });
    loop_.stop();
  }

  Status listen() override {
    std::lock_guard lock(mutex_);
    if (listening_) return {};
    SHOAL_TRY(open(datagrams_, udp::v4()));
    SHOAL_TRY(open(acceptor_, tcp::v4()));
    datagrams_.non_blocking(true);
    spawn_essential(receive_datagrams());
    spawn_essential(accept_connections());
    loop_.run_in_thread("dns");
    listening_ = true;
    return {};
  }

  bool put(const std::string& id, const network::IndexedService* service) override {
    std::lock_guard lock(mutex_);
    return zone_.put(id, service);
  }

  void set_upstreams(const std::vector<std::string>& addresses) override {
    std::lock_guard lock(mutex_);
    upstreams_.clear();
    for (const auto& text : addresses) {
      error_code error;
      const auto address = asio::ip::make_address(text, error);
      if (!error && address != address_) upstreams_.push_back(address);
    }
  }

 private:
  using Slot = std::shared_ptr<void>;

  Status open(auto& socket, auto protocol) {
    if (socket.is_open()) return {};
    const auto descriptor = sockets_->open({address_.to_v4().to_uint(), dns_port}, protocol.type());
    if (!descriptor.ok())
      return {Code::unavailable,
              descriptor.status().message() +
                  ". If another name server listens on all addresses, restrict it to its own"};
    socket.assign(protocol, *descriptor);
    return {};
  }

  // An exception ends only this coroutine.
  void spawn(awaitable<void> work) { asio::co_spawn(io_, std::move(work), asio::detached); }

  // An exception ends the actor that has started the server.
  void spawn_essential(awaitable<void> work) {
    asio::co_spawn(io_, std::move(work), [](const std::exception_ptr& error) {
      if (error) std::rethrow_exception(error);
    });
  }

  // Returns null if a limit is reached.
  Slot reserve(const asio::ip::address& client) {
    if (pending_.size() >= pending_max || pending_.count(client) >= pending_of_client_max)
      return {};
    return {this, [this, entry = pending_.insert(client)](void*) { pending_.erase(entry); }};
  }

  std::optional<Request> look_up(std::string message, bool over_tcp) {
    auto query = parse_query(message);
    if (!query) return std::nullopt;
    std::lock_guard lock(mutex_);
    auto local = query->error == Rcode::ok ? zone_.resolve(query->name, query->type)
                                           : Resolution{{query->error}};
    // Many clients use only the first address.
    if (auto* all = local ? &local->answer.records : nullptr;
        all && !all->empty() && all->front().type == Type::a)
      std::ranges::rotate(*all, all->begin() + random_.below(all->size()));
    return Request{std::move(message), std::move(*query), over_tcp, std::move(local)};
  }

  std::vector<asio::ip::address> upstreams() {
    std::lock_guard lock(mutex_);
    return upstreams_;
  }

  // Returns an empty string if no server has answered.
  awaitable<std::string> ask_upstreams(std::string query, bool over_tcp) {
    query.replace(0, 2, encode_16(entropy()));
    const auto servers = upstreams();
    for (const auto& server : servers) {
      try {
        auto asking = over_tcp ? ask_over_tcp(io_, {server, dns_port}, query)
                               : ask_over_udp(io_, {server, dns_port}, query);
        std::string response = co_await std::move(asking);
        const auto code = code_of(response);
        if (responds_to(response, query) && code != Rcode::server_failure && code != Rcode::refused)
          co_return response;
      } catch (const boost::system::system_error&) {
        continue;
      }
    }
    co_return std::string();
  }

  awaitable<std::string> respond(Request& request) {
    if (!request.local) {
      std::string response = co_await ask_upstreams(request.message, request.over_tcp);
      if (!response.empty()) co_return response.replace(0, 2, encode_16(request.query.id));
    } else if (request.needs_upstream()) {
      // Stub resolvers expect the server to follow a CNAME.
      const auto& name = request.local->external_name;
      const auto type = request.query.type;
      const std::string query = print_query(name, type);
      const std::string response = co_await ask_upstreams(query, request.over_tcp);
      for (auto& address : addresses_in(response, type))
        request.local->answer.records.push_back({name, type, std::move(address)});
    }
    co_return request.response();
  }

  void send(const std::string& response, const udp::endpoint& client) {
    error_code ignored;  // the client asks again
    datagrams_.send_to(asio::buffer(response), client, 0, ignored);
  }

  awaitable<void> forward_datagram(Request request, udp::endpoint client, Slot slot) {
    const std::string response = co_await respond(request);
    send(response, client);
  }

  awaitable<void> receive_datagrams() {
    std::string buffer(datagram_bytes_max, '\0');
    while (!ending_) {
      udp::endpoint client;
      error_code error;
      const size_t size = co_await datagrams_.async_receive_from(
          asio::buffer(buffer), client, asio::redirect_error(use_awaitable, error));
      auto request = look_up(buffer.substr(0, size), false);
      if (!request) continue;
      if (auto slot = request->needs_upstream() ? reserve(client.address()) : nullptr)
        spawn(forward_datagram(std::move(*request), client, std::move(slot)));
      else
        send(request->response(), client);
    }
  }

  awaitable<void> serve_connection(tcp::socket socket, Slot slot) {
    socket.set_option(tcp::no_delay(true));
    while (!ending_) {
      const auto deadline = close_after(socket, client_timeout);
      std::string message = co_await read_message(socket);
      auto request = look_up(std::move(message), true);
      if (!request) co_return;
      message = co_await respond(*request);
      co_await write_message(socket, message);
    }
  }

  awaitable<void> accept_connections() {
    while (!ending_) {
      tcp::socket socket(io_);
      tcp::endpoint client;
      error_code error;
      co_await acceptor_.async_accept(socket, client, asio::redirect_error(use_awaitable, error));
      if (error) {  // usually too many open files
        asio::steady_timer pause(io_, accept_pause);
        co_await pause.async_wait(use_awaitable);
      } else if (auto slot = reserve(client.address())) {
        spawn(serve_connection(std::move(socket), std::move(slot)));
      }
    }
  }

  const asio::ip::address address_;
  const std::shared_ptr<network::KeptSockets> sockets_;
  std::mutex mutex_;  // for zone_ and upstreams_
  Zone zone_;
  std::vector<asio::ip::address> upstreams_;
  Random random_{entropy()};
  std::multiset<asio::ip::address> pending_;  // outlives the coroutines in io_
  bool listening_ = false;
  bool ending_ = false;  // used on the loop
  IoLoop loop_;
  asio::io_context& io_ = loop_.context();
  udp::socket datagrams_{io_};
  tcp::acceptor acceptor_{io_};
};

}  // namespace

std::unique_ptr<Server> make_server(uint32_t ip, std::shared_ptr<network::KeptSockets> sockets) {
  return std::make_unique<AsioServer>(ip, std::move(sockets));
}

}  // namespace shoal::dns
