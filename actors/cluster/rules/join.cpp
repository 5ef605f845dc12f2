#include "actors/cluster/rules/join.hpp"

#include <algorithm>

#include "actors/cluster/rules/cluster.capnp.hpp"
#include "actors/cluster/rules/worker_roles.hpp"
#include "schema/base/text.hpp"
#include "schema/codec/mail/mail.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::cluster {

Bytes encode(const JoinRequest& request) {
  return mail::encode(request).bytes;
}

Result<JoinRequest> decode_join_request(const Bytes& bytes) {
  return mail::decode<JoinRequest>(bytes);
}

AddressFields to_fields(const PeerAddress& address) {
  return {address.host, address.port};
}

Status from_fields(AddressFields fields, PeerAddress& address) {
  address = {"", std::move(fields.host), fields.port};
  return {};
}

Bytes encode(const Introduction& introduction) {
  return mail::encode(introduction).bytes;
}

Result<Introduction> decode_introduction(const Bytes& bytes) {
  return mail::decode<Introduction>(bytes);
}

namespace {

// As shoald --name requires. Names with other characters stand for local clients and for actors.
bool is_member_name(std::string_view name) {
  const auto plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-';
  };
  return name.size() <= 63 && std::all_of(name.begin(), name.end(), plain);
}

JoinRole join_role_of(const Member& member) {
  return member.witness ? JoinRole::witness : member.worker ? JoinRole::worker : JoinRole::node;
}

// Returns the greatest role that the sender may have. For a member, its record decides, so no token
// raises its role.
Result<JoinRole> allowed_role(const store::Snapshot& snapshot, const Member* own,
                              const JoinRequest& request, const std::string& secret_hash,
                              const TokenValidity& validity) {
  if (request.token_id.empty()) {
    if (own && own->name == request.member.name) return join_role_of(*own);
    return Status(Code::unauthorized,
                  "without a join token only a member comes back, and the key of " +
                      request.member.name + " is no member's");
  }
  SHOAL_ASSIGN(const auto token, valid_token(snapshot, request.token_id, validity));
  if (token.hash != secret_hash) return token_refused();
  if (!token.pin.empty() && token.pin != to_hex(request.member.pin))
    return Status(Code::forbidden,
                  "the join token is for another machine: this one lacks the key that it names");
  return own ? join_role_of(*own) : token.role;
}

Result<Member> within_role(Member member, JoinRole allowed, const Member* own) {
  if (own && own->witness != member.witness)
    return Status(Code::forbidden, own->name + (own->witness ? " is" : " is not") +
                                       " a witness; to change that, remove it with `shoal raft "
                                       "remove`, and join with an empty data directory");
  if (allowed == JoinRole::witness && !member.witness)
    return Status(Code::forbidden,
                  "the join token admits only a witness; use --witness, or another token");
  if (allowed == JoinRole::worker && member.witness)
    return Status(Code::forbidden,
                  "the join token admits only a worker; create one with "
                  "`shoal token create --role witness`");
  member.worker |= allowed == JoinRole::worker;
  if (member.witness) member.api.clear();  // nodes would forward requests to this address
  return member;
}

// All nodes route this range to the worker, so it must not cover anything but its own pods.
Status check_worker_range(const store::Snapshot& snapshot, const Member& worker,
                          const Members& known) {
  if (worker.pod_cidr.empty()) return {};
  const Ipv4Range pool = cluster_cidr_of(snapshot).value_or(default_cluster_cidr);
  const auto range = parse_ipv4_range(worker.pod_cidr);
  const auto covers = [&](const auto& each) {
    const auto host = parse_ipv4(each.second.host);
    return host && range->overlaps({*host, 32});
  };
  if (range && range->overlaps(pool) && range->size() <= pool.size() &&
      std::ranges::none_of(known, covers))
    return {};
  return {Code::forbidden, "the pod range of a worker must be in " + pool.to_string() +
                               " and contain no node; change or omit --pod-cidr"};
}

Status check_new_member(const store::Snapshot& snapshot, const Member& member, JoinRole allowed,
                        const Members& known) {
  if (!simulating_host(member.name).empty())
    return {Code::forbidden,
            "names such as " + member.name + " belong to simulated nodes; use another --name"};
  if (snapshot.get(member_key(member.name)))
    return {Code::already_exists,
            "the name " + member.name + " belongs to a member whose record is unreadable"};
  if (known.size() >= members_max)
    return {Code::too_many_requests, "the cluster has the maximum number of members"};
  if (!member.worker || allowed != JoinRole::worker) return {};
  return check_worker_range(snapshot, member, known);
}

