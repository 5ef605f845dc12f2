// Replaces pods of older templates on a few nodes at a time.

#include <algorithm>

#include "actors/cluster/rules/node_liveness.hpp"
#include "actors/controllers/daemonset/daemon_round.hpp"
#include "actors/controllers/framework/node_health_summary.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/controllers/framework/stable_pods.hpp"

namespace shoal::controllers {
namespace {

struct Limits {
  int64_t surge = 0, unavailable = 0;
};

Limits limits_of(const apps::DaemonSet& set, int64_t nodes) {
  const auto& strategy = set.spec.updateStrategy;
  if (strategy.type != "RollingUpdate" || !strategy.rollingUpdate) return {};
  const auto scaled = [&](const std::optional<api::IntOrString>& amount) {
    return amount ? amount->scaled(nodes, api::Rounding::up).value_or(0) : 0;
  };
  Limits limits{scaled(strategy.rollingUpdate->maxSurge),
                scaled(strategy.rollingUpdate->maxUnavailable)};
  // Otherwise the update could not make progress.
  if (limits.surge == 0 && limits.unavailable == 0) limits.unavailable = 1;
  return limits;
}

// The pods of a node that are not being deleted.
struct Versions {
  const core::Pod* updated = nullptr;
  const core::Pod* old = nullptr;
  bool too_many = false;  // correct_nodes() will remove some
};

Versions versions_on(const DaemonRound& round, const NodePods& at) {
  Versions found;
  for (const auto* pod : at.pods) {
    if (is_terminating(pod->metadata)) continue;
    auto& slot = round.is_updated(*pod) ? found.updated : found.old;
    found.too_many |= slot != nullptr;
    slot = pod;
  }
  return found;
}

bool takes_part(const NodePods& at) {
  return at.eligible.should_run || !at.pods.empty();
}

// Whether the node takes no new pods because of a problem that may end at any moment.
bool is_away(const NodePods& at) {
  return at.node && !at.eligible.should_run &&
         std::ranges::any_of(at.node->spec.taints, [](const core::Taint& taint) {
           return taint.key == unreachable_taint || taint.key == not_ready_taint ||
                  taint.key == cluster::stalled_taint || taint.key == cluster::wrong_clock_taint;
         });
}

// The old pod stops first. Pods that are unavailable anyway do not count against the limit.
void replace(DaemonRound& round, int64_t unavailable_max) {
  int64_t unavailable = 0;
  std::vector<const core::Pod*> available;
  for (const auto& at : round.nodes) {
    if (!takes_part(at)) continue;
    const Versions pods = versions_on(round, at);
    const auto* only = pods.updated ? pods.updated : pods.old;
    if (pods.too_many || !only || (pods.updated && pods.old) || !round.is_available(*only)) {
      ++unavailable;
      if (!pods.too_many && only == pods.old && only && !awaits_its_node(*only))
        round.remove.push_back({only, {}});
    } else if (!round.is_proven(*only)) {
      ++unavailable;
      if (only == pods.old && restarts_of(*only) > 0) round.remove.push_back({only, {}});
    } else if (only == pods.old) {
      available.push_back(only);
    }
  }
  for (const auto* pod : available)
    if (unavailable++ < unavailable_max) round.remove.push_back({pod, {}});
}

// The new pod starts first.
void surge(DaemonRound& round, int64_t surge_max) {
  int64_t surging = 0, available = 0, wanted = 0;
  std::vector<std::string> next;
  std::vector<const core::Pod*> misplaced;
  for (const auto& at : round.nodes) {
    wanted += at.eligible.should_run;
    const Versions pods = versions_on(round, at);
    if (pods.too_many) {
      ++surging;
      continue;
    }
    const auto* serving = pods.old ? pods.old : pods.updated;
    const bool serves = serving && round.is_available(*serving);
    // The old pod may still work, and gets its turn when its node is back.
    if (pods.old && (is_away(at) || awaits_its_node(*pods.old))) continue;
    available += serves && (pods.old || round.is_proven(*serving));
    if (!pods.old) continue;
    if (pods.updated) {
      if (round.is_proven(*pods.updated))
        round.remove.push_back({pods.old, {}});
      else
        ++surging;
    } else if (!at.eligible.should_run) {
      if (serves)
        misplaced.push_back(pods.old);
      else
        round.remove.push_back({pods.old, {}});
    } else if (serves) {
      next.push_back(at.name);
    } else {
      round.create_on.push_back(at.name);
    }
  }
  for (auto& node : next)
    if (surging++ < surge_max) round.create_on.push_back(std::move(node));
  // A pod on a node that should not have one stays until enough others are available.
  for (const auto* pod : misplaced)
    if (available-- > wanted) round.remove.push_back({pod, {}});
}

}  // namespace

bool allows_surge(const apps::DaemonSet& set) {
  return limits_of(set, 1).surge > 0;
}

void roll_nodes(DaemonRound& round) {
  if (round.set.spec.updateStrategy.type != "RollingUpdate") return;
  const auto wanted =
      std::ranges::count_if(round.nodes, [](const NodePods& at) { return at.eligible.should_run; });
  const Limits limits = limits_of(round.set, wanted);
  if (limits.surge > 0)
    surge(round, limits.surge);
  else
    replace(round, limits.unavailable);
}

}  // namespace shoal::controllers
