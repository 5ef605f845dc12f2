#pragma once
// RawPeer is a plain TCP client for tests, which can send anything.

#include <arpa/inet.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <string>
#include <string_view>

namespace shoal::http {

class RawPeer {
 public:
  explicit RawPeer(uint16_t port) : fd_(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in to{};
    to.sin_family = AF_INET;
    to.sin_port = htons(port);
    to.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    (void)!connect(fd_, reinterpret_cast<sockaddr*>(&to), sizeof to);
  }
  ~RawPeer() { close(fd_); }
  void send(std::string_view text) { (void)!::send(fd_, text.data(), text.size(), MSG_NOSIGNAL); }
  // Reads until it finds `mark`, the server closes the connection, or thirty seconds have passed.
  std::string read_until(std::string_view mark) {
    std::string got;
    while (mark.empty() || got.find(mark) == std::string::npos) {
      pollfd wait{fd_, POLLIN, 0};
      char chunk[4096];
      if (poll(&wait, 1, 30'000) <= 0) return got + "<time-out>";
      ssize_t n = recv(fd_, chunk, sizeof chunk, 0);
      if (n <= 0) return got + "<closed>";
      got.append(chunk, static_cast<size_t>(n));
    }
    return got;
  }
  std::string read_to_close() { return read_until(""); }

 private:
  int fd_;
};

}  // namespace shoal::http
