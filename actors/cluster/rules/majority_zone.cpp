#include "actors/cluster/rules/majority_zone.hpp"

#include <algorithm>

#include "actors/cluster/rules/placement.hpp"
#include "schema/base/backoff.hpp"

namespace shoal::cluster {
namespace {

std::string zone_of_most(const std::vector<std::string>& zones) {
  for (const std::string& zone : zones)
    if (2 * static_cast<size_t>(std::ranges::count(zones, zone)) > zones.size()) return zone;
  return "";
}

bool has_broken_link(const Members& members, const Observations& seen) {
  const auto counts = [&](const NodeName& name) {
    const auto member = members.find(name);
    return member != members.end() && !member->second.dead && !member->second.worker;
  };
  for (const auto& [peer, observers] : seen)
    for (const auto& [observer, observed] : observers)
      if (observed.health != PeerHealth::alive && counts(peer) && counts(observer)) return true;
  return false;
}

}  // namespace

std::string zone_of_most_voters(const Members& members, const raft::Membership& group) {
  std::vector<std::string> zones;
  for (const MemberId id : group.voters) {
    const Member* voter = find_member(members, id);
    zones.push_back(voter ? voter->zone : "");
  }
  return zone_of_most(zones);
}

std::string zone_of_most_members(const Members& members) {
  std::vector<std::string> zones;
  for (const auto& [name, member] : members)
    if (!member.worker) zones.push_back(member.zone);
  return zone_of_most(zones);
}

std::vector<NodeName> controller_hosts(const Members& members) {
  auto hosts = shard_hosts(members);
  const std::string zone = zone_of_most_members(members);
  const auto is_outside = [&](const NodeName& name) { return members.at(name).zone != zone; };
  if (!zone.empty() && !std::ranges::all_of(hosts, is_outside)) std::erase_if(hosts, is_outside);
  return hosts;
}

std::vector<NodeName> better_placed_voters(const Members& members, const ObservingLeader& leader,
                                           const Observations& seen, std::vector<NodeName> fit) {
  const std::string zone = zone_of_most_voters(members, leader.group);
  const auto self = members.find(leader.name);
  if (zone.empty() || self == members.end() || self->second.zone == zone) return {};
  if (leader.group.joint() || has_broken_link(members, seen)) return {};
  std::erase_if(fit, [&](const NodeName& name) {
    const Member& member = members.at(name);
    const bool may_lead = member.has_replica() && leader.group.is_voter(member.id);
    return !may_lead || member.zone != zone || member.dead || member.stands_back();
  });
  return fit;
}

std::optional<NodeName> ZoneHandover::due(Term term, const std::vector<NodeName>& better,
                                          MonoTime now) {
  if (term != term_) since_.clear();
  term_ = term;
  std::erase_if(since_, [&](const auto& each) { return !std::ranges::count(better, each.first); });
  if (now - handed_over_ >= forgotten_after) wait_ = first_wait;

  for (const NodeName& name : better) {
    const MonoTime since = since_.try_emplace(name, now).first->second;
    if (now - since < wait_) continue;
    since_.clear();
    wait_ = next_backoff(first_wait, wait_max, wait_);
    handed_over_ = now;
    return name;
  }
  return std::nullopt;
}

}  // namespace shoal::cluster