// `before` is null for a new worker. One that returns keeps its pod range and its verdicts.
Result<Member> worker_record(const Member& asking, const Member* before, const Members& known,
                             uint32_t simulated_nodes_max) {
  Member record{
      .name = asking.name, .pin = asking.pin, .pod_cidr = asking.pod_cidr, .worker = true};
  record.behind_nat = asking.behind_nat;
  if (before) record = *before;
  record.id = asking.id;
  record.generation = asking.generation;
  return updated_worker(std::move(record), asking, known, simulated_nodes_max);
}

}  // namespace

Result<Member> admit(const store::Snapshot& snapshot, const JoinRequest& request, const KeyPin& pin,
                     const std::string& secret_hash, const TokenValidity& validity,
                     uint32_t simulated_nodes_max) {
  if (request.member.pin != pin)
    return Status(Code::forbidden, "the request names another node's key");
  if (!is_member_name(request.member.name))
    return Status(Code::forbidden, "the name of a node must be a DNS label");
  const Members known = members_of(snapshot);
  const Member* own = find_pin(known, pin);
  SHOAL_ASSIGN(const auto allowed, allowed_role(snapshot, own, request, secret_hash, validity));
  SHOAL_TRY(log::check_level(snapshot.feature_level(), request.member.levels()));
  if (own && own->name != request.member.name)
    return Status(Code::conflict, "this key belongs to the member " + own->name);
  SHOAL_ASSIGN(Member member, within_role(request.member, allowed, own));
  member = with_joining_role(std::move(member), known);
  member.dead = member.stalled = false;
  member.clock = {};
  if (auto* same = find_member(known, member.id); same && same->name != member.name)
    return Status(Code::conflict, "this member id belongs to " + same->name);
  if (!own && known.contains(member.name))
    return Status(Code::already_exists, "the name " + member.name + " " + name_is_taken);
  if (!own) SHOAL_TRY(check_new_member(snapshot, member, allowed, known));
  member.generation = own ? own->generation + (own->id != member.id) : 0;
  if (member.worker) return worker_record(member, own, known, simulated_nodes_max);
  if (own && member.pod_cidr.empty()) member.pod_cidr = own->pod_cidr;
  return member;
}

Status judge_cluster_epoch(const store::Snapshot& snapshot, const JoinRequest& request) {
  const auto now = snapshot.cluster_epoch();
  if (request.epoch > now && now > ClusterEpoch{1} &&
      find_member(members_of(snapshot), request.member.id))
    return {Code::gone, "the log of " + request.member.name +
                            " belongs to another restore of this cluster; to join, it needs an "
                            "empty data directory and a join token"};
  if (!request.epoch || request.epoch >= now) return {};
  return {Code::gone, "epoch " + std::to_string(request.epoch.value) +
                          " of the cluster has ended, and with it the membership of " +
                          request.member.name + ": epoch " + std::to_string(now.value) +
                          " goes on without it; to return, it needs an empty data directory and a "
                          "join token"};
}

Status judge_removal(const store::Snapshot& snapshot, const JoinRequest& request) {
  // A node of an old cluster epoch knows nothing about the members of a newer one.
  if (request.epoch > std::max(ClusterEpoch{1}, snapshot.cluster_epoch())) return {};
  const Member& asking = request.member;
  if (const auto object = snapshot.get(member_key(asking.name))) {
    const auto record = decode_member(store::body_of(*object));
    if (!record.ok() || record->name != asking.name || record->pin == asking.pin) return {};
  }
  if (find_pin(members_of(snapshot), asking.pin)) return {};
  return {Code::gone, asking.name +
                          " is no longer a member: it was removed, or the cluster was restored "
                          "without it; to return, it needs an empty data directory and a join "
                          "token"};
}

Bytes encode(const JoinAnswer& answer) {
  return mail::encode(answer).bytes;
}

Result<JoinAnswer> decode_join_answer(const Bytes& bytes) {
  return mail::decode<JoinAnswer>(bytes);
}

}  // namespace shoal::cluster
