#include "actors/cluster/rules/member.hpp"

#include <algorithm>

#include "actors/cluster/rules/cluster.capnp.hpp"
#include "schema/base/ipv4.hpp"
#include "schema/codec/mail/mail.hpp"
#include "storage/store/held_body.hpp"

namespace shoal::cluster {

Status check_identity(const Member& m) {
  if (m.name.empty() || m.name.size() > 253 || !m.id || m.pin.size() != pin_bytes)
    return {Code::bad_request, "no member: a name, an id or a key is missing"};
  return {};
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
