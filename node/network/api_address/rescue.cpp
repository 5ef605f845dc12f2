#include "node/network/api_address/rescue.hpp"

#include <net/ethernet.h>

namespace shoal::network {
namespace {

// Any client can fill the list. Further clients wait until they repeat their SYN.
constexpr size_t lost_syns_max = 1024;
constexpr uint64_t lost_syn_ticks = 18;  // then the client is about to repeat it
constexpr uint64_t full_notice_every_ticks = 100;

}  // namespace

ClientRescue::ClientRescue(Address api, uint32_t interface)
    : api_(api), segments_(interface, ETHERTYPE_IP), notices_(interface, notice_ether_type) {}

Status ClientRescue::open() {
  SHOAL_TRY(segments_.filter_connections(api_));
  SHOAL_TRY(segments_.open());
  return notices_.open();
}

void ClientRescue::receive_segments(const std::vector<PacketSocket::Received>& packets) {
  std::vector<ClientChange> changes;
  for (const auto& packet : packets) {
    const auto segment = parse_segment(packet.bytes);
    if (!segment || !(segment->opens || segment->closes)) continue;
    if (packet.for_other_machine) {
      if (segment->opens && lost_syns_.size() < lost_syns_max)
        lost_syns_.emplace_back(ticks_, packet.bytes);
    } else if (owns_ && serves_) {
      clients_.apply(changes.emplace_back(segment->opens, segment->source, packet.from));
    }
  }
  if (!changes.empty()) tell_standbys(false, std::move(changes));
}

void ClientRescue::receive_notices(const std::vector<PacketSocket::Received>& packets) {
  for (const auto& packet : packets)
    if (const auto notice = parse_notice(packet.bytes); notice && notice->address == api_.ip)
      if (!owns_) clients_.apply(*notice);
}

void ClientRescue::set_role(bool owns, const std::vector<Mac>& standbys) {
  if (owns_ != owns) {
    owns_ = owns;
    orphans_ = std::exchange(clients_, {}).all();
  }
  if (standbys_ != standbys) {
    standbys_ = standbys;
    tell_standbys(true, clients_.all());
  }
}

void ClientRescue::tick(const std::optional<Mac>& owner, bool serves) {
  segments_.listen_for(owner);
  const bool stops = serves_ && !serves;
  serves_ = serves;
  if (stops) clients_ = {};
  if (++ticks_ % full_notice_every_ticks == 0 || stops) tell_standbys(true, clients_.all());
  while (!lost_syns_.empty() && ticks_ - lost_syns_.front().first > lost_syn_ticks)
    lost_syns_.pop_front();
}

void ClientRescue::rescue() {
  std::vector<std::string> syns;
  for (const auto& [tick, packet] : std::exchange(lost_syns_, {}))
    if (auto complete = with_tcp_checksum(packet)) syns.push_back(std::move(*complete));
  inject_packets(api_.ip, syns);
  for (const auto& orphan : orphans_)
    segments_.send(orphan.next_hop, encode_stray_ack(api_, orphan.client));
}

void ClientRescue::tell_standbys(bool replace, std::vector<ClientChange> changes) {
  if (standbys_.empty()) return;
  for (const auto& frame : encode_notice({api_.ip, replace, std::move(changes)}))
    for (const auto& standby : standbys_) notices_.send(standby, frame);
}

}  // namespace shoal::network
