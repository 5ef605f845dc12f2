#include "actors/cluster/rules/join.hpp"

#include <algorithm>

#include "actors/cluster/rules/cluster.capnp.hpp"
#include "actors/cluster/rules/worker_roles.hpp"
#include "schema/codec/mail/mail.hpp"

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
  return member.witness ? JoinRole::witness : member.worker_only ? JoinRole::worker : JoinRole::node;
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
  member.worker_only = !member.witness && (member.worker_only || allowed == JoinRole::worker);
  if (member.witness) member.api.clear();  // nodes would forward requests to this address
  return member;
}

}  // namespace

Result<Member> admit(const store::Snapshot& snapshot, const JoinRequest& request, const KeyPin& pin,
                     const std::string& secret_hash, const TokenValidity& validity) {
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
  member.dead = false;
  member.generation = 0;
  if (auto* same = find_member(known, member.id); same && same->name != member.name)
    return Status(Code::conflict, "this member id belongs to " + same->name);
  auto before = known.find(member.name);
  if (before == known.end()) {
    if (snapshot.get(member_key(member.name)))
      return Status(Code::already_exists,
                    "the name " + member.name + " belongs to a member whose record is unreadable");
    if (known.size() >= members_max)
      return Status(Code::too_many_requests, "the cluster has the maximum number of members");
    return member;
  }
  if (before->second.pin != pin)
    return Status(Code::already_exists, "the name " + member.name + " belongs to another node");
  member.generation = before->second.generation + (before->second.id != member.id);
  if (member.pod_cidr.empty()) member.pod_cidr = before->second.pod_cidr;
  return member;
}

Status judge_cluster_epoch(const store::Snapshot& snapshot, const JoinRequest& request) {
  const auto now = snapshot.cluster_epoch();
  if (request.epoch > now && find_member(members_of(snapshot), request.member.id) &&
      now > ClusterEpoch{1})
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
  if (find_pin(members_of(snapshot), asking.pin) ||
      std::ranges::count(unreadable_members(snapshot), asking.name) > 0)
    return {};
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
