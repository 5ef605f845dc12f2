#include "cluster-tests/sim/harness/administrator.hpp"

#include <algorithm>

#include "actors/cluster/identity/join_key.hpp"
#include "actors/net/tls/token.hpp"
#include "cluster-tests/sim/harness/api_wire.hpp"
#include "cluster-tests/sim/harness/sim_exchange.hpp"
#include "schema/base/sha256.hpp"

namespace shoal::sim {
namespace {

constexpr Duration again_after = 20ms;
constexpr Duration retry_pause = 200ms;
constexpr int task_tries_max = 40;
constexpr Duration timeout = 3s;
constexpr Duration farewell = 1500ms;  // a member that has left runs this much longer
constexpr Duration disk_replaced = 150ms;
constexpr Duration token_life = 10'000h;

log::Write write_of(std::string key, std::string uid, Bytes body) {
  log::Write write;
  write.key = std::move(key);
  write.uid = std::move(uid);
  write.body = std::move(body);
  return write;
}

log::Transaction first_records(SimCluster& cluster, size_t founders) {
  log::Transaction transaction;
  for (size_t i = 0; i < founders; ++i) {
    const auto& member = cluster.node(i).self();
    auto key = cluster::member_key(member.name);
    transaction.preconditions.push_back(log::precondition::Absent{key});
    transaction.preconditions.push_back(log::precondition::Claim{
        std::string(cluster::pod_cidr_pool), member.pod_cidr, member.name});
    transaction.writes.push_back(write_of(key, "m-" + member.name, cluster::encode(member)));
  }
  cluster::StoredToken token{sha256_hex(join_token_secret),
                             cluster.node(0).clock().wall() + token_life,
                             cluster::JoinKey::of(cluster_data_key)->issuer()};
  transaction.writes.push_back(
      write_of(cluster::token_key(join_token_id), "token", cluster::encode(token)));
  return transaction;
}

}  // namespace

void Administrator::register_members() {
  commit_first(first_records(cluster_, cluster_.founders()));
}

void Administrator::register_token() {
  commit_first(first_records(cluster_, 0));
}

void Administrator::commit_first(const log::Transaction& transaction) {
  if (registered_) return;
  auto again = [this, transaction](Duration after) {
    cluster_.loop().after(after, [this, transaction] { commit_first(transaction); });
  };
  SimNode* leads = cluster_.leader();
  if (!leads) return again(again_after);
  replica::Propose propose{transaction, timeout, {}};
  propose.reply = Reply<store::Outcome>([this, again](Result<store::Outcome> outcome) {
    using store::Refusal;
    if (outcome.ok() && (outcome->committed() || outcome->refusal == Refusal::absent))
      registered_ = true;
    else
      again(again_after);
  });
  (void)leads->proposer().send(std::move(propose));
  again(timeout + timeout);  // its process may have ended without an answer
}

void Administrator::soon(std::function<bool()> attempt, int tries_left) {
  if (!running_ || tries_left == 0 || attempt()) return;
  cluster_.loop().after(retry_pause, [this, attempt = std::move(attempt), tries_left] {
    soon(attempt, tries_left - 1);
  });
}

size_t Administrator::members() const {
  size_t count = 0;
  for (size_t i = 0; i < cluster_.size(); ++i)
    count += cluster_.node(i).wanted() && !cluster_.node(i).worker();
  return count;
}

// A machine is used again only after Raft has removed its old member.
void Administrator::join(const Done& done) {
  auto attempt = [this, done] {
    for (size_t i = 0; i < cluster_.size(); ++i) {
      auto& node = cluster_.node(i);
      if (node.wanted()) continue;
      if (!registered_ || busy() || !cluster_.can_lose_a_disk()) return false;
      node.lose_disks();
      node.want(true);
      node.start();
      done();
      return true;
    }
    return false;
  };
  soon(attempt, task_tries_max);
}

void Administrator::leave(uint64_t random_bits, const Done& done) {
  auto attempt = [this, random_bits, done] {
    if (busy() || members() <= cluster_.founders() || !cluster_.can_lose_a_disk()) return false;
    auto* node = &cluster_.node(random_bits % cluster_.size());
    for (size_t i = 0; !node->wanted(); ++i) node = &cluster_.node(i);
    ++busy_;
    ask_to_leave(*node, done);
    return true;
  };
  soon(attempt, task_tries_max);
}

// Asks running nodes until one confirms that the member has left.
void Administrator::ask_to_leave(SimNode& node, const Done& done) {
  auto finished = std::make_shared<bool>(false);
  auto again = [this, &node, done, finished] {
    if (!*finished) {
      *finished = true;
      ask_to_leave(node, done);
    }
  };
  cluster_.loop().after(timeout, again);
  auto& at = cluster_.node(cluster_.random().below(cluster_.size()));
  if (!at.serves() || &at == &node) return;
  at.cluster().leave(node.name(), Reply<shoal::Done>([=, this, &node](Result<shoal::Done> left) {
                       if (!left.ok() && left.status().code() != Code::not_found) return;
                       if (!*finished) {
                         *finished = true;
                         gone(node, done);
                       }
                     }));
}

void Administrator::gone(SimNode& node, const Done& done) {
  cluster_.loop().after(farewell, [this, &node, done] {
    node.want(false);
    node.end();
    --busy_;
    done();
    delete_node(node.name());
  });
}

// An operator does this when a machine is gone for good. Its pods are then garbage.
void Administrator::delete_node(const NodeName& name) {
  auto again = [this, name](const http::Response& response) {
    if (response.status == 200 || response.status == 404) return;
    cluster_.loop().after(retry_pause, [this, name] { delete_node(name); });
  };
  SimNode* at = any_node(cluster_, cluster_.random());
  if (!at) return again({no_answer, {}, {}});
  send_request(cluster_, *at, plain_request("DELETE", "/api/v1/nodes/" + name), again);
}

bool Administrator::all_up(const std::vector<MemberId>& members) const {
  return std::all_of(members.begin(), members.end(), [this](MemberId id) {
    for (size_t i = 0; i < cluster_.size(); ++i)
      if (cluster_.node(i).id() == id) return cluster_.node(i).up();
    return false;
  });
}

// Waits while the disk of a voter is replaced, because the group could not lose another voter.
void Administrator::swap_voters(uint64_t random_bits, const Done& done) {
  SimNode* leads = cluster_.leader();
  if (!leads) return;
  const auto membership = leads->status().membership;
  if (membership.joint() || membership.voters.size() < 3 || !all_up(membership.voters)) return;
  raft::ConfChange change;
  change.transition = raft::Transition::joint_implicit;
  auto out = membership.voters[random_bits % membership.voters.size()];
  if (!membership.learners.empty())
    change.changes.push_back({raft::ChangeKind::add_voter, membership.learners.front()});
  change.changes.push_back({raft::ChangeKind::add_learner, out});
  (void)leads->raft().send(replica::ChangeMembers{change, {}});
  done();
}

bool Administrator::take_disks(uint64_t random_bits, Loss loss) {
  auto& node = cluster_.node(random_bits % cluster_.size());
  if (!registered_ || busy() || !node.up() || !cluster_.can_lose_a_disk()) return false;
  node.end();
  if (loss != Loss::state) cluster_.note_lost_disks(node);
  if (loss == Loss::disks)
    node.lose_disks();
  else if (loss == Loss::state)
    node.lose_state();
  else if (random_bits / 8 % 2)
    node.log_disk().flip_bit(engine::Family::entries, random_bits / 16);
  else
    node.state_disk().flip_bit(engine::Family::objects, random_bits / 16);
  cluster_.loop().after(disk_replaced, [&node] { node.start(); });
  return true;
}

void Administrator::take_disks_when_safe(uint64_t random_bits, Loss loss, const Done& done) {
  auto attempt = [this, random_bits, loss, done] {
    if (!take_disks(random_bits, loss)) return false;
    done();
    return true;
  };
  soon(attempt, task_tries_max);
}

void Administrator::lose_disks(uint64_t random_bits, const Done& done) {
  take_disks_when_safe(random_bits, Loss::disks, done);
}

void Administrator::lose_state(uint64_t random_bits, const Done& done) {
  take_disks_when_safe(random_bits, Loss::state, done);
}

void Administrator::flip_bit(uint64_t random_bits, const Done& done) {
  take_disks_when_safe(random_bits, Loss::bit, done);
}

}  // namespace shoal::sim
