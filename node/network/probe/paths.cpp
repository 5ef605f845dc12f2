#include "node/network/probe/probe.hpp"

#include <netinet/ip.h>
#include <netinet/ip_icmp.h>
#include <poll.h>

#include <algorithm>
#include <deque>
#include <set>

#include "node/network/kernel/netlink.hpp"
#include "schema/base/random.hpp"

namespace shoal::network {
namespace {

constexpr uint32_t mtu_min = 576;
constexpr int echo_rounds_max = 6, sizes_per_round = 7;
constexpr Duration echo_wait = 300ms;

sockaddr_in socket_address(uint32_t ip, uint16_t port = 0) {
  return {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(ip)}};
}

int milliseconds_until(MonoTime deadline) {
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - system_clock().mono());
  return int(std::max<int64_t>(0, left.count()));
}

// The search for the MTU of one path.
struct SizeSearch {
  std::set<uint32_t> sent;
  uint32_t answered = 0;  // the largest size

  // Returns sizes between the largest one that was answered and the next one that was not.
  std::set<uint32_t> next_sizes() const {
    const auto lost = sent.upper_bound(answered);
    if (lost == sent.end() || *lost == answered + 1) return {};
    if (answered == 0) return {mtu_min};
    std::set<uint32_t> sizes{*lost, *sent.rbegin()};  // their loss may have been an accident
    for (int i = 1; i <= sizes_per_round; ++i)
      sizes.insert(answered + (*lost - answered) * i / (sizes_per_round + 1));
    return sizes;
  }
};

class Echoes {
 public:
  Echoes(uint32_t own_ip, uint32_t ceiling) : ceiling_(ceiling) {
    const int never_fragment = IP_PMTUDISC_PROBE, buffer_bytes = 4 << 20;
    setsockopt(socket_.get(), IPPROTO_IP, IP_MTU_DISCOVER, &never_fragment, sizeof never_fragment);
    for (const int buffer : {SO_RCVBUFFORCE, SO_SNDBUFFORCE})
      setsockopt(socket_.get(), SOL_SOCKET, buffer, &buffer_bytes, sizeof buffer_bytes);
    const auto own = socket_address(own_ip);
    (void)bind(socket_.get(), reinterpret_cast<const sockaddr*>(&own), sizeof own);
  }

  // The sequence number of a request is its size. Its payload consists of zeros.
  void send(uint32_t ip, uint32_t size) {
    searches[ip].sent.insert(size);
    const uint32_t sum = (ICMP_ECHO << 8) + id_ + size, folded = (sum & 0xffff) + (sum >> 16);
    icmphdr header{.type = ICMP_ECHO, .checksum = htons(uint16_t(~(folded + (folded >> 16))))};
    header.un.echo = {htons(id_), htons(uint16_t(size))};
    std::string packet(size - sizeof(iphdr), '\0');
    std::memcpy(packet.data(), &header, sizeof header);
    const auto to = socket_address(ip);
    sendto(socket_.get(), packet.data(), packet.size(), 0, reinterpret_cast<const sockaddr*>(&to),
           sizeof to);
  }

  // Narrows each search after this round, which counts from 1. A peer that has never answered gets
  // only one more attempt. Returns false if there was nothing to send.
  bool send_next_sizes(int round) {
    bool sent = false;
    for (const auto& [ip, search] : searches) {
      if (search.answered == 0 && round > 1) continue;
      for (const uint32_t size : search.next_sizes()) {
        send(ip, size);
        sent = true;
      }
    }
    return sent;
  }

  void collect_answers() {
    const MonoTime deadline = system_clock().mono() + echo_wait;
    const auto is_open = [&](const auto& each) { return each.second.answered < ceiling_; };
    pollfd readable{socket_.get(), POLLIN};
    while (std::ranges::any_of(searches, is_open) && milliseconds_until(deadline) > 0)
      if (poll(&readable, 1, milliseconds_until(deadline)) > 0) receive();
  }

