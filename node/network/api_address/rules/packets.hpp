#pragma once
// The packets with which nodes keep the API address, without their Ethernet headers. The parsers
// accept any input, and return nothing if it is malformed. Pure.

#include <array>
#include <optional>
#include <string_view>

#include "node/network/rules/addresses.hpp"

namespace shoal::network {

using Mac = std::array<uint8_t, 6>;
inline constexpr Mac ethernet_broadcast{0xff, 0xff, 0xff, 0xff, 0xff, 0xff};
std::string print_mac(const Mac& mac);

// A probe is an ARP request for the API address that says in which state the asking node is. The
// state is in the target's hardware address, which requests do not use otherwise.
// Standbys are ordered by how well they would serve.
enum class ProbeSender : uint8_t { none, unfit, without_ingress, fit, owner };

struct ArpPacket {
  bool request = true;
  Mac sender_mac{};
  uint32_t sender_ip = 0;
  Mac target_mac{};  // only of a reply
  uint32_t target_ip = 0;
  ProbeSender probe_sender = ProbeSender::none;
  bool from_node = true;  // the padding has the mark of shoal; only diagnostics rely on it
  bool operator==(const ArpPacket&) const = default;
};
std::string encode_arp(const ArpPacket& packet);
std::optional<ArpPacket> parse_arp(std::string_view bytes);

// The headers of an IPv4 packet with TCP.
struct TcpSegment {
  Address source, destination;
  bool opens = false;   // SYN without ACK
  bool closes = false;  // FIN or RST
};
std::optional<TcpSegment> parse_segment(std::string_view bytes);
// Returns the packet without padding and with a correct TCP checksum, which virtual network cards
// omit. Returns nothing if it is truncated.
std::optional<std::string> with_tcp_checksum(std::string_view bytes);
// Returns an ACK outside of any window. If the client has this connection, it answers with the
// right sequence numbers, and a server that lacks the connection then sends a valid reset.
std::string encode_stray_ack(Address server, Address client);

// The owner tells the other nodes which clients are connected, in frames of this EtherType. IEEE
// 802 reserves it for local use.
inline constexpr uint16_t notice_ether_type = 0x88b5;
inline constexpr size_t notice_changes_max = 90;  // for a frame of 1,280 bytes

struct ClientChange {
  bool open = true;
  Address client;
  Mac next_hop{};  // the client, or the router that leads to it
  bool operator==(const ClientChange&) const = default;
};
struct ClientNotice {
  uint32_t address = 0;  // the API address; several clusters may share a network
  bool replace = false;  // forget all clients first
  std::vector<ClientChange> changes;
  bool operator==(const ClientNotice&) const = default;
};
// Returns one or more frames.
std::vector<std::string> encode_notice(const ClientNotice& notice);
std::optional<ClientNotice> parse_notice(std::string_view bytes);

// ApiClients remembers the connections to the API address. If the owner of the address loses power,
// the clients would wait until they time out, so the next owner resets their connections. Pure.

// Beyond this, the oldest connection is forgotten.
// Any client can fill the list.
inline constexpr size_t api_clients_max = 4096;

class ApiClients {
 public:
  void apply(const ClientChange& change);
  void apply(const ClientNotice& notice);
  std::vector<ClientChange> all() const;  // the oldest first

 private:
  uint64_t opened_ = 0;
  std::map<uint64_t, ClientChange> by_age_;
  std::map<Address, uint64_t> ages_;
};

}  // namespace shoal::network
