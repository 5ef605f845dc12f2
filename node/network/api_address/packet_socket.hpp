#pragma once
// The sockets through which a node sends and receives raw packets for the API address. They bypass
// the node's firewall, never block, and need CAP_NET_RAW. For this folder only.

#include <optional>

#include "node/network/api_address/rules/packets.hpp"
#include "node/network/kernel/netlink.hpp"

namespace shoal::network {

// An Ethernet interface with its address in the subnet of the API address.
struct SharedEthernet {
  uint32_t index = 0, ip = 0;
  Mac mac{};
  bool operator==(const SharedEthernet&) const = default;
};
// The error says why this node cannot announce the address.
Result<SharedEthernet> ethernet_for(uint32_t address);

class PacketSocket {
 public:
  struct Received {
    std::string bytes;
    Mac from;
    bool for_other_machine = false;  // the switch has flooded the frame
  };

  PacketSocket(uint32_t interface, uint16_t ether_type);
  // Call this before open(). The socket then receives only the TCP packets for `server.ip` that
  // open or close a connection: those for `server.port`, and those for another machine.
  Status filter_connections(Address server);
  Status open();
  int descriptor() const { return socket_.get(); }

  std::optional<Received> receive();  // nothing: no packet is waiting
  // Like the network, this may lose the packet.
  void send(const Mac& to, std::string_view bytes);
  // Makes the network card also receive the frames for `other`. Replaces the previous address.
  void listen_for(const std::optional<Mac>& other);

 private:
  const uint32_t interface_;
  const uint16_t ether_type_;
  const Fd socket_;
  std::optional<Mac> other_;
};

// Passes IPv4 packets to this machine's kernel, as if they had arrived from their sources.
void inject_packets(uint32_t destination, const std::vector<std::string>& packets);

}  // namespace shoal::network
