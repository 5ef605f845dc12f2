#pragma once
// The network cards and routes of a machine, as the kernel lists them. Pure.

#include <span>

#include "actors/cluster/rules/node_annotations.hpp"
#include "node/network/rules/addresses.hpp"

namespace shoal::network {

using cluster::networks_annotation;

struct Card {
  struct Ip {
    uint32_t address = 0;
    Ipv4Range network;
  };
  std::string name;
  uint32_t index = 0, mtu = 0;
  std::string mac;  // six bytes for Ethernet
  std::vector<Ip> ips;
  bool has_link = false;  // it is up and has a carrier
  bool is_bridge = false;
  bool is_port = false;  // of a bridge or a bond

  bool has_address(uint32_t ip) const;
};

struct KernelRoute {
  Ipv4Range destination;
  uint32_t gateway = 0;
  uint32_t card = 0;    // the index
  uint32_t source = 0;  // the address that this machine prefers to send from; 0: any
};

// Returns a card without a name if none has this address.
Card card_with(uint32_t ip, std::span<const Card> cards);

// Whether an interface with this name leads to pods.
bool is_pod_interface(std::string_view name);

// Returns the networks in which the machine can answer ARP requests.
std::vector<Ipv4Range> attached_networks(std::span<const Card> cards);

// Returns the address of a node that is configured with `wanted`: `wanted` itself if a card has it,
// or else another address in the same network, as after a new DHCP lease. Returns 0 if there is
// none.
uint32_t address_in_place_of(uint32_t wanted, std::span<const Card> cards);

// Returns the cards on which a node answers ARP requests for the address of a load balancer: those
// whose network contains it. If there are none, any card may be the right one.
std::vector<Card> cards_for(uint32_t ip, std::span<const Card> cards, uint32_t node_ip);

}  // namespace shoal::network
