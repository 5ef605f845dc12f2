#include "node/network/kernel/arp.hpp"

#include <netinet/if_ether.h>
#include <netpacket/packet.h>
#include <poll.h>
#include <sys/eventfd.h>

#include <mutex>
#include <thread>

#include "node/network/kernel/netlink.hpp"

namespace shoal::network {
namespace {

class PacketResponder final : public ArpResponder {
 public:
  explicit PacketResponder(const Interface& interface)
      : mac_(interface.mac),
        link_{.sll_family = AF_PACKET,
              .sll_protocol = htons(ETH_P_ARP),
              .sll_ifindex = int(interface.index),
              .sll_halen = ETH_ALEN} {}
  ~PacketResponder() override { eventfd_write(stop_.fd, 1); }

  Status listen() {
    if (stop_.fd < 0 || socket_.fd < 0 ||
        bind(socket_.fd, reinterpret_cast<const sockaddr*>(&link_), sizeof link_) != 0)
      return outcome(errno, "listen for ARP requests");
    thread_ = std::jthread([this] {
      pollfd waits[] = {{stop_.fd, POLLIN}, {socket_.fd, POLLIN}};
      while (waits[0].revents == 0)
        if (poll(waits, 2, -1) > 0) answer();
    });
    return {};
  }

  void answer_for(std::set<uint32_t> addresses) override {
    std::lock_guard lock(mutex_);
    addresses_ = std::move(addresses);
    std::erase_if(yielded_, [&](uint32_t ip) { return !addresses_.contains(ip); });
  }

  Status announce(uint32_t ip) override {
    std::lock_guard lock(mutex_);
    yielded_.erase(ip);
    return outcome(send(ARPOP_REQUEST, ip, "\xff\xff\xff\xff\xff\xff", ip),
                   "announce " + print_ipv4(ip));
  }

 private:
  static uint32_t read_ip(const uint8_t* bytes) {
    return Payload{{reinterpret_cast<const char*>(bytes), 4}}.big_endian();
  }

  void answer() {
    ether_arp request{};
    if (recv(socket_.fd, &request, sizeof request, 0) != sizeof request ||
        request.arp_op != htons(ARPOP_REQUEST) || request.arp_pro != htons(ETH_P_IP))
      return;
    const uint32_t wanted = read_ip(request.arp_tpa), sender = read_ip(request.arp_spa);
    std::lock_guard lock(mutex_);
    if (!addresses_.contains(wanted) || yielded_.contains(wanted)) return;
    if (wanted != sender)
      send(ARPOP_REPLY, wanted, request.arp_sha, sender);
    else if (std::memcmp(request.arp_sha, mac_.data(), ETH_ALEN) != 0)
      yielded_.insert(wanted);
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
    const auto sent =
        sendto(socket_.fd, &packet, sizeof packet, 0, reinterpret_cast<sockaddr*>(&to), sizeof to);
    return sent < 0 && errno != EAGAIN ? errno : 0;
  }

  const std::string mac_;
  const sockaddr_ll link_;
  const OwnedFd stop_{eventfd(0, EFD_CLOEXEC)};
  const OwnedFd socket_{socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)};
  std::mutex mutex_;
  std::set<uint32_t> addresses_, yielded_;
  std::jthread thread_;
};

}  // namespace

Result<std::unique_ptr<ArpResponder>> ArpResponder::start(uint32_t node_ip) {
  SHOAL_ASSIGN(const auto interface, interface_with(node_ip));
  if (interface.mac.size() != ETH_ALEN)
    return Status(Code::invalid, "addresses of load balancers can only be announced on Ethernet");
  auto responder = std::make_unique<PacketResponder>(interface);
  SHOAL_TRY(responder->listen());
  return std::unique_ptr<ArpResponder>(std::move(responder));
}

}  // namespace shoal::network
