#include "node/network/dns/server/server.hpp"

#include <linux/sock_diag.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>

namespace shoal::dns {
namespace {

namespace asio = boost::asio;
using asio::awaitable;
using asio::use_awaitable;
using asio::ip::tcp;
using asio::ip::udp;
using boost::system::error_code;
using control::Route;

constexpr size_t datagram_bytes_max = 4096, durations_max = 10'000;
// More records than these fit into no datagram, or into no message at all.
constexpr size_t small_answer_records = 128, large_answer_records = message_bytes_max / 12;
constexpr std::chrono::milliseconds client_timeout(10'000), accept_pause(100);

// Closes the socket after `timeout`, unless the result is destroyed before.
std::shared_ptr<void> close_after(tcp::socket& socket, std::chrono::milliseconds timeout) {
  auto timer = std::make_shared<asio::steady_timer>(socket.get_executor(), timeout);
  timer->async_wait([&socket, wanted = std::weak_ptr(timer)](error_code error) {
    if (!wanted.expired()) socket.close(error);
  });
  return timer;
}

// Throws if the socket fails.
awaitable<std::string> read_message(tcp::socket& socket) {
  std::string bytes(2, '\0');
  co_await asio::async_read(socket, asio::buffer(bytes), use_awaitable);
  bytes.resize(uint8_t(bytes[0]) << 8 | uint8_t(bytes[1]));
  co_await asio::async_read(socket, asio::buffer(bytes), use_awaitable);
  co_return bytes;
}

void end_process_on_error(const std::exception_ptr& error) {
  if (error) std::rethrow_exception(error);
}

// Returns the longest of the domains that contains the name, or an empty string.
std::string closest_domain(const std::set<std::string>& domains, std::string name) {
  while (!name.empty() && !domains.contains(name))
    name.erase(0, std::min(name.find('.'), name.size() - 1) + 1);
  return name;
}

// Returns the number of datagrams that a full buffer has dropped. It wraps around.
uint32_t drops_of(int socket) {
  uint32_t figures[SK_MEMINFO_VARS] = {};
  socklen_t size = sizeof figures;
  getsockopt(socket, SOL_SOCKET, SO_MEMINFO, figures, &size);
  return figures[SK_MEMINFO_DROPS];
}

}  // namespace

struct Server::Request {
  Query query;
  bool over_tcp = false;
  std::optional<Resolution> local;
  Route route = Route::CLUSTER;

