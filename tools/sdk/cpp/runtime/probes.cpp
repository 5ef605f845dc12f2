#include "tools/sdk/cpp/runtime/probes.hpp"

#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <atomic>
#include <charconv>
#include <thread>

#include "schema/base/files.hpp"
#include "schema/base/time.hpp"

namespace shoal::sdk {
namespace {

constexpr Duration stall_max = 1min;
constexpr int probe_timeout_ms = 1000;

std::atomic<MonoTime> progress_at;
std::atomic<bool> has_session;

void answer_probe(const Fd& client) {
  char request[4096] = "";
  pollfd wanted = {client.get(), POLLIN, 0};
  if (poll(&wanted, 1, probe_timeout_ms) <= 0) return;
  if (::read(client.get(), request, sizeof request - 1) <= 0) return;
  const bool passes = (std::string_view(request).starts_with("GET /healthz") || has_session) &&
                      std::chrono::steady_clock::now() - progress_at.load() < stall_max;
  const std::string status = passes ? "200 OK" : "503 Service Unavailable";
  write_all(client.get(), "HTTP/1.0 " + status + "\r\nContent-Length: 0\r\n\r\n");
}

}  // namespace

void note_progress(bool connected) {
  progress_at = std::chrono::steady_clock::now();
  has_session = connected;
}

Status serve_probes(std::string_view port) {
  uint16_t number = 0;
  if (std::from_chars(port.begin(), port.end(), number).ptr != port.end() || number == 0)
    return {Code::invalid, "it is not a port"};
  // The wildcard addresses of both families have the same layout. IPv6 also accepts IPv4.
  for (const sa_family_t family : {AF_INET6, AF_INET}) {
    const int listener = socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0), on = 1;
    if (listener < 0) continue;
    const sockaddr_in6 address = {.sin6_family = family, .sin6_port = htons(number)};
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    if (bind(listener, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
        listen(listener, SOMAXCONN) != 0)
      break;
    std::thread([listener] {
      for (;;) answer_probe(Fd(accept4(listener, nullptr, nullptr, SOCK_CLOEXEC)));
    }).detach();
    return {};
  }
  return {Code::unavailable, std::strerror(errno)};
}

}  // namespace shoal::sdk
