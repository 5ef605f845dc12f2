#include "node/network/api_address/packet_socket.hpp"

#include <ifaddrs.h>
#include <linux/filter.h>
#include <net/if.h>
#include <netpacket/packet.h>

#include <algorithm>

namespace shoal::network {
namespace {

constexpr uint32_t headers_bytes_max = 120;  // of IPv4 and TCP with their options

uint32_t ipv4_of(const sockaddr* address) {
  return ntohl(reinterpret_cast<const sockaddr_in*>(address)->sin_addr.s_addr);
}

sockaddr_ll link_address(uint32_t interface, uint16_t ether_type, const Mac& mac) {
  sockaddr_ll link{.sll_family = AF_PACKET,
                   .sll_protocol = htons(ether_type),
                   .sll_ifindex = int(interface),
                   .sll_halen = uint8_t(mac.size())};
  std::ranges::copy(mac, link.sll_addr);
  return link;
}

}  // namespace

Result<SharedEthernet> ethernet_for(uint32_t address) {
  ifaddrs* all = nullptr;
  if (getifaddrs(&all) != 0) return outcome(errno, "list interfaces");
  uint32_t ip = 0, longest_mask = 0;
  for (const auto* at = all; at; at = at->ifa_next) {
    if (!at->ifa_addr || at->ifa_addr->sa_family != AF_INET || !(at->ifa_flags & IFF_BROADCAST))
      continue;
    const uint32_t own = ipv4_of(at->ifa_addr), mask = ipv4_of(at->ifa_netmask);
    if ((own & mask) == (address & mask) && mask > longest_mask) {
      ip = own;
      longest_mask = mask;
    }
  }
  freeifaddrs(all);
  const std::string name = "the API address " + print_ipv4(address);
  if (ip == address)
    return Status(Code::conflict, name + " belongs to this machine; choose an unused one");
  const auto interface = ip ? interface_with(ip) : Interface();
  SHOAL_TRY(interface);
  SharedEthernet ethernet{interface->index, ip};
  if (interface->mac.size() != ethernet.mac.size())
    return Status(Code::not_found, name +
                                       " is in no Ethernet subnet of this node; without a shared "
                                       "Ethernet, use a DNS name for all nodes");
  std::ranges::copy(interface->mac, ethernet.mac.begin());
  return ethernet;
}

PacketSocket::PacketSocket(uint32_t interface, uint16_t ether_type)
    : interface_(interface),
      ether_type_(ether_type),
      socket_(socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)) {}

Status PacketSocket::filter_connections(Address server) {
  constexpr uint32_t fin_syn_rst = 7;
  // A jump counts the instructions that it skips. The last two accept and drop the packet.
  sock_filter code[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 16),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, server.ip, 0, 10),
      BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 9),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, IPPROTO_TCP, 0, 8),
      BPF_STMT(BPF_LDX | BPF_B | BPF_MSH, 0),
      BPF_STMT(BPF_LD | BPF_B | BPF_IND, 13),
      BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, fin_syn_rst, 0, 5),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, uint32_t(SKF_AD_OFF + SKF_AD_PKTTYPE)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, PACKET_OTHERHOST, 2, 0),
      BPF_STMT(BPF_LD | BPF_H | BPF_IND, 2),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, server.port, 0, 1),
      BPF_STMT(BPF_RET | BPF_K, headers_bytes_max),
      BPF_STMT(BPF_RET | BPF_K, 0),
  };
  const sock_fprog program{std::size(code), code};
  const int failed =
      setsockopt(socket_.get(), SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof program);
  return outcome(failed ? errno : 0, "filter the packets for the API address");
}

Status PacketSocket::open() {
  const auto link = link_address(interface_, ether_type_, {});
  const bool bound =
      bind(socket_.get(), reinterpret_cast<const sockaddr*>(&link), sizeof link) == 0;
  return outcome(bound ? 0 : errno, "open a packet socket for the API address");
}

std::optional<PacketSocket::Received> PacketSocket::receive() {
  char buffer[1500];
  sockaddr_ll from{};
  socklen_t from_size = sizeof from;
  const auto size = recvfrom(socket_.get(), buffer, sizeof buffer, 0,
                             reinterpret_cast<sockaddr*>(&from), &from_size);
  if (size < 0) return std::nullopt;
  Received received{std::string(buffer, size), {}, from.sll_pkttype == PACKET_OTHERHOST};
  std::copy_n(from.sll_addr, received.from.size(), received.from.begin());
  return received;
}

void PacketSocket::send(const Mac& to, std::string_view bytes) {
  const auto link = link_address(interface_, ether_type_, to);
  sendto(socket_.get(), bytes.data(), bytes.size(), 0, reinterpret_cast<const sockaddr*>(&link),
         sizeof link);
}

void PacketSocket::listen_for(const std::optional<Mac>& other) {
  const auto change = [&](int option, const Mac& mac) {
    packet_mreq request{int(interface_), PACKET_MR_UNICAST, uint16_t(mac.size())};
    std::ranges::copy(mac, request.mr_address);
    setsockopt(socket_.get(), SOL_PACKET, option, &request, sizeof request);
  };
  if (other == other_) return;
  if (other) change(PACKET_ADD_MEMBERSHIP, *other);
  if (other_) change(PACKET_DROP_MEMBERSHIP, *other_);
  other_ = other;
}

void inject_packets(uint32_t destination, const std::vector<std::string>& packets) {
  const Fd raw(socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_RAW));
  const sockaddr_in to{AF_INET, 0, {htonl(destination)}};
  for (const auto& packet : packets)
    sendto(raw.get(), packet.data(), packet.size(), 0, reinterpret_cast<const sockaddr*>(&to),
           sizeof to);
}

}  // namespace shoal::network
