#pragma once
// AddressElection decides whether this node owns the API address. It sends only ARP, so it works
// without a leader, and the same packets move the clients (docs/internals/api-address.md).
//
// Each node that stands by probes the address at every tick. If several probes in a row get no
// answer, it announces the address and owns it. An owner yields to a newer announcement, and no
// node takes the address from an owner that answers. Ticks are counted instead of time, so a node
// that was paused does not blame the owner. Pure.

#include "node/network/api_address/rules/packets.hpp"
#include "schema/base/time.hpp"

namespace shoal::network {

inline constexpr Duration address_tick = std::chrono::milliseconds(50);

// How well this node could serve the clients of the address.
struct CandidateState {
  bool serves = false;  // its API port is open, and it is not about to stop
  bool fit = false;     // it also has a leader and a right clock, and clients can use its API
  size_t rank = 0;      // among the candidates; nodes with a higher one wait longer
  bool alone = false;   // there is no other candidate
  bool leads = false;   // it is the leader
  // It does not reach the leader, but its peers may. ARP may then hide a better owner from it.
  bool partly_cut_off = false;
  bool ingress_fails = false;
  bool slow_disk = false;  // the writes of its clients wait for its disk, also on a follower
};

class AddressElection {
 public:
  struct Frame {
    Mac to;
    ArpPacket packet;
  };
  struct Tick {
    std::vector<Frame> send;
    // This node has just taken the address, and should rescue the clients of the former owner. This
    // is set in three of the first ticks, because packets may be lost.
    bool rescue = false;
  };

  // `node_ip` and `mac` are those of the interface.
  AddressElection(uint32_t address, uint32_t node_ip, Mac mac)
      : address_(address), node_ip_(node_ip), mac_(mac) {}

  Tick tick(const CandidateState& candidate);
  // Pass all packets that have arrived at once: a node that has lost the address meanwhile must not
  // answer the older requests. Returns the answers.
  std::vector<Frame> receive(const std::vector<ArpPacket>& packets);

  bool owns() const { return owns_; }
  // The nodes that probe this owner.
  std::vector<Mac> standbys() const;
  // The other machine that has the address, if it is known.
  const std::optional<Mac>& owner() const { return owner_; }
  // Like owner(), but only if that machine is not a node of the cluster.
  const std::optional<Mac>& foreign_owner() const { return foreign_owner_; }

 private:
  Tick tick_as_owner();
  void handle_claim(const ArpPacket& packet);
  void give_up();
  bool answers(ProbeSender probe_sender) const;
  bool is_confirmed() const;
  Frame probe(const Mac& to, ProbeSender probe_sender) const;

  const uint32_t address_, node_ip_;
  const Mac mac_;
  CandidateState candidate_;
  bool owns_ = false;
  uint64_t owned_ticks_ = 0;
  // since the owner last answered; on the owner: since it was last probed
  uint64_t quiet_ticks_ = 0;
  uint64_t cut_off_ticks_ = 0;  // since this node has been partly cut off
  // at the next tick, because a competing announcement may have misled clients
  bool announce_ = false;
  std::optional<Mac> owner_, foreign_owner_;
  std::map<Mac, uint64_t> standbys_;  // with owned_ticks_ at their last probe
};

}  // namespace shoal::network
