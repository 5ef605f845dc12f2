#include "actors/cluster/rules/worker_roles.hpp"

#include <algorithm>
#include <cctype>

#include "actors/cluster/rules/placement.hpp"
#include "actors/cluster/rules/roles.hpp"

namespace shoal::cluster {
namespace {

constexpr size_t zone_bytes_max = 63;

bool has_plain_addresses(const Member& worker) {
  if (!parse_ipv4(worker.host) || worker.port == 0) return false;
  if (worker.api.empty()) return true;
  if (!worker.api.starts_with(worker.host + ":")) return false;
  const std::string port = worker.api.substr(worker.host.size() + 1);
  return !port.empty() && port.size() <= 5 && port.find_first_not_of("0123456789") == port.npos;
}

bool is_plain_zone(std::string_view zone) {
  return zone.size() <= zone_bytes_max && std::ranges::all_of(zone, [](unsigned char c) {
           return std::isalnum(c) || c == '-' || c == '_' || c == '.';
         });
}

// A worker gets a certificate for its host, and all nodes keep pods from its port there. It
// therefore shares no host, except on loopback. A dead worker's machine may have been replaced.
bool takes_address_of(const Member& worker, const Member& other) {
  const auto pods = parse_ipv4_range(other.pod_cidr);
  if (pods && pods->overlaps({*parse_ipv4(worker.host), 32})) return true;
  if (worker.host != other.host || (other.worker && other.dead)) return false;
  if (!worker.host.starts_with("127.")) return true;
  return worker.port == other.port ||
         (!worker.api.empty() && !worker.api.ends_with(":0") && worker.api == other.api);
}

}  // namespace

Member with_joining_role(Member joining, const Members& known) {
  const auto before = known.find(joining.name);
  const bool is_new = before == known.end();
  joining.worker =
      !joining.witness &&
      (is_new ? joining.worker || count_replicas(known) >= replicas_max : before->second.worker);
  joining.role_changes = is_new ? 0 : before->second.role_changes;
  if (!joining.worker) joining.simulated_nodes = 0;
  joining.behind_nat = joining.behind_nat && joining.worker;
  return joining;
}

Member with_known_role(Member self, const Members& known) {
  if (const Member* own = find_member(known, self.id)) {
    self.worker = own->worker;
    self.role_changes = own->role_changes;
    self.behind_nat = own->behind_nat;
    if (own->behind_nat) self.move_to(own->host);
  }
  if (!self.worker) self.simulated_nodes = 0;
  return self;
}

void serialize_admission(log::Transaction& transaction, const store::Snapshot& state) {
  const std::string key(admissions_key);
  if (const auto object = state.get(key))
    transaction.preconditions.push_back(log::precondition::AtRevision{key, object->revision});
  else
    transaction.preconditions.push_back(log::precondition::Absent{key});
  transaction.writes.push_back({.key = key,
                                .uid = "admissions",
                                .body = Bytes::copy(std::to_string(state.revision().value))});
}

Result<Member> updated_worker(Member record, Member wanted, const Members& members,
                              uint32_t simulated_nodes_max) {
  if (record.behind_nat && !record.host.empty()) wanted.move_to(record.host);
  const bool moves =
      wanted.host != record.host || wanted.port != record.port || wanted.api != record.api;
  if ((moves && !has_plain_addresses(wanted)) || !is_plain_zone(wanted.zone))
    return Status(Code::forbidden, "the addresses or the zone of " + record.name +
                                       " are malformed; check --advertise and --zone");
  for (const auto& [name, other] : members) {
    if (name == record.name) continue;
    if (moves && !record.behind_nat && takes_address_of(wanted, other))
      return Status(Code::conflict, "the address " + wanted.host + " belongs to " + name +
                                        " or to its pods; use another one, or remove " + name);
    if (!wanted.tunnel_key.empty() && wanted.tunnel_key == other.tunnel_key)
      return Status(Code::conflict,
                    record.name + " has the WireGuard key of " + name +
                        "; delete tunnel.key in its data directory, and restart it");
  }
  record.tunnel_key = wanted.tunnel_key;
  record.host = wanted.host;
  record.port = wanted.port;
  record.api = wanted.api;
  record.zone = wanted.zone;
  record.set_levels(wanted.levels());
  // A replica with a lower limit does not take away what another one has granted.
  record.simulated_nodes =
      std::min(wanted.simulated_nodes, std::max(simulated_nodes_max, record.simulated_nodes));
  return record;
}

Result<Member> promoted(const Members& members, const NodeName& name) {
  const auto found = members.find(name);
  if (found == members.end())
    return Status(Code::not_found, "there is no member " + name + "; `shoal status` lists them");
  Member member = found->second;
  if (member.has_replica()) return member;
  if (member.witness)
    return Status(Code::conflict, name + " is a witness; remove it, and let it join as a node");
  if (member.behind_nat)
    return Status(Code::conflict, name + " is behind NAT, but all nodes must reach a replica");
  if (member.dead) return Status(Code::conflict, name + " is declared dead; start it first");
  if (count_replicas(members) >= replicas_max)
    return Status(Code::conflict, "the cluster has " + std::to_string(replicas_max) +
                                      " replicas already; remove one with `shoal node remove`");
  member.worker = false;
  member.simulated_nodes = 0;
  ++member.role_changes;
  return member;
}

NodeName choose_upstream(const Members& members, const Member& self,
                         const std::set<NodeName>& candidates) {
  std::map<std::pair<bool, bool>, std::vector<NodeName>> ranked;
  for (const auto& [name, member] : members)
    if (name != self.name && member.has_replica() && candidates.contains(name))
      ranked[{member.dead || member.stands_back(), member.zone != self.zone}].push_back(name);
  return ranked.empty() ? "" : host_of(self.name, ranked.begin()->second);
}

}  // namespace shoal::cluster
