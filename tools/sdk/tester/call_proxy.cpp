// One thread polls all connections, and looks at the bytes that it forwards.

#include "tools/sdk/tester/call_proxy.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>

#include "tools/sdk/tester/finding.hpp"

namespace shoal::tester {
namespace {

constexpr int proxy_poll_ms = 50;
constexpr timeval proxy_send_timeout{.tv_sec = 5};
constexpr size_t noted_calls_max = 100'000;

sockaddr_in loopback_address(uint16_t port) {
  return {AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
}

// A delayed acknowledgement would add 40 ms to a call. The kernel forgets TCP_QUICKACK after use.
void set_socket_options(const Fd& socket) {
  const int on = 1;
  for (const int option : {TCP_NODELAY, TCP_QUICKACK})
    ::setsockopt(socket.get(), IPPROTO_TCP, option, &on, sizeof on);
  ::setsockopt(socket.get(), SOL_SOCKET, SO_SNDTIMEO, &proxy_send_timeout, sizeof(timeval));
}

// Returns the beginning of a request or an answer. For HTTP: "POST /buckets" or "201 Created".
std::string summary_of(std::string_view bytes) {
  const auto line = bytes.substr(0, bytes.find("\r\n"));
  if (line.starts_with("HTTP/1.")) return shortened(line.substr(line.find(' ') + 1));
  return shortened(bytes.substr(0, line.find(" HTTP/1.")));
}

}  // namespace

Fd listen_on_loopback(uint16_t& chosen_port) {
  Fd socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  sockaddr_in address = loopback_address(0);
  auto* generic = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof address;
  if (::bind(socket.get(), generic, size) != 0) return {};
  if (::listen(socket.get(), SOMAXCONN) != 0) return {};
  if (::getsockname(socket.get(), generic, &size) != 0) return {};
  chosen_port = ntohs(address.sin_port);
  return socket;
}

Fd connect_to_loopback(uint16_t port) {
  Fd socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  set_socket_options(socket);
  sockaddr_in address = loopback_address(port);
  if (::connect(socket.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) != 0)
    return {};
  return socket;
}

CallProxy::CallProxy()
    : listener_(listen_on_loopback(port_)), thread_([this](std::stop_token stop) {
        while (!stop.stop_requested()) serve();
      }) {}

std::vector<OutsideCall> CallProxy::take_calls(CallFault fault, pid_t program) {
  const Lock lock(mutex_);
  fault_ = fault;
  program_ = program;
  return std::exchange(calls_, {});
}

bool CallProxy::has_connections() const {
  for (int ms = 0; ms < proxy_poll_ms && connection_count_ > 0; ++ms)
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  return connection_count_ > 0;
}

void CallProxy::serve() {
  // Each connection has two entries, for its client and its server. The listener has the last one.
  std::vector<pollfd> waits;
  for (const auto& each : connections_) {
    waits.push_back({.fd = each.client_has_ended ? -1 : each.client.get(), .events = POLLIN});
    waits.push_back({.fd = each.server.get(), .events = POLLIN});
  }
  waits.push_back({.fd = listener_.get(), .events = POLLIN});
  ::poll(waits.data(), waits.size(), proxy_poll_ms);

  for (size_t i = 0; i + 1 < waits.size(); ++i) {
    Connection& connection = connections_[i / 2];
    if (!waits[i].revents || !connection.client) continue;
    const bool is_answer = i % 2 == 1;
    const bool stays_open = forward(connection, is_answer);
    if (!stays_open) connection = {};
  }

  if (waits.back().revents) {
    Fd client(::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC));
    connections_.push_back({std::move(client), connect_to_loopback(server_port_)});
  }
  std::erase_if(connections_, [](const Connection& each) { return !each.client || !each.server; });
  connection_count_ = connections_.size();
}

bool CallProxy::forward(Connection& connection, bool is_answer) {
  const Fd& from = is_answer ? connection.server : connection.client;
  const Fd& to = is_answer ? connection.client : connection.server;
  char buffer[1 << 16];
  const ssize_t count = ::read(from.get(), buffer, sizeof buffer);
  set_socket_options(from);

  if (count == 0 && !is_answer) {
    connection.client_has_ended = true;
    return ::shutdown(to.get(), SHUT_WR) == 0;
  }
  if (count <= 0) return false;

  const bool may_pass = note(connection, is_answer, {buffer, size_t(count)});
  if (!may_pass) return false;
  return ::send(to.get(), buffer, size_t(count), MSG_NOSIGNAL) == count;
}

// Records the first bytes of each request and each answer, and injects the fault. Bytes continue a
// request while a call awaits its answer, and they continue an answer while no call does.
bool CallProxy::note(Connection& connection, bool is_answer, std::string_view bytes) {
  const Lock lock(mutex_);
  const bool continues = is_answer == (connection.call == 0);
  if (continues || calls_.size() >= noted_calls_max) return true;

  size_t call = connection.call;
  if (is_answer) {
    connection.call = 0;
    if (call > calls_.size()) return true;  // take_calls() has removed the call before its answer
    calls_[call - 1].answer = summary_of(bytes);
  } else {
    calls_.push_back({.request = summary_of(bytes)});
    call = calls_.size();
    connection.call = call;
  }

  const bool interrupts = call == fault_.call && is_answer == fault_.after;
  if (!interrupts) return true;
  calls_[call - 1].interrupted = true;
  if (fault_.kills && program_ > 0) ::kill(-program_, SIGKILL);
  return false;
}

}  // namespace shoal::tester
