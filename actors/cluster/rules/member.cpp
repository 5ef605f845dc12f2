#include "actors/cluster/rules/member.hpp"

#include <algorithm>

#include "actors/cluster/rules/member_io.hpp"
#include "actors/cluster/rules/message_io.hpp"
#include "schema/base/ipv4.hpp"
#include "storage/store/held_body.hpp"

namespace shoal::cluster {

void put(wire::Member::Builder out, const Member& in) {
  out.setName(in.name);
  out.setId(in.id.value);
  out.setPin(io::data(in.pin));
  out.setHost(in.host);
  out.setPort(in.port);
  out.setApi(in.api);
  out.setZone(in.zone);
  out.setPodCidr(in.pod_cidr);
  out.setGeneration(in.generation);
  out.setDead(in.dead);
  out.setWitness(in.witness);
  out.setLowestLevel(in.lowest_level);
  out.setHighestLevel(in.highest_level);
  out.setEdge(in.edge);
  out.setEdgeOnly(in.edge_only);
  out.setRoleChanges(in.role_changes);
  out.setStalled(in.stalled);
}

Result<Member> get(wire::Member::Reader in) {
  Member out;
  out.name = io::text(in.getName());
  out.id = {in.getId()};
  out.pin = std::string(io::view(in.getPin()));
  out.host = io::text(in.getHost());
  out.port = in.getPort();
  out.api = io::text(in.getApi());
  out.zone = io::text(in.getZone());
  out.pod_cidr = io::text(in.getPodCidr());
  out.generation = in.getGeneration();
  out.dead = in.getDead();
  out.witness = in.getWitness();
  out.lowest_level = in.getLowestLevel();
  out.highest_level = in.getHighestLevel();
  out.edge = in.getEdge();
  out.edge_only = in.getEdgeOnly();
  out.role_changes = in.getRoleChanges();
  out.stalled = in.getStalled();
  if (out.name.empty() || out.name.size() > 253 || !out.id || out.pin.size() != pin_bytes)
    return Status(Code::bad_request, "no member: a name, an id or a key is missing");
  return out;
}

std::string member_key(std::string_view name) {
  return std::string(members_prefix) + std::string(name);
}

Bytes encode(const Member& member) {
  capnp::MallocMessageBuilder message;
  put(message.initRoot<wire::Member>(), member);
  return io::flat(message);
}

Result<Member> decode_member(const Bytes& bytes) {
  return io::read<wire::Member>(bytes.view(), [](auto in) { return get(in); });
}

Bytes encode(const MemberList& reported) {
  capnp::MallocMessageBuilder message;
  auto root = message.initRoot<wire::Members>();
  root.setRevision(reported.as_of.value);
  root.setFeatureLevel(reported.feature_level);
  auto all = root.initAll(static_cast<unsigned>(reported.all.size()));
  unsigned at = 0;
  for (const auto& [name, member] : reported.all) put(all[at++], member);
  return io::flat(message);
}

Bytes encode(const Members& members) {
  return encode(MemberList{members, {}});
}

Result<MemberList> decode_member_list(const Bytes& bytes) {
  return io::read<wire::Members>(bytes.view(), [](auto in) -> Result<MemberList> {
    MemberList out;
    out.as_of = {in.getRevision()};
    out.feature_level = in.getFeatureLevel();
    if (in.getAll().size() > members_max) return Status(Code::too_large, "too many members");
    for (auto one : in.getAll()) {
      SHOAL_ASSIGN(auto member, get(one));
      out.all.emplace(member.name, std::move(member));
    }
    return out;
  });
}

Result<Members> decode_members(const Bytes& bytes) {
  SHOAL_ASSIGN(auto reported, decode_member_list(bytes));
  return std::move(reported.all);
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

std::optional<std::string> choose_pod_cidr(const store::Snapshot& snapshot, const NodeName& node,
                                           const std::string& preferred) {
  std::vector<Ipv4Range> taken;
  snapshot.claims(pod_cidr_pool, [&](std::string_view text, std::string_view holder) {
    if (const auto range = parse_ipv4_range(text); range && holder != node) taken.push_back(*range);
    return true;
  });
  auto free = [&](const std::string& text) {
    const auto range = parse_ipv4_range(text);
    return range && std::ranges::none_of(taken, [&](const Ipv4Range& other) {
             return range->base - other.base < other.size() ||
                    other.base - range->base < range->size();
           });
  };
  if (!preferred.empty()) return free(preferred) ? std::optional(preferred) : std::nullopt;
  for (size_t block = 0; block < members_max; ++block) {
    auto range =
        "10." + std::to_string(244 + block / 256) + "." + std::to_string(block % 256) + ".0/24";
    if (free(range)) return range;
  }
  return std::nullopt;
}

}  // namespace shoal::cluster
