#include "node/network/kernel/arp.hpp"

#include <netinet/if_ether.h>
#include <netpacket/packet.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>

#include "actors/runtime/services/io_loop.hpp"
#include "node/network/kernel/netlink.hpp"
#include "node/network/rules/arp_retries.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::network {
namespace {

constexpr auto probe_every = std::chrono::milliseconds(100);
constexpr uint64_t missed_probes_max = 4, probes_per_broadcast = 10;
constexpr int packets_at_once_max = 1000;
constexpr const char* broadcast_mac = "\xff\xff\xff\xff\xff\xff";

struct WatchedMachine {
  std::string mac;      // empty until it has answered
  uint64_t probes = 0;  // since its last answer; the newest one is still under way
  bool is_gone() const { return !mac.empty() && probes > missed_probes_max; }
};

class PacketResponder final : public ArpResponder {
 public:
  PacketResponder(const Interface& interface, uint32_t node_ip, std::function<void()> on_change)
      : node_ip_(node_ip),
        on_change_(std::move(on_change)),
        mac_(interface.mac),
        link_{.sll_family = AF_PACKET,
              .sll_protocol = htons(ETH_P_ARP),
              .sll_ifindex = int(interface.index),
              .sll_halen = ETH_ALEN} {}
  ~PacketResponder() override {
    loop_.call([this] {
      ending_ = true;
      timer_.cancel();
      packets_.release();
    });
    loop_.stop();
  }

  Status listen() {
    if (!socket_ ||
        bind(socket_.get(), reinterpret_cast<const sockaddr*>(&link_), sizeof link_) != 0)
      return outcome(errno, "listen for ARP requests");
    packets_.assign(socket_.get());
    loop_.post([this] { receive_all(); });
    loop_.post([this] { probe_regularly(); });
    loop_.run_in_thread("arp");
    return {};
  }

  void answer_for(std::set<uint32_t> addresses, bool only_retries) override {
    Lock lock(mutex_);
    only_retries_ = only_retries;
    addresses_ = std::move(addresses);
    std::erase_if(yielded_, [&](uint32_t ip) REQUIRES(mutex_) { return !addresses_.contains(ip); });
  }

  Status announce(uint32_t ip) override {
    Lock lock(mutex_);
    yielded_.erase(ip);
    return outcome(send(ARPOP_REQUEST, ip, broadcast_mac, ip), "announce " + print_ipv4(ip));
  }

  std::set<uint32_t> watch(const std::set<uint32_t>& machines) override {
    Lock lock(mutex_);
    std::erase_if(watched_, [&](const auto& each) { return !machines.contains(each.first); });
    std::set<uint32_t> gone;
    for (const auto ip : machines)
      if (watched_[ip].is_gone()) gone.insert(ip);
    return gone;
  }

 private:
  void receive_all() {
    if (ending_) return;
    int received = 0;
    while (received < packets_at_once_max && receive()) ++received;
    if (received == packets_at_once_max) return loop_.post([this] { receive_all(); });
    packets_.async_wait(packets_.wait_read, [this](auto) { receive_all(); });
  }

  void probe_regularly() {
    if (ending_) return;
    probe();
    timer_.expires_after(probe_every);
    timer_.async_wait([this](auto) { probe_regularly(); });
  }

  static uint32_t read_ip(const uint8_t* bytes) {
    return Payload{{reinterpret_cast<const char*>(bytes), 4}}.big_endian();
  }

  // Counts requests instead of time, so a delay of this thread makes no machine look gone.
  void probe() {
    Lock lock(mutex_);
    for (auto& [ip, machine] : watched_) {
      const bool was_gone = machine.is_gone();
      // The machine's MAC address may have changed.
      if (++machine.probes % probes_per_broadcast == 2)
        send(ARPOP_REQUEST, node_ip_, broadcast_mac, ip);
      else if (!machine.mac.empty())
        send(ARPOP_REQUEST, node_ip_, machine.mac.data(), ip);
      if (!was_gone && machine.is_gone()) on_change_();
    }
  }

  // Returns false if no packet was waiting.
  bool receive() {
    ether_arp packet{};
    const auto size = recv(socket_.get(), &packet, sizeof packet, 0);
    if (size != sizeof packet || packet.arp_pro != htons(ETH_P_IP)) return size >= 0;
    Lock lock(mutex_);
    if (const auto machine = watched_.find(read_ip(packet.arp_spa)); machine != watched_.end()) {
      if (machine->second.is_gone()) on_change_();
      machine->second = {std::string(packet.arp_sha, packet.arp_sha + ETH_ALEN)};
    }
    if (packet.arp_op == htons(ARPOP_REQUEST)) answer(packet);
    return true;
  }

  void answer(const ether_arp& request) REQUIRES(mutex_) {
    const uint32_t wanted = read_ip(request.arp_tpa), sender = read_ip(request.arp_spa);
    if (!addresses_.contains(wanted) || yielded_.contains(wanted)) return;
    if (wanted == sender) {
      if (std::memcmp(request.arp_sha, mac_.data(), ETH_ALEN) != 0) yielded_.insert(wanted);
    } else if (!only_retries_ ||
               retries_.is_retry(sender, wanted, std::chrono::steady_clock::now())) {
      send(ARPOP_REPLY, wanted, request.arp_sha, sender);
    }
  }

  // Returns 0 or an errno. Like the network, a full socket may lose the packet.
  int send(uint16_t operation, uint32_t own_ip, const void* to_mac, uint32_t to_ip) const {
    ether_arp packet{{htons(ARPHRD_ETHER), htons(ETH_P_IP), ETH_ALEN, 4, htons(operation)}};
    const uint32_t source = htonl(own_ip), target = htonl(to_ip);
    std::memcpy(packet.arp_sha, mac_.data(), ETH_ALEN);
    std::memcpy(packet.arp_spa, &source, sizeof source);
    std::memcpy(packet.arp_tha, to_mac, ETH_ALEN);
    std::memcpy(packet.arp_tpa, &target, sizeof target);
    auto to = link_;
    std::memcpy(to.sll_addr, to_mac, ETH_ALEN);
    const auto sent = sendto(socket_.get(), &packet, sizeof packet, 0,
                             reinterpret_cast<sockaddr*>(&to), sizeof to);
    return sent < 0 && errno != EAGAIN ? errno : 0;
  }

  const uint32_t node_ip_;
  const std::function<void()> on_change_;
  const std::string mac_;
  const sockaddr_ll link_;
  const Fd socket_{socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)};
  Mutex mutex_;
  std::set<uint32_t> addresses_ GUARDED_BY(mutex_), yielded_ GUARDED_BY(mutex_);
  bool only_retries_ GUARDED_BY(mutex_) = false;
  ArpRetries retries_ GUARDED_BY(mutex_);
  std::map<uint32_t, WatchedMachine> watched_ GUARDED_BY(mutex_);
  bool ending_ = false;  // used on the loop
  IoLoop loop_;
  boost::asio::posix::stream_descriptor packets_{loop_.context()};  // socket_, without owning it
  boost::asio::steady_timer timer_{loop_.context()};
};

}  // namespace

Result<std::unique_ptr<ArpResponder>> start_arp_on(const Interface& interface, uint32_t node_ip,
                                                   std::function<void()> on_change) {
  auto responder = std::make_unique<PacketResponder>(interface, node_ip, std::move(on_change));
  SHOAL_TRY(responder->listen());
  return std::unique_ptr<ArpResponder>(std::move(responder));
}

}  // namespace shoal::network