  bool needs_resolver() const {
    return !local ||
           (!local->external_name.empty() && (query.type == Type::a || query.type == Type::aaaa));
  }
  size_t bytes_max() const { return over_tcp ? message_bytes_max : query.udp_bytes_max; }
  // The response with what is known so far.
  std::string response() const {
    return print_response(query, local ? local->answer : Answer{Rcode::server_failure},
                          bytes_max());
  }
};

Server::Server(asio::io_context& io, int datagrams, int listener)
    : io_(io), datagrams_(io, udp::v4(), datagrams), acceptor_(io, tcp::v4(), listener) {
  datagrams_.non_blocking(true);
  kernel_drops_ = drops_of(datagrams);
}

Counts Server::take_counts() {
  const uint32_t drops = drops_of(datagrams_.native_handle());
  counts_.rejected += drops - std::exchange(kernel_drops_, drops);
  return std::exchange(counts_, {});
}

void Server::serve(std::shared_ptr<const Zone> zone) {
  const bool was_serving = zone_ != nullptr;
  zone_ = std::move(zone);
  if (was_serving) return;
  asio::co_spawn(io_, receive_datagrams(), end_process_on_error);
  asio::co_spawn(io_, accept_connections(), end_process_on_error);
}

void Server::set_resolver(const std::vector<std::string>& configurations,
                          std::set<std::string> stub_domains) {
  if (configurations == configurations_) return;
  resolver_ = std::make_shared<Resolver>(io_, configurations);
  configurations_ = configurations;
  stub_domains_ = std::move(stub_domains);
}

void Server::stop_accepting() {
  accepting_ = false;
  datagrams_.cancel();
  acceptor_.cancel();
}

// Returns null if a limit is reached.
Server::Slot Server::reserve(const asio::ip::address& client, const std::string& purpose) {
  const uint32_t ip = client.to_v4().to_uint();
  if (pending_.begin(ip, purpose))
    return {this, [this, ip, purpose](void*) { pending_.end(ip, purpose); }};
  ++counts_.rejected;
  return {};
}

std::optional<Server::Request> Server::look_up(std::string_view message, bool over_tcp) {
  auto query = parse_query(message);
  if (!query) return std::nullopt;
  const size_t records_max = over_tcp ? large_answer_records : small_answer_records;
  auto local = query->error == Rcode::ok
                   ? zone_->resolve(query->name, query->type, {records_max, random_.next()})
                   : Resolution{{query->error}};
  return Request{std::move(*query), over_tcp, std::move(local)};
}

std::string Server::counted(const Request& request, std::string response) {
  const auto type = size_t(request.query.type);
  const Rcode code = request.query.error == Rcode::ok ? code_of(response) : request.query.error;
  ++counts_.requests[{request.route, request.over_tcp, type > 255 ? 0 : type, uint8_t(code)}];
  return response;
}

awaitable<std::string> Server::forward(Request& request, asio::ip::address client) {
  const Query& query = request.query;
  // Stub resolvers expect the server to follow a CNAME.
  const std::string name = request.local ? request.local->external_name : query.name;
  const std::string domain = closest_domain(stub_domains_, name);
  request.route = domain.empty() ? Route::UPSTREAM : Route::STUB;
  Slot slot = reserve(client, domain + ".");
  if (!slot) co_return request.response();
  const auto began = std::chrono::steady_clock::now();
  auto lookup = resolver_->look_up(escaped_name(request.local ? encode_name(name) : query.question),
                                   query.type, std::move(slot));
  const std::string message = co_await std::move(lookup);
  if (counts_.forward_seconds.size() < durations_max)
    counts_.forward_seconds.push_back(
        std::chrono::duration<float>(std::chrono::steady_clock::now() - began).count());
  if (request.local) {
    for (auto& address : addresses_in(message, query.type))
      request.local->answer.records.push_back({name, query.type, std::move(address)});
    co_return request.response();
  }
  const std::string response = relay_response(query, message, request.bytes_max());
  co_return response.empty() ? request.response() : response;
}

awaitable<void> Server::forward_datagram(Request request, udp::endpoint client) {
  std::string response = co_await forward(request, client.address());
  response = counted(request, std::move(response));
  error_code ignored;  // the client asks again
  datagrams_.send_to(asio::buffer(response), client, 0, ignored);
}

void Server::answer(std::string_view message, const udp::endpoint& client) {
  auto request = look_up(message, false);
  if (!request) return;
  if (request->needs_resolver())
    return asio::co_spawn(io_, forward_datagram(std::move(*request), client), asio::detached);
  const std::string response = counted(*request, request->response());
  error_code ignored;  // the client asks again
  datagrams_.send_to(asio::buffer(response), client, 0, ignored);
}

awaitable<void> Server::receive_datagrams() {
  std::string buffer(datagram_bytes_max, '\0');
  while (accepting_) {
    udp::endpoint client;
    error_code error;
    const size_t size = co_await datagrams_.async_receive_from(
        asio::buffer(buffer), client, asio::redirect_error(use_awaitable, error));
    if (!error) answer({buffer.data(), size}, client);
  }
}

// An exception ends only this connection.
awaitable<void> Server::serve_connection(tcp::socket socket, Slot slot) {
  socket.set_option(tcp::no_delay(true));
  const auto client = socket.remote_endpoint().address();
  do {
    const auto deadline = close_after(socket, client_timeout);
    std::string message = co_await read_message(socket);
    auto request = look_up(message, true);
    if (!request) co_return;
    if (request->needs_resolver())
      message = co_await forward(*request, client);
    else
      message = request->response();
    message = encode_16(message.size()) + counted(*request, message);
    co_await asio::async_write(socket, asio::buffer(message), use_awaitable);
  } while (accepting_);
}

awaitable<void> Server::accept_connections() {
  while (accepting_) {
    tcp::socket socket(io_);
    tcp::endpoint client;
    error_code error;
    co_await acceptor_.async_accept(socket, client, asio::redirect_error(use_awaitable, error));
    if (error) {  // usually too many open files
      asio::steady_timer pause(io_, accept_pause);
      co_await pause.async_wait(use_awaitable);
    } else if (auto slot = reserve(client.address(), "connections")) {
      asio::co_spawn(io_, serve_connection(std::move(socket), std::move(slot)), asio::detached);
    }
  }
}

}  // namespace shoal::dns
