#include "actors/cluster/membership/member_changes.hpp"

#include "actors/cluster/membership/tokens.hpp"
#include "actors/cluster/rules/shared_settings.hpp"
#include "actors/cluster/rules/worker_roles.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/sha256.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::cluster {
namespace {

constexpr int claim_tries_max = 8;

// Only a replica gets the keys. Nodes learn of other workers from the state.
Result<Bytes> answer_of(const ClusterContext& cluster, const Member& member) {
  const Secrets& secrets = cluster.setup.identity.secrets;
  JoinAnswer answer{secrets.cluster, secrets.ca_certificate_pem};
  answer.members = without_workers(cluster.records.of(cluster.snapshot())->all);
  answer.members[member.name] = member;
  if (member.worker) {
    SHOAL_ASSIGN(const auto key, join_key_of(cluster));
    answer.issuer = key.issuer();
  }
  if (!member.has_replica()) return encode(answer);
  answer.ca_key_pem = secrets.ca_key_pem;
  answer.service_account_key_pem = secrets.service_account_key_pem;
  answer.data_key = secrets.data_key;
  answer.rotated_keys = cluster.setup.rotated_keys();
  return encode(answer);
}

// The feature level may be raised before the transaction is applied, above what the new member's
// program supports.
void put_level_precondition(log::Transaction& transaction, const store::Snapshot& snapshot,
                            const Member& member) {
  const log::Precondition precondition = log::precondition::LevelAtMost{member.levels().highest};
  if (log::level_of(precondition) <= snapshot.feature_level())
    transaction.preconditions.push_back(precondition);
}

// Writes the record and reserves a range of pod addresses in one transaction. A witness needs no
// range, because it runs no pods. Only the first member of a cluster passes `new_pool`.
Result<log::Transaction> registration(const store::Snapshot& snapshot, Member& member,
                                      const std::optional<Ipv4Range>& new_pool = {}) {
  if (member.witness) {
    log::Transaction transaction;
    member.pod_cidr.clear();
    put_level_precondition(transaction, snapshot, member);
    put_member(transaction, member, snapshot.get(member_key(member.name)));
    return transaction;
  }
  const auto stored_pool = cluster_cidr_of(snapshot);
  const Ipv4Range pool = stored_pool.value_or(new_pool.value_or(default_cluster_cidr));
  auto range = choose_pod_cidr(snapshot, member, pool);
  if (!range) {
    return Status(Code::conflict, member.pod_cidr.empty()
                                      ? "all pod ranges of " + pool.to_string() + " are taken"
                                      : "the pod range " + member.pod_cidr + " is another node's");
  }
  member.pod_cidr = *range;
  if (member.behind_nat) member.move_to(range->substr(0, range->find('/')));
  log::Transaction transaction;
  put_level_precondition(transaction, snapshot, member);
  transaction.preconditions.push_back(
      log::precondition::Claim{std::string(pod_cidr_pool), *range, member.name});
  if (new_pool && !stored_pool)
    transaction.preconditions.push_back(
        log::precondition::Claim{std::string(cluster_cidr_pool), pool.to_string(), "cluster"});
  // is_former_member() needs the origin, and a worker has no proposer that would open it.
  if (const auto origin = log::node_origin(member.name);
      member.worker && snapshot.origin_instance(origin) == 0)
    transaction.records.push_back(log::record::OriginOpen{origin, 1});
  put_member(transaction, member, snapshot.get(member_key(member.name)));
  return transaction;
}

bool stands(const store::Snapshot& snapshot, const Member& member) {
  auto object = snapshot.get(member_key(member.name));
  auto stored =
      object ? decode_member(store::body_of(*object)) : Result<Member>(Code::not_found, "");
  return stored.ok() && *stored == member;
}

// A reinstalled machine has a new key and asks for its old name. The answer is `unavailable`, so
// that it keeps trying and joins once the old member has been removed.
Status name_is_taken(const ClusterContext& cluster, const NodeName& name, const Status& why) {
  return {Code::unavailable, why.message() + "; if that node is gone for good, run this on " +
                                 cluster.name() +
                                 ", and the new one joins by itself: shoal raft remove " + name +
                                 " --data-dir " + cluster.setup.data_dir};
}

void write_record(const ClusterContextPtr& cluster, JoinRequest request, JoinHello hello,
                  std::string hash, int tries_left, JoinDone done) {
  const auto snapshot = cluster->snapshot();
  const auto validity = token_validity(*cluster);
  if (!validity.ok()) return done(validity.status());
  auto member = admit(snapshot, request, hello.pin, hash, *validity,
                      cluster->setup.worker_simulated_nodes_max);
  if (member.status().code() == Code::already_exists)
    return done(name_is_taken(*cluster, request.member.name, member.status()));
  if (!member.ok()) return done(member.status());
  if (member->worker)
    if (auto allowed = check_worker_host(snapshot, *member, hello.address); !allowed.ok())
      return done(allowed);
  if (stands(snapshot, *member)) return done(answer_of(*cluster, *member));
  const bool is_new = !snapshot.get(member_key(member->name));
  if (member->worker && !is_new && tries_left == claim_tries_max)
    if (auto turn = cluster->records.take_turn(member->name, cluster->setup.clock->mono());
        !turn.ok())
      return done(turn);
  auto transaction = registration(snapshot, *member);
  if (!transaction.ok()) return done(transaction.status());
  if (is_new) serialize_admission(*transaction, snapshot);
  if (!request.token_id.empty()) require_token(*transaction, snapshot, request.token_id);
  auto then = [cluster, request = std::move(request), hello, hash = std::move(hash), tries_left,
               member = *member, done = std::move(done)](Result<store::Outcome> outcome) {
    if (!outcome.ok())
      return done(Status(Code::unavailable, "no leader confirms the join; try again"));
    if (outcome->committed()) return done(answer_of(*cluster, member));
    // Another node has joined, or the token has ended in the meantime.
    if (tries_left == 0)
      return done(Status(Code::unavailable, "many nodes are joining at once; try again"));
    write_record(cluster, request, hello, hash, tries_left - 1, done);
  };
  cluster->propose(std::move(*transaction), write_timeout, std::move(then));
}

// A restored node may start under another name. Deleting its old record lets it register like the
// first node of a cluster.
void drop_former_name(const ClusterContextPtr& cluster, const store::Snapshot& snapshot,
                      const Member& former) {
  const auto object = snapshot.get(member_key(former.name));
  log::Transaction transaction;
  transaction.preconditions.push_back(log::precondition::AtRevision{object->key, object->revision});
  transaction.writes.push_back({.key = object->key, .uid = object->uid});
  if (!former.pod_cidr.empty())
    transaction.records.push_back(
        log::record::Release{std::string(pod_cidr_pool), former.pod_cidr, former.name});
  cluster->propose(std::move(transaction), write_timeout, [](auto) {});
}

Result<Introduction> introduce_self(const ClusterContext& cluster) {
  SHOAL_ASSIGN(const auto key, join_key_of(cluster));
  const Identity& identity = cluster.setup.identity;
  return key.introduce(identity.secrets.cluster, identity.key.pin);
}

// Checks the token first, so that the new node learns why an old one does not work.
Result<Bytes> introduce_to_new_node(const ClusterContext& cluster, const JoinRequest& request) {
  const auto snapshot = cluster.snapshot();
  SHOAL_ASSIGN(const auto validity, token_validity(cluster));
  SHOAL_ASSIGN(const auto token, valid_token(snapshot, request.token_id, validity));
  SHOAL_ASSIGN(auto introduction, introduce_self(cluster));
  if (!token.endorsement.key.empty()) introduction.cluster = cluster.setup.identity.secrets.cluster;
  introduction.endorsement = token.endorsement;
  if (request.secret.empty()) return encode(introduction);
  if (sha256_hex(request.secret) != token.hash) return token_refused();
  introduction.tells_settings = true;
  for (const auto& [name, value] : cluster.setup.flags)
    if (is_shared_setting(name)) introduction.settings.push_back(name + "=" + value);
  return encode(introduction);
}

void answer_membership(const ClusterContextPtr& cluster, const JoinRequest& request,
                       JoinDone done) {
  if (request.wants_introduction) {
    const auto introduction = introduce_self(*cluster);
    return done(introduction.ok() ? Result<Bytes>(encode(*introduction)) : introduction.status());
  }
  const auto snapshot = cluster->snapshot();
  if (auto ended = judge_cluster_epoch(snapshot, request); !ended.ok()) return done(ended);
  if (judge_removal(snapshot, request).ok()) return done(Bytes());
  // The node may just have joined through another member.
  cluster->setup.catch_up(Reply<Done>([cluster, request, done](const Result<Done>& current) {
    if (!current.ok()) return done(Status(Code::unavailable, "no leader confirms the members"));
    const Status removed = judge_removal(cluster->snapshot(), request);
    done(removed.ok() ? Result<Bytes>(Bytes()) : removed);
  }));
}

Result<Bytes> point_to_replicas(const ClusterContext& cluster, const JoinRequest& request) {
  Introduction introduction;
  const auto members = cluster.directory.group();
  for (const auto& [name, member] : *members)
    if (member.has_replica() && cluster.is_up(name) &&
        introduction.others.size() < introduced_others_max)
      introduction.others.push_back(member.address());
  if (request.wants_introduction && !introduction.others.empty()) return encode(introduction);
  return cluster.worker()
             ? no_replica_here()
             : Status(Code::unavailable, "this is a witness; ask a node with a replica");
}

}  // namespace

