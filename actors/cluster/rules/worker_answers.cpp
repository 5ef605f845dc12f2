#include "actors/cluster/rules/worker_answers.hpp"

#include <algorithm>

#include "schema/base/actor_path.hpp"

namespace shoal::cluster {
namespace {

constexpr size_t answer_bytes_per_node = 4u << 20;
constexpr size_t answer_nodes_max = 16;
constexpr size_t stopping_user_bytes_max = 256;
constexpr size_t crash_row_bytes_max = 512;
constexpr size_t check_part_bytes_max = 64;

// A witness has a log and a vote, but it never leads, and it belongs to a group only as a witness.
void confine_witness_report(RaftReport& answer, const Member& witness) {
  answer.node = witness.name;
  answer.id = witness.id;
  answer.level.reset();
  for (auto& member : answer.members)
    if (member.id == witness.id) member.worker = false;
  if (!answer.raft) return;
  raft::RaftStatus& status = *answer.raft;
  status.id = witness.id;
  status.role = raft::Role::follower;
  status.held_at = {};
  status.peers.clear();
  if (status.leader == witness.id) status.leader = {};
  if (status.membership.is_voter(witness.id) && !status.membership.is_witness(witness.id))
    status.membership.witnesses = {witness.id};
}

}  // namespace

size_t answer_bytes_max(const Member& worker) {
  return answer_bytes_per_node * std::min<size_t>(1 + worker.simulated_nodes, answer_nodes_max);
}

void confine(NodeStatus& answer, const Member& sender, const store::Snapshot&) {
  answer.member = sender.id;
  answer.role = sender.witness ? "Witness" : "Worker";
  answer.held_at = {};
  answer.port_tests.clear();
  if (!sender.witness) answer.unheard.clear();  // a witness helps to decide who is dead
  if (answer.faults_stopped_by.size() > stopping_user_bytes_max) answer.faults_stopped_by.clear();
  std::erase_if(answer.crashes, [](const CrashRow& crash) {
    return crash.name.size() + crash.reason.size() > crash_row_bytes_max;
  });
  // Only replicas serve the API address and the Ingress, and may name addresses for clients to try.
  std::erase_if(answer.checks, [](const Check& check) {
    return check.area == Area::address || check.area == Area::ingress || !check.endpoints.empty() ||
           check.part.size() > check_part_bytes_max ||
           check.message.size() > check_message_bytes_max;
  });
}

// Commands take the leader and the voters from the report with the highest term.
void confine(RaftReport& answer, const Member& sender, const store::Snapshot&) {
  if (sender.witness) return confine_witness_report(answer, sender);
  RaftReport own;
  own.node = sender.name;
  own.id = sender.id;
  own.applied = own.log_last = answer.applied;
  own.log_first = own.applied.next();
  own.members = {{sender.name, sender.id, sender.zone, sender.levels().lowest,
                  sender.levels().highest, sender.dead, true}};
  answer = std::move(own);
}

void confine(std::vector<ActorRow>& answer, const Member& sender, const store::Snapshot&) {
  std::erase_if(answer,
                [&](const ActorRow& row) { return !is_at_or_below(row.path, sender.name); });
}

void confine(usage::Samples& answer, const Member& sender, const store::Snapshot& state) {
  usage::Samples own;
  for (const NodeName& node : represented_nodes(sender))
    state.by_index("node", node, [&](const store::ObjectPtr& pod) {
      if (auto sample = answer.extract(pod->uid)) own.insert(std::move(sample));
      return true;
    });
  answer = std::move(own);
}

void confine(tap::Page& answer, const Member& sender, const store::Snapshot&) {
  std::erase_if(answer.messages,
                [&](const tap::Message& each) { return !is_at_or_below(each.actor, sender.name); });
}

// Replicas record the writes that they make for a worker.
void confine(journal::Page& answer, const Member&, const store::Snapshot&) {
  answer = {};
}

}  // namespace shoal::cluster
