#include "tools/sdk/envtest/plain_http.hpp"

#include <arpa/inet.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <thread>

#include "schema/base/fd.hpp"
#include "schema/base/text.hpp"

namespace shoal::envtest {
namespace {

constexpr size_t message_bytes_max = 16 * 1024;
constexpr Duration try_again = std::chrono::milliseconds(5);
constexpr std::string_view end_of_header = "\r\n\r\n";

Result<sockaddr_in> socket_address(const HttpAddress& address) {
  sockaddr_in out{};
  out.sin_family = AF_INET;
  out.sin_port = htons(address.port);
  if (inet_pton(AF_INET, address.ip.c_str(), &out.sin_addr) != 1)
    return Status(Code::invalid, "'" + address.ip + "' is not an IPv4 address");
  return out;
}

int new_socket() {
  return ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
}

// Reads until `is_complete`, the end of the stream, an error or a second without data.
template <class IsComplete>
std::string read_message(int fd, IsComplete is_complete) {
  const timeval second{1, 0};
  setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &second, sizeof second);
  std::string text;
  char chunk[4096];
  while (text.size() < message_bytes_max && !is_complete(text)) {
    const ssize_t size = ::recv(fd, chunk, sizeof chunk, 0);
    if (size < 0 && errno == EINTR) continue;
    if (size <= 0) break;
    text.append(chunk, static_cast<size_t>(size));
  }
  return text;
}

void send_message(int fd, std::string_view text) {
  while (!text.empty()) {
    const ssize_t size = ::send(fd, text.data(), text.size(), MSG_NOSIGNAL);
    if (size < 0 && errno == EINTR) continue;
    if (size <= 0) return;
    text.remove_prefix(static_cast<size_t>(size));
  }
}

void answer(int fd, const Answers& answers) {
  const std::string request = read_message(
      fd, [](const std::string& text) { return text.find(end_of_header) != std::string::npos; });
  std::string_view path = request;
  if (!path.starts_with("GET ")) return;
  path.remove_prefix(4);
  path = path.substr(0, path.find(' '));
  const std::string body = answers(path);
  send_message(fd, std::string("HTTP/1.1 ") + (body.empty() ? "404 Not Found" : "200 OK") +
                       "\r\nConnection: close\r\nContent-Length: " + std::to_string(body.size()) +
                       std::string(end_of_header) + body);
}

}  // namespace

Result<HttpAddress> parse_http_address(std::string_view url) {
  constexpr std::string_view scheme = "http://";
  const Status wrong(Code::invalid, "'" + std::string(url) + "' is not http://IP:PORT");
  auto rest = url;
  if (!rest.starts_with(scheme) || rest.find(',') != std::string_view::npos) return wrong;
  rest.remove_prefix(scheme.size());
  if (rest.ends_with('/')) rest.remove_suffix(1);
  const size_t colon = rest.rfind(':');
  if (colon == std::string_view::npos || colon == 0) return wrong;
  HttpAddress address{std::string(rest.substr(0, colon)), 0};
  if (address.ip == "localhost") address.ip = "127.0.0.1";
  const auto port = parse_integer<uint16_t>(rest.substr(colon + 1));
  if (!port) return wrong;
  address.port = *port;
  return address;
}

Status serve_http(const HttpAddress& address, const Answers& answers) {
  SHOAL_ASSIGN(const auto bound, socket_address(address));
  const Fd listener(new_socket());
  const int on = 1;
  setsockopt(listener.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (::bind(listener.get(), reinterpret_cast<const sockaddr*>(&bound), sizeof bound) != 0 ||
      ::listen(listener.get(), SOMAXCONN) != 0)
    return {Code::unavailable, "cannot listen on " + address.ip + ":" +
                                   std::to_string(address.port) + ": " + std::strerror(errno)};
  for (;;) {
    const Fd client(::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC));
    if (client)
      answer(client.get(), answers);
    else
      std::this_thread::sleep_for(try_again);  // out of file descriptors, for example
  }
}

Result<std::string> get_http(const HttpAddress& address, std::string_view path, Duration timeout) {
  SHOAL_ASSIGN(const auto server, socket_address(address));
  const auto until = std::chrono::steady_clock::now() + timeout;
  for (;;) {
    const Fd socket(new_socket());
    if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&server), sizeof server) == 0) {
      send_message(socket.get(),
                   "GET " + std::string(path) + " HTTP/1.0" + std::string(end_of_header));
      const auto reply = read_message(socket.get(), [](const std::string&) { return false; });
      const size_t body = reply.find(end_of_header);
      if (body == std::string::npos || reply.find(" 200 ") > reply.find('\r'))
        return Status(Code::not_found, "the server does not know " + std::string(path));
      return reply.substr(body + end_of_header.size());
    }
    if (std::chrono::steady_clock::now() >= until)
      return Status(Code::unavailable, std::strerror(errno));
    std::this_thread::sleep_for(try_again);
  }
}

}  // namespace shoal::envtest
