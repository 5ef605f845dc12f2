#include "node/network/api_address/rules/election.hpp"

namespace shoal::network {
namespace {

// All of these count ticks.
constexpr uint64_t silence_max = 5, wait_per_rank = 2, wait_if_unfit = 3;
constexpr uint64_t unicast_silence_max = 2;  // then the owner may be another machine
constexpr uint64_t contest_ticks = 3;        // claims that are this close count as simultaneous
constexpr uint64_t announce_every = 40, owner_probe_every = 4, standby_silence_max = 20;
constexpr uint64_t leader_announce_every = 10;
// After the death of a node, its peers need some time until they all miss it.
constexpr uint64_t cut_off_owner_max = 10;

// Only machines on the same Ethernet can fill the list. Further ones are not remembered.
constexpr size_t standbys_max = 16;

ProbeSender fitness_of(const CandidateState& candidate) {
  if (!candidate.fit) return ProbeSender::unfit;
  return candidate.ingress_fails || candidate.slow_disk ? ProbeSender::without_ingress
                                                        : ProbeSender::fit;
}

}  // namespace

AddressElection::Tick AddressElection::tick(const CandidateState& candidate) {
  candidate_ = candidate;
  ++quiet_ticks_;
  cut_off_ticks_ = candidate.partly_cut_off ? cut_off_ticks_ + 1 : 0;
  if (owns_ && cut_off_ticks_ > cut_off_owner_max) give_up();
  if (owns_) {
    ++owned_ticks_;
    return tick_as_owner();
  }
  if (!candidate.serves) {
    quiet_ticks_ = 0;
    return {};
  }
  const ProbeSender fitness = fitness_of(candidate);
  const uint64_t wait =
      wait_per_rank * candidate.rank + (fitness == ProbeSender::fit ? 0 : wait_if_unfit);
  if (quiet_ticks_ <= silence_max + wait || cut_off_ticks_ > 0) {
    const Mac to = owner_ && quiet_ticks_ <= unicast_silence_max ? *owner_ : ethernet_broadcast;
    return {{probe(to, fitness)}};
  }
  owns_ = true;
  owned_ticks_ = quiet_ticks_ = 0;
  owner_ = foreign_owner_ = std::nullopt;
  return tick_as_owner();
}

// An owner that nobody probes may have been cut off or paused, and then replaced. So it asks
// whether another node has the address, instead of announcing it. A leader that gets no answer
// announces it too, because an owner that it cannot hear may have misled the clients.
AddressElection::Tick AddressElection::tick_as_owner() {
  std::erase_if(standbys_,
                [&](const auto& each) { return owned_ticks_ - each.second > standby_silence_max; });
  Tick tick{.rescue = owned_ticks_ == 0 || owned_ticks_ == 2 || owned_ticks_ == 4};
  const bool regular =
      owned_ticks_ % announce_every == 0 && (quiet_ticks_ <= 1 || candidate_.alone);
  const bool reclaims = candidate_.leads && candidate_.serves && !candidate_.alone &&
                        quiet_ticks_ > 0 && quiet_ticks_ % leader_announce_every == 0;
  if (announce_ || tick.rescue || reclaims || (regular && candidate_.serves))
    tick.send.push_back({ethernet_broadcast, {true, mac_, address_, {}, address_}});
  announce_ = false;
  if (!is_confirmed() && owned_ticks_ % owner_probe_every == 0)
    tick.send.push_back(probe(ethernet_broadcast, ProbeSender::owner));
  return tick;
}

std::vector<AddressElection::Frame> AddressElection::receive(
    const std::vector<ArpPacket>& packets) {
  for (const auto& packet : packets)
    if (packet.sender_ip == address_ && packet.sender_mac != mac_) handle_claim(packet);
  if (!owns_) return {};
  std::vector<Frame> replies;
  for (const auto& packet : packets) {
    if (!packet.request || packet.target_ip != address_ || packet.sender_ip == address_ ||
        packet.sender_mac == mac_)
      continue;
    if (packet.probe_sender == ProbeSender::owner) announce_ = true;
    if (packet.probe_sender != ProbeSender::none && packet.probe_sender != ProbeSender::owner) {
      quiet_ticks_ = 0;
      if (standbys_.size() < standbys_max || standbys_.contains(packet.sender_mac))
        standbys_[packet.sender_mac] = owned_ticks_;
    }
    if (answers(packet.probe_sender))
      replies.push_back(
          {packet.sender_mac, {false, mac_, address_, packet.sender_mac, packet.sender_ip}});
  }
  return replies;
}

// Clients follow the newest announcement, so its sender keeps the address. Of simultaneous ones,
// the lower MAC address wins. A machine that is not a node always wins, because it would not yield.
void AddressElection::handle_claim(const ArpPacket& packet) {
  const bool announced = packet.target_ip == address_;
  const bool stays = announced ? owned_ticks_ < contest_ticks && mac_ < packet.sender_mac
                               : is_confirmed() && !candidate_.alone;
  if (owns_ && stays && packet.from_node) {
    announce_ = true;
    return;
  }
  give_up();
  owner_ = packet.sender_mac;
  foreign_owner_ = packet.from_node ? std::nullopt : owner_;
}

void AddressElection::give_up() {
  owns_ = announce_ = false;
  quiet_ticks_ = 0;
  standbys_.clear();
}

// The owner passes the address on by ignoring the probes of nodes that would serve better.
bool AddressElection::answers(ProbeSender probe_sender) const {
  if (probe_sender == ProbeSender::none) return true;
  return candidate_.serves &&
         (probe_sender == ProbeSender::owner || probe_sender <= fitness_of(candidate_));
}

bool AddressElection::is_confirmed() const {
  return quiet_ticks_ <= silence_max || candidate_.alone;
}

AddressElection::Frame AddressElection::probe(const Mac& to, ProbeSender probe_sender) const {
  return {to, {true, mac_, node_ip_, {}, address_, probe_sender}};
}

std::vector<Mac> AddressElection::standbys() const {
  std::vector<Mac> macs;
  for (const auto& [mac, probed_at] : standbys_) macs.push_back(mac);
  return macs;
}

}  // namespace shoal::network
