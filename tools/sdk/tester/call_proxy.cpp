#include "tools/sdk/tester/call_proxy.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>

#include "tools/sdk/tester/finding.hpp"

namespace shoal::tester {
namespace {

constexpr int proxy_poll_ms = 50;
constexpr timeval proxy_send_timeout{5, 0};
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

// For HTTP: "POST /buckets" or "201 Created".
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
  if (::bind(socket.get(), generic, size) != 0 || ::listen(socket.get(), SOMAXCONN) != 0 ||
      ::getsockname(socket.get(), generic, &size) != 0)
    return {};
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
  for (int ms = 0; ms < proxy_poll_ms && connection_count_ > 0; ++ms) ::poll(nullptr, 0, 1);
  return connection_count_ > 0;
}

void CallProxy::serve() {
  std::vector<pollfd> waits;
  for (const auto& each : connections_) {
    waits.push_back({each.client_has_ended ? -1 : each.client.get(), POLLIN, 0});
    waits.push_back({each.server.get(), POLLIN, 0});
  }
  waits.push_back({listener_.get(), POLLIN, 0});
  ::poll(waits.data(), waits.size(), proxy_poll_ms);
  for (size_t i = 0; i + 1 < waits.size(); ++i) {
    Connection& each = connections_[i / 2];
    if (waits[i].revents && each.client && !forward(each, i % 2 == 1)) each = {};
  }
  if (waits.back().revents)
    connections_.push_back({Fd(::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC)),
                            connect_to_loopback(server_port_)});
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
  return count > 0 && note(connection, is_answer, {buffer, size_t(count)}) &&
         ::send(to.get(), buffer, size_t(count), MSG_NOSIGNAL) == count;
}

bool CallProxy::note(Connection& connection, bool is_answer, std::string_view bytes) {
  const Lock lock(mutex_);
  const bool continues = is_answer == (connection.call == 0);
  if (continues || calls_.size() >= noted_calls_max) return true;
  if (!is_answer) {
    calls_.push_back({summary_of(bytes)});
    connection.call = calls_.size();
  }
  const size_t call = is_answer ? std::exchange(connection.call, 0) : connection.call;
  if (call > calls_.size()) return true;  // it was taken before its answer
  if (is_answer) calls_[call - 1].answer = summary_of(bytes);
  if (call != fault_.call || is_answer != fault_.after) return true;
  calls_[call - 1].interrupted = true;
  if (fault_.kills && program_ > 0) ::kill(-program_, SIGKILL);
  return false;
}

}  // namespace shoal::tester
