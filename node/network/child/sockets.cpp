#include "node/network/child/processes.hpp"

#include <netinet/in.h>
#include <poll.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <optional>

namespace shoal::network {
namespace {

constexpr int waiting_datagram_bytes_max = 4 << 20;  // about 10,000 queries
constexpr size_t answer_bytes_max = 16 << 20;
constexpr int flags = SOCK_CLOEXEC | SOCK_NONBLOCK;

int option_of(const Fd& socket, int name) {
  int value = 0;
  socklen_t size = sizeof value;
  getsockopt(socket.get(), SOL_SOCKET, name, &value, &size);
  return value;
}

// Returns nothing unless the socket can take the place of one from open_socket().
std::optional<ChildSocket> describe(const Fd& socket) {
  sockaddr_in at{};  // begins like sockaddr_in6, with the family and the port
  socklen_t size = sizeof at;
  if (getsockname(socket.get(), reinterpret_cast<sockaddr*>(&at), &size) != 0 ||
      (at.sin_family != AF_INET && at.sin_family != AF_INET6))
    return std::nullopt;
  size = sizeof at;
  const int type = option_of(socket, SO_TYPE);
  const bool usable = type == SOCK_STREAM
                          ? option_of(socket, SO_ACCEPTCONN) != 0
                          : getpeername(socket.get(), reinterpret_cast<sockaddr*>(&at), &size) != 0;
  if (!usable) return std::nullopt;
  const bool ipv6 = at.sin_family == AF_INET6;
  return ChildSocket{{ipv6 ? 0 : ntohl(at.sin_addr.s_addr), ntohs(at.sin_port)}, type, ipv6};
}

sockaddr_un unix_address(const std::string& path) {
  sockaddr_un at{.sun_family = AF_UNIX};
  path.copy(at.sun_path, sizeof at.sun_path - 1);
  return at;
}

}  // namespace

Status failure_to(const std::string& action) {
  return {Code::unavailable, shim::with_errno("cannot " + action)};
}

Result<Fd> open_socket(const ChildSocket& wanted) {
  const auto [ip, port] = wanted.address;
  const std::string action =
      "listen at " + (wanted.ipv6 ? "[::]" : print_ipv4(ip)) + ":" + std::to_string(port);
  Fd opened(socket(wanted.ipv6 ? AF_INET6 : AF_INET, wanted.type | flags, 0));
  const bool stream = wanted.type == SOCK_STREAM;
  const int value = stream ? 1 : waiting_datagram_bytes_max;
  setsockopt(opened.get(), SOL_SOCKET, stream ? SO_REUSEADDR : SO_RCVBUFFORCE, &value,
             sizeof value);
  const sockaddr_in at{AF_INET, htons(port), {htonl(ip)}};
  const sockaddr_in6 at_ipv6{AF_INET6, htons(port)};
  const int on = 1;
  if (wanted.ipv6) setsockopt(opened.get(), IPPROTO_IPV6, IPV6_V6ONLY, &on, sizeof on);
  const int bound =
      wanted.ipv6 ? bind(opened.get(), reinterpret_cast<const sockaddr*>(&at_ipv6), sizeof at_ipv6)
                  : bind(opened.get(), reinterpret_cast<const sockaddr*>(&at), sizeof at);
  if (bound != 0 || (stream && listen(opened.get(), SOMAXCONN) != 0)) return failure_to(action);
  return opened;
}

std::vector<Fd> take_sockets(int pidfd, const ChildSpec& spec, bool& same) {
  const auto& wanted = spec.sockets;
  std::vector<Fd> taken(wanted.size());
  std::vector<ChildSocket> found;
  for (int number = child_first_socket_fd;; ++number) {
    Fd copy(int(syscall(SYS_pidfd_getfd, pidfd, number, 0)));
    const auto socket = describe(copy);
    if (!socket) break;
    found.push_back(*socket);
    if (const auto place = std::ranges::find(wanted, *socket); place != wanted.end())
      taken[place - wanted.begin()] = std::move(copy);
  }
  const auto is_open = [](const Fd& each) { return bool(each); };
  same = spec.needs_all_sockets ? found == wanted
                                : std::ranges::count_if(taken, is_open) == std::ssize(found);
  return taken;
}

Result<Fd> open_control_socket(const std::string& path) {
  Fd opened(socket(AF_UNIX, SOCK_STREAM | flags, 0));
  const auto at = unix_address(path);
  unlink(path.c_str());
  if (bind(opened.get(), reinterpret_cast<const sockaddr*>(&at), sizeof at) != 0 ||
      listen(opened.get(), SOMAXCONN) != 0)
    return failure_to("listen at " + path);
  return opened;
}

Result<std::string> ask_at(const std::string& path, std::string_view request, Duration timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  const Fd link(socket(AF_UNIX, SOCK_STREAM | flags, 0));
  const auto at = unix_address(path);
  if (connect(link.get(), reinterpret_cast<const sockaddr*>(&at), sizeof at) != 0)
    return failure_to("reach the process");
  if (request.empty()) shutdown(link.get(), SHUT_WR);
  for (std::string answer; answer.size() <= answer_bytes_max;) {
    const auto left = (deadline - std::chrono::steady_clock::now()) / std::chrono::milliseconds(1);
    pollfd wait{link.get(), short(request.empty() ? POLLIN : POLLIN | POLLOUT), 0};
    if (left < 0 || poll(&wait, 1, int(left)) == 0)
      return Status(Code::timeout, "the process does not answer");
    if (wait.revents & POLLOUT) {
      const ssize_t sent = send(link.get(), request.data(), request.size(), MSG_NOSIGNAL);
      if (sent > 0) request.remove_prefix(sent);
      if (request.empty()) shutdown(link.get(), SHUT_WR);
    }
    char buffer[16384];
    const ssize_t size = recv(link.get(), buffer, sizeof buffer, 0);
    if (size == 0) return answer;
    if (size > 0)
      answer.append(buffer, size);
    else if (errno != EAGAIN && errno != EINTR)
      return failure_to("read the answer of the process");
  }
  return Status(Code::unavailable, "the answer of the process is too long");
}

}  // namespace shoal::network
