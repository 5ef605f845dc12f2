#include "tools/operations/advice/rebalance.hpp"

#include <deque>

#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/apps/apps.hpp"
#include "storage/objects/pod_move.hpp"
#include "tools/operations/advice/scheduler_dry_run.hpp"

namespace shoal::advice {
namespace {

bool allows_moves(const apps::Deployment& deployment) {
  const auto& spec = deployment.spec;
  const auto& status = deployment.status;
  const int32_t wanted = spec.replicas.value_or(1);
  const auto& rolling = spec.strategy.rollingUpdate;
  const bool surges =
      rolling && rolling->maxSurge && rolling->maxSurge->scaled(wanted, api::Rounding::up) > 0;
  return surges && !spec.paused && spec.template_.spec.nodeName.empty() &&
         !controllers::is_terminating(deployment.metadata) && status.replicas == wanted &&
         status.updatedReplicas == wanted && status.availableReplicas == wanted;
}

bool is_movable(const core::Pod& pod) {
  const auto keeps_data = [](const core::Volume& volume) {
    return volume.persistentVolumeClaim || volume.ephemeral || volume.hostPath || volume.emptyDir;
  };
  return controllers::is_ready(pod) && objects::move_of(pod) == objects::Move::none &&
         pod.spec.resourceClaims.empty() && std::ranges::none_of(pod.spec.volumes, keeps_data);
}

struct ReplicaSetPods {
  std::map<NodeName, int> on_node;
  std::vector<objects::Typed<core::Pod>> movable;
};

std::deque<ReplicaSetPods> movable_sets(const objects::View& view, const std::string& namespace_) {
  std::deque<ReplicaSetPods> sets;
  for (const auto& deployment : view.list<apps::Deployment>(namespace_)) {
    if (!allows_moves(*deployment)) continue;
    for (const auto& set : view.owned_by<apps::ReplicaSet>(deployment->metadata)) {
      auto& replicas = sets.emplace_back();
      for (auto& pod : view.owned_by<core::Pod>(set->metadata)) {
        if (!controllers::is_active(*pod)) continue;
        ++replicas.on_node[pod->spec.nodeName];
        if (is_movable(*pod)) replicas.movable.push_back(std::move(pod));
      }
    }
  }
  return sets;
}

// Moves one pod in the model, from the node with the most replicas, if that improves the balance.
std::optional<PodMove> next_move(ReplicaSetPods& replicas, std::map<NodeName, int>& totals,
                                 SchedulerDryRun& dry_run) {
  const auto chosen = std::ranges::max_element(replicas.movable, {}, [&](const auto& pod) {
    return std::pair(replicas.on_node[pod->spec.nodeName], totals[pod->spec.nodeName]);
  });
  if (chosen == replicas.movable.end()) return std::nullopt;
  core::Pod pod = **chosen, replacement = pod;
  replacement.metadata.name += "+";  // no real pod has this name
  replacement.spec.nodeName.clear();
  replacement.spec.preemptionPolicy = "Never";
  replacement.status = {};
  const NodeName from = pod.spec.nodeName, to = dry_run.decide(replacement).node;
  if (to.empty()) return std::nullopt;
  const int surplus = replicas.on_node[from] - replicas.on_node[to];
  if (surplus < 1 || (surplus == 1 && totals[from] - totals[to] < 2)) return std::nullopt;
  for (auto* counts : {&replicas.on_node, &totals}) {
    --(*counts)[from];
    ++(*counts)[to];
  }
  replicas.movable.erase(chosen);
  pod.spec.nodeName = to;
  dry_run.put(pod);
  return PodMove{pod.metadata.namespace_, pod.metadata.name, pod.metadata.uid, from, to};
}

}  // namespace

std::vector<const schema::Kind*> rebalancing_kinds() {
  auto kinds = scheduling_kinds();
  kinds.push_back(&objects::View::kind_of<apps::Deployment>());
  kinds.push_back(&objects::View::kind_of<apps::ReplicaSet>());
  return kinds;
}

std::vector<PodMove> plan_rebalance(const objects::View& view, const std::string& namespace_,
                                    size_t moves_max) {
  std::map<NodeName, int> totals;
  for (const auto& pod : view.list<core::Pod>(""))
    totals[pod->spec.nodeName] += controllers::is_active(*pod);
  SchedulerDryRun dry_run(view);
  std::vector<PodMove> moves;
  // The ReplicaSets take turns, so that a large one does not use all the room.
  for (auto sets = movable_sets(view, namespace_); !sets.empty() && moves.size() < moves_max;
       sets.pop_front()) {
    auto move = next_move(sets.front(), totals, dry_run);
    if (!move) continue;
    moves.push_back(std::move(*move));
    sets.push_back(std::move(sets.front()));
  }
  return moves;
}

std::string to_text(const std::vector<PodMove>& moves) {
  if (moves.empty()) return "No move would improve the balance.\n";
  std::vector<TableRow> rows = {{"POD", "FROM", "TO"}};
  for (const auto& move : moves)
    rows.push_back({move.namespace_ + "/" + move.name, move.from, move.to});
  return format_table(rows);
}

std::string to_json(const std::vector<PodMove>& moves) {
  json::Array all;
  for (const auto& move : moves)
    all.push_back(json::Members{
        {"namespace", move.namespace_}, {"pod", move.name}, {"from", move.from}, {"to", move.to}});
  return json::print(all) + "\n";
}

}  // namespace shoal::advice
