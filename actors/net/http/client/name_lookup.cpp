#include "actors/net/http/client/name_lookup.hpp"

#include <ares.h>
#include <arpa/inet.h>

#include <map>

#include "actors/runtime/tasks/waits.hpp"

namespace shoal::http {
namespace {

// Each round asks all name servers, and waits twice as long as the round before.
constexpr int lookup_rounds = 4;
constexpr int lookup_first_timeout_ms = 1000;

Result<std::vector<std::string>> addresses_of(int status, const ares_addrinfo* found) {
  if (status != ARES_SUCCESS) return Status(Code::unavailable, ares_strerror(status));
  std::vector<std::string> addresses;
  for (const int family : {AF_INET, AF_INET6}) {
    for (const auto* node = found->nodes; node; node = node->ai_next) {
      if (node->ai_family != family || addresses.size() == host_addresses_max) continue;
      const void* bytes = &reinterpret_cast<const sockaddr_in*>(node->ai_addr)->sin_addr;
      if (family == AF_INET6)
        bytes = &reinterpret_cast<const sockaddr_in6*>(node->ai_addr)->sin6_addr;
      char text[INET6_ADDRSTRLEN];
      addresses.emplace_back(inet_ntop(family, bytes, text, sizeof text));
    }
  }
  if (addresses.empty()) return Status(Code::unavailable, ares_strerror(ARES_ENODATA));
  return addresses;
}

}  // namespace

class NameLookup::Channel {
 public:
  Channel(IoLoop& loop, Done done) : loop_(loop), done_(std::move(done)) {}
  ~Channel() {
    if (channel_) ares_destroy(channel_);
  }

  void start(const std::string& name, const std::string& name_servers) {
    const int opened = name.find('\0') == name.npos ? open(name_servers) : ARES_EBADNAME;
    // Sorting would connect a socket to each address, and a name can have thousands.
    const ares_addrinfo_hints hints{ARES_AI_NOSORT, AF_UNSPEC, SOCK_STREAM, 0};
    if (opened == ARES_SUCCESS)
      ares_getaddrinfo(channel_, name.c_str(), nullptr, &hints, on_result, this);
    else
      on_result(this, opened, 0, nullptr);
    wait();
  }

 private:
  int open(const std::string& name_servers) {
    static const int initialized = ares_library_init(ARES_LIB_INIT_ALL);
    if (initialized != ARES_SUCCESS) return initialized;
    ares_options options{};
    options.timeout = lookup_first_timeout_ms;
    options.tries = lookup_rounds;
    options.sock_state_cb = on_socket;
    options.sock_state_cb_data = this;
    const int status = ares_init_options(
        &channel_, &options, ARES_OPT_TIMEOUTMS | ARES_OPT_TRIES | ARES_OPT_SOCK_STATE_CB);
    if (status != ARES_SUCCESS || name_servers.empty()) return status;
    return ares_set_servers_ports_csv(channel_, name_servers.c_str());
  }

  // The result is reported from a job of its own, because c-ares must not be destroyed from within.
  void wait() {
    waits_.clear();
    if (result_) return wait_for(-1, {}, loop_.now(), [this](bool) { finish(); });
    for (const auto& [fd, writes] : sockets_)
      wait_for(fd, writes ? Readiness::either : Readiness::readable, MonoTime::max(),
               [this, fd, writes](bool) { process(fd, writes ? fd : ARES_SOCKET_BAD); });
    timeval longest{.tv_sec = 1}, buffer{};
    const timeval* next = ares_timeout(channel_, &longest, &buffer);
    const Duration delay =
        std::chrono::seconds(next->tv_sec) + std::chrono::microseconds(next->tv_usec);
    wait_for(-1, {}, loop_.now() + delay,
             [this](bool) { process(ARES_SOCKET_BAD, ARES_SOCKET_BAD); });
  }

  void wait_for(int fd, Readiness readiness, MonoTime deadline, std::function<void(bool)> then) {
    waits_.emplace_back(loop_, fd, readiness, deadline, std::move(then));
  }

  void process(int readable, int writable) {
    ares_process_fd(channel_, readable, writable);
    wait();
  }

  void finish() { std::exchange(done_, nullptr)(std::move(*result_)); }

  static void on_socket(void* self, ares_socket_t fd, int reads, int writes) noexcept {
    auto& sockets = static_cast<Channel*>(self)->sockets_;
    if (reads || writes)
      sockets[fd] = writes != 0;
    else
      sockets.erase(fd);
  }

  static void on_result(void* self, int status, int timeouts, ares_addrinfo* found) noexcept {
    static_cast<Channel*>(self)->result_ = addresses_of(status, found);
    if (found) ares_freeaddrinfo(found);
  }

  IoLoop& loop_;
  Done done_;
  ares_channel channel_ = nullptr;
  std::map<int, bool> sockets_;  // true if c-ares also waits to write
  std::vector<Wait> waits_;
  std::optional<Result<std::vector<std::string>>> result_;
};

NameLookup::NameLookup(IoLoop& loop, const std::string& name, Done done,
                       const std::string& name_servers)
    : channel_(std::make_unique<Channel>(loop, std::move(done))) {
  channel_->start(name, name_servers);
}

NameLookup::~NameLookup() = default;

}  // namespace shoal::http
