#include "actors/cluster/rules/worker_roles.hpp"

#include "actors/cluster/rules/placement.hpp"
#include "actors/cluster/rules/roles.hpp"

namespace shoal::cluster {
namespace {

// Returns a worker from the zone with the fewest live replicas, or "".
NodeName next_replica(const Members& members) {
  std::map<std::string, size_t> replicas;
  for (const auto& name : live_members(members)) ++replicas[members.at(name).zone];
  const Member* best = nullptr;
  for (const auto& [name, member] : members) {
    if (!member.worker || member.worker_only || member.dead) continue;
    if (!best || replicas[member.zone] < replicas[best->zone]) best = &member;
  }
  return best ? best->name : "";
}

}  // namespace

Member with_joining_role(Member joining, const Members& known) {
  const auto before = known.find(joining.name);
  if (before == known.end()) {
    joining.worker = joining.worker_only || count_replicas(known) >= replicas_max;
    joining.role_changes = 0;
  } else {
    joining.worker = before->second.worker || (joining.worker_only && joining.id != before->second.id);
    joining.role_changes = before->second.role_changes;
  }
  if (joining.witness) joining.worker = false;
  return joining;
}

Member with_known_role(Member self, const Members& known) {
  if (const Member* own = find_member(known, self.id)) {
    self.worker = own->worker;
    self.worker_only |= own->worker_only;
    self.role_changes = own->role_changes;
  }
  return self;
}

RoleChange decide_worker_roles(const Members& members, const raft::Membership& group) {
  if (group.joint()) return {};
  const size_t replicas = count_replicas(members);
  const NodeName next = next_replica(members);
  if (replicas < replicas_max) return {next, ""};
  const bool swaps = replicas == replicas_max && !next.empty() &&
                     live_members(members).size() < voters_wanted(replicas);
  for (const auto& [name, member] : members) {
    if (!member.has_replica()) continue;
    if (replicas > replicas_max && !group.contains(member.id)) return {"", name};
    if (swaps && member.dead && !group.is_voter(member.id)) return {next, name};
  }
  return {};
}

NodeName choose_upstream(const Members& members, const Member& self,
                         const std::set<NodeName>& candidates) {
  std::map<std::pair<bool, bool>, std::vector<NodeName>> ranked;
  for (const auto& [name, member] : members)
    if (name != self.name && member.has_replica() && candidates.contains(name))
      ranked[{member.dead || member.stalled, member.zone != self.zone}].push_back(name);
  return ranked.empty() ? "" : host_of(self.name, ranked.begin()->second);
}

}  // namespace shoal::cluster
