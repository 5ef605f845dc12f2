#include "actors/cluster/rules/worker_answers.hpp"

#include <algorithm>

#include "schema/base/actor_path.hpp"

namespace shoal::cluster {
namespace {

constexpr size_t answer_bytes_per_node = 4u << 20;
constexpr size_t answer_nodes_max = 16;
constexpr size_t stopping_user_bytes_max = 256;

}  // namespace

size_t answer_bytes_max(const Member& worker) {
  return answer_bytes_per_node * std::min<size_t>(1 + worker.simulated_nodes, answer_nodes_max);
}

void confine(NodeStatus& answer, const Member& worker, const store::Snapshot&) {
  answer.member = worker.id;
  answer.role = "Worker";
  answer.held_at = {};
  answer.unheard.clear();
  if (answer.faults_stopped_by.size() > stopping_user_bytes_max) answer.faults_stopped_by.clear();
}

// Commands take the leader and the voters from the report with the highest term.
void confine(RaftReport& answer, const Member& worker, const store::Snapshot&) {
  RaftReport own;
  own.node = worker.name;
  own.id = worker.id;
  own.applied = own.log_last = answer.applied;
  own.log_first = own.applied.next();
  own.members = {{worker.name, worker.id, worker.zone, worker.levels().lowest,
                  worker.levels().highest, worker.dead, true}};
  answer = std::move(own);
}

void confine(std::vector<ActorRow>& answer, const Member& worker, const store::Snapshot&) {
  std::erase_if(answer,
                [&](const ActorRow& row) { return !is_at_or_below(row.path, worker.name); });
}

void confine(usage::Samples& answer, const Member& worker, const store::Snapshot& state) {
  usage::Samples own;
  for (const NodeName& node : represented_nodes(worker))
    state.by_index("node", node, [&](const store::ObjectPtr& pod) {
      if (auto sample = answer.extract(pod->uid)) own.insert(std::move(sample));
      return true;
    });
  answer = std::move(own);
}

void confine(tap::Page& answer, const Member& worker, const store::Snapshot&) {
  std::erase_if(answer.messages,
                [&](const tap::Message& each) { return !is_at_or_below(each.actor, worker.name); });
}

// Replicas record the writes that they make for a worker.
void confine(journal::Page& answer, const Member&, const store::Snapshot&) {
  answer = {};
}

}  // namespace shoal::cluster