  std::map<uint32_t, SizeSearch> searches;

 private:
  void receive() {
    struct {
      iphdr ip;
      icmphdr icmp;
    } reply{};
    if (recv(socket_.get(), &reply, sizeof reply, 0) != sizeof reply) return;
    const auto search = searches.find(ntohl(reply.ip.saddr));
    const uint32_t size = ntohs(reply.icmp.un.echo.sequence);
    if (reply.icmp.type == ICMP_ECHOREPLY && ntohs(reply.icmp.un.echo.id) == id_ &&
        search != searches.end() && search->second.sent.contains(size))
      search->second.answered = std::max(search->second.answered, size);
  }

  const uint32_t ceiling_;
  const uint16_t id_ = uint16_t(entropy());
  const Fd socket_{socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_ICMP)};
};

enum class Awaited : uint8_t { handshake, answer };

std::vector<int> connect_to_all(const std::vector<Address>& targets, Duration timeout,
                                Awaited awaited) {
  const MonoTime deadline = system_clock().mono() + timeout;
  std::deque<Fd> sockets;
  std::vector<int> errors;
  std::vector<pollfd> waiting;  // the descriptor is -1 once the result is known
  for (const auto& target : targets) {
    const int fd =
        sockets.emplace_back(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)).get();
    const linger reset_at_close{1, 0};
    setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset_at_close, sizeof reset_at_close);
    const auto to = socket_address(target.ip, target.port);
    const bool began =
        connect(fd, reinterpret_cast<const sockaddr*>(&to), sizeof to) == 0 || errno == EINPROGRESS;
    errors.push_back(began ? ETIMEDOUT : errno);
    waiting.push_back({began ? fd : -1, POLLOUT});
  }
  while (std::ranges::any_of(waiting, [](const pollfd& each) { return each.fd >= 0; }) &&
         TEMP_FAILURE_RETRY(poll(waiting.data(), waiting.size(), milliseconds_until(deadline))) > 0)
    for (size_t i = 0; i < waiting.size(); ++i) {
      pollfd& each = waiting[i];
      if (!each.revents) continue;
      int error = 0;
      socklen_t size = sizeof error;
      if (each.events == POLLOUT)
        getsockopt(each.fd, SOL_SOCKET, SO_ERROR, &error, &size);
      else if (char first = 0; recv(each.fd, &first, 1, 0) < 0)
        error = errno;
      if (each.events == POLLOUT && !error && awaited == Awaited::answer) {
        shutdown(each.fd, SHUT_WR);
        each.events = POLLIN;
      } else {
        errors[i] = error;
        each.fd = -1;
      }
    }
  return errors;
}

}  // namespace

PathMtus measure_mtus(const PathMtus& expected, uint32_t own_ip, uint32_t interface_mtu) {
  const uint32_t ceiling = std::clamp<uint32_t>(interface_mtu, mtu_min, IP_MAXPACKET);
  Echoes echoes(own_ip, ceiling);
  for (const auto& [ip, last] : expected)
    for (const uint32_t size : std::set{mtu_min, last, last + 1, ceiling})
      if (size >= mtu_min && size <= ceiling) echoes.send(ip, size);
  for (int round = 1;; ++round) {
    echoes.collect_answers();
    if (round == echo_rounds_max) break;
    const bool sent = echoes.send_next_sizes(round);
    if (!sent) break;
  }
  PathMtus mtus;
  for (const auto& [ip, search] : echoes.searches)
    if (search.answered != 0) mtus[ip] = search.answered == ceiling ? 0 : search.answered;
  return mtus;
}

std::vector<int> try_connections(const std::vector<Address>& targets, Duration timeout) {
  return connect_to_all(targets, timeout, Awaited::handshake);
}

std::vector<int> try_servers(const std::vector<Address>& targets, Duration timeout) {
  return connect_to_all(targets, timeout, Awaited::answer);
}

}  // namespace shoal::network
