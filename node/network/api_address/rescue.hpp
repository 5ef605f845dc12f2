#pragma once
// ClientRescue helps the clients of an owner that has lost power. Without it, a client whose SYN
// was lost waits a second, and a client that expects a response waits until it times out. The next
// owner accepts the SYNs that the switch has flooded, and resets the connections that the former
// owner has reported. One thread uses it. For this folder only.

#include <deque>

#include "node/network/api_address/packet_socket.hpp"
#include "node/network/api_address/rules/packets.hpp"

namespace shoal::network {

class ClientRescue {
 public:
  ClientRescue(Address api, uint32_t interface);
  Status open();

  PacketSocket& segments() { return segments_; }
  PacketSocket& notices() { return notices_; }
  void receive_segments(const std::vector<PacketSocket::Received>& packets);
  void receive_notices(const std::vector<PacketSocket::Received>& packets);

  void set_role(bool owns, const std::vector<Mac>& standbys);
  // `owner` is the other node that has the address, if any. An owner that no longer `serves` closes
  // its connections itself, when it has answered their requests.
  void tick(const std::optional<Mac>& owner, bool serves);
  // Call this after each of the first announcements.
  void rescue();

 private:
  void tell_standbys(bool replace, std::vector<ClientChange> changes);

  const Address api_;
  PacketSocket segments_, notices_;
  bool owns_ = false, serves_ = false;
  std::vector<Mac> standbys_;
  uint64_t ticks_ = 0;
  ApiClients clients_;                                      // of the current owner
  std::vector<ClientChange> orphans_;                       // the clients of the former one
  std::deque<std::pair<uint64_t, std::string>> lost_syns_;  // with the tick of their arrival
};

}  // namespace shoal::network