void serve_join(const ClusterContextPtr& cluster, const JoinHello& hello, JoinDone done) {
  auto request = decode_join_request(hello.token);
  if (!request.ok()) return done(request.status());
  if (!cluster->setup.self.has_replica()) return done(point_to_replicas(*cluster, *request));
  if (request->asks_membership) return answer_membership(cluster, *request, std::move(done));
  // The token may just have been created or revoked through another node.
  cluster->setup.catch_up(Reply<Done>([cluster, request = std::move(*request), hello,
                                       done = std::move(done)](const Result<Done>& current) {
    if (!current.ok())
      return done(Status(Code::unavailable, "no leader confirms the join; try again"));
    if (request.wants_introduction) return done(introduce_to_new_node(*cluster, request));
    write_record(cluster, request, hello, sha256_hex(request.secret), claim_tries_max, done);
  }));
}

bool register_self(const ClusterContextPtr& cluster) {
  const auto snapshot = cluster->snapshot();
  const auto stored = cluster->records.of(snapshot);
  const Members& known = stored->all;
  Member self = with_known_role(cluster->setup.self, known);
  if (self.worker) return true;  // this state is older than the node's promotion
  self.pin = cluster->setup.identity.key.pin;
  auto mine = known.find(self.name);
  if (mine == known.end() && snapshot.get(member_key(self.name))) {
    // The record cannot be decoded, and this node knows what it should contain.
    if (const auto last = cluster->directory.find(self.name)) self.pod_cidr = last->pod_cidr;
  } else if (mine == known.end()) {
    if (const auto* former = find_member(known, self.id); former && known.size() == 1) {
      drop_former_name(cluster, snapshot, *former);
      return false;
    }
    // Only the first member of a cluster adds itself. A member that was removed must not return
    // this way.
    if (!known.empty() || !cluster->founder()) return !known.empty();
    if (!cluster->leads()) return false;
  } else {
    if (mine->second.id != self.id || mine->second.pin != self.pin) return true;
    self.pod_cidr = mine->second.pod_cidr;
    self.generation = mine->second.generation;
    self.dead = mine->second.dead;  // changed only by the leader
    self.stalled = mine->second.stalled;
    self.clock = mine->second.clock;
    self.encrypts = self.encrypts || is_encrypted(known);
    if (mine->second == self) return true;
  }
  auto transaction =
      registration(snapshot, self, known.empty() ? cluster->setup.cluster_cidr : std::nullopt);
  if (transaction.ok())
    cluster->propose(std::move(*transaction), write_timeout, [](auto) {});
  else
    log_error("node_not_registered", {{"reason", transaction.status().message()}});
  return false;
}

void note_program(const ClusterContextPtr& cluster, const NodeName& from, const Member& reported) {
  const auto object = cluster->snapshot().get(member_key(from));
  auto stored =
      object ? decode_member(store::body_of(*object)) : Result<Member>(Code::not_found, "");
  if (!stored.ok() || reported.id != stored->id) return;
  if (reported.levels() == stored->levels()) return;
  stored->set_levels(reported.levels());
  log::Transaction transaction;
  put_member(transaction, *stored, object);
  cluster->propose(std::move(transaction), write_timeout, [](auto) {});
}

}  // namespace shoal::cluster
