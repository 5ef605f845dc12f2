#include "actors/cluster/rules/member.hpp"

#include <algorithm>
#include <charconv>

#include "actors/cluster/rules/cluster.capnp.hpp"
#include "schema/base/ipv4.hpp"
#include "schema/codec/mail/mail.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::cluster {

namespace {

constexpr std::string_view simulated_infix = "-sim-";

}  // namespace

MemberFields to_fields(const Member& m) {
  return {m.name,
          m.id.value,
          m.pin,
          m.host,
          m.port,
          m.api,
          m.zone,
          m.pod_cidr,
          m.generation,
          m.dead,
          m.witness,
          m.lowest_level,
          m.highest_level,
          m.worker,
          m.role_changes,
          m.stalled,
          m.simulated_nodes,
          static_cast<uint8_t>(m.clock),
          m.tunnel_key,
          m.encrypts,
          m.nat_address,
          m.behind_nat};
}

Status from_fields(MemberFields f, Member& member) {
  if (f.name.empty() || f.name.size() > 253 || !f.id || f.pin.size() != pin_bytes)
    return {Code::bad_request, "no member: a name, an id or a key is missing"};
  member = {std::move(f.name),
            MemberId{f.id},
            std::move(f.pin),
            std::move(f.host),
            f.port,
            std::move(f.api),
            std::move(f.zone),
            std::move(f.pod_cidr),
            f.generation,
            f.dead,
            f.witness,
            f.lowest_level,
            f.highest_level,
            f.worker,
            f.role_changes,
            f.stalled,
            f.simulated_nodes,
            std::min(static_cast<ClockVerdict>(f.clock), ClockVerdict::disputed),
            f.tunnel_key.size() == tunnel_key_bytes ? std::move(f.tunnel_key) : "",
            f.encrypts,
            std::move(f.nat_address),
            f.behind_nat};
  return {};
}

void Member::move_to(const std::string& new_host) {
  if (api.starts_with(host + ":")) api.replace(0, host.size(), new_host);
  host = new_host;
}

bool is_encrypted(const Members& members) {
  return std::ranges::any_of(
      members, [](const auto& each) { return each.second.has_replica() && each.second.encrypts; });
}

MembersFields to_fields(const Members& members) {
  MembersFields fields;
  for (const auto& [name, member] : members) fields.all.push_back(member);
  return fields;
}

Status from_fields(MembersFields fields, Members& members) {
  members.clear();
  for (const Member& member : fields.all) members.emplace(member.name, member);
  return {};
}

std::string member_key(std::string_view name) {
  return std::string(members_prefix) + std::string(name);
}

Bytes encode(const Member& member) {
  return mail::encode(member).bytes;
}

Result<Member> decode_member(const Bytes& bytes) {
  return mail::decode<Member>(bytes);
}

Bytes encode(const Members& members) {
  return mail::encode(members).bytes;
}

Result<Members> decode_members(const Bytes& bytes) {
  return mail::decode<Members>(bytes);
}

Members members_of(const store::Snapshot& snapshot) {
  Members out;
  snapshot.scan(members_prefix, "", [&](const store::ObjectPtr& object) {
    auto member = decode_member(store::body_of(*object));
    if (member.ok() && member_key(member->name) == object->key)
      out.emplace(member->name, std::move(*member));
    return true;
  });
  return out;
}

std::vector<NodeName> unreadable_members(const store::Snapshot& snapshot) {
  std::vector<NodeName> names;
  snapshot.scan(members_prefix, "", [&](const store::ObjectPtr& object) {
    const auto member = decode_member(store::body_of(*object));
    if (!member.ok() || member_key(member->name) != object->key)
      names.push_back(object->key.substr(members_prefix.size()));
    return true;
  });
  return names;
}

std::string_view simulating_host(std::string_view node) {
  const size_t infix = node.rfind(simulated_infix);
  if (infix == node.npos) return {};
  const auto number = node.substr(infix + simulated_infix.size());
  const bool plain = !number.empty() && number.find_first_not_of("0123456789") == number.npos &&
                     (number.size() == 1 || number.front() != '0');
  return plain ? node.substr(0, infix) : std::string_view();
}

bool represents(const Member& worker, std::string_view node) {
  if (node.empty()) return false;
  if (node == worker.name) return true;
  if (worker.name.empty() || simulating_host(node) != worker.name) return false;
  const auto digits = node.substr(worker.name.size() + simulated_infix.size());
  uint32_t number = 0;
  return std::from_chars(digits.data(), digits.data() + digits.size(), number).ec == std::errc() &&
         number < worker.simulated_nodes;
}

std::vector<NodeName> represented_nodes(const Member& worker) {
  std::vector<NodeName> nodes{worker.name};
  for (uint32_t number = 0; number < worker.simulated_nodes; ++number)
    nodes.push_back(worker.name + std::string(simulated_infix) + std::to_string(number));
  return nodes;
}

Members without_workers(const Members& members, std::string_view kept) {
  Members group;
  for (const auto& each : members)
    if (!each.second.worker || each.first == kept) group.insert(group.end(), each);
  return group;
}

size_t count_replicas(const Members& members) {
  size_t count = 0;
  for (const auto& [name, member] : members) count += member.has_replica();
  return count;
}

const Member* find_member(const Members& members, MemberId id) {
  for (const auto& [name, member] : members)
    if (member.id == id) return &member;
  return nullptr;
}

const Member* find_pin(const Members& members, const KeyPin& pin) {
  for (const auto& [name, member] : members)
    if (member.pin == pin) return &member;
  return nullptr;
}

std::optional<Ipv4Range> cluster_cidr_of(const store::Snapshot& snapshot) {
  std::optional<Ipv4Range> range;
  snapshot.claims(cluster_cidr_pool, [&](std::string_view text, std::string_view) {
    range = parse_ipv4_range(text);
    return false;
  });
  return range;
}

std::optional<Ipv4Range> first_free_pod_range(const Ipv4Range& pool,
                                              const std::vector<Ipv4Range>& taken) {
  for (uint64_t offset = 0; offset + 256 <= pool.size(); offset += 256) {
    const Ipv4Range range{uint32_t(pool.base + offset), 24};
    if (std::ranges::none_of(taken, [&](const Ipv4Range& other) { return range.overlaps(other); }))
      return range;
  }
  return std::nullopt;
}

std::optional<std::string> choose_pod_cidr(const store::Snapshot& snapshot, const Member& member,
                                           const Ipv4Range& pool) {
  std::vector<Ipv4Range> taken;
  snapshot.claims(pod_cidr_pool, [&](std::string_view text, std::string_view holder) {
    if (const auto range = parse_ipv4_range(text); range && holder != member.name)
      taken.push_back(*range);
    return true;
  });
  if (!member.pod_cidr.empty()) {
    const auto range = parse_ipv4_range(member.pod_cidr);
    const auto overlaps = [&](const Ipv4Range& other) { return range->overlaps(other); };
    if (!range || std::ranges::any_of(taken, overlaps)) return std::nullopt;
    return member.pod_cidr;
  }
  auto members = members_of(snapshot);
  members[member.name] = member;
  for (const auto& [name, each] : members)
    if (const auto ip = parse_ipv4(each.host)) taken.push_back({*ip, 32});
  const auto range = first_free_pod_range(pool, taken);
  return range ? std::optional(range->to_string()) : std::nullopt;
}

}  // namespace shoal::cluster
