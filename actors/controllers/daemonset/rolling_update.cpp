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

// What an update with maxSurge finds on all nodes.
struct SurgeCensus {
  int64_t surging = 0;                      // nodes that have an additional pod
  int64_t available = 0;                    // nodes whose pod serves
  std::vector<std::string> next;            // nodes whose old pod serves, and has no successor yet
  std::vector<const core::Pod*> misplaced;  // old pods that serve on a node that should have none
};

// Adds a node to the census, and takes the steps on it that no limit applies to.
void surge_on(DaemonRound& round, const NodePods& at, SurgeCensus& census) {
  const Versions pods = versions_on(round, at);
  if (pods.too_many) {
    ++census.surging;
    return;
  }
  if (!pods.old) {
    census.available += pods.updated && round.is_proven(*pods.updated);
    return;
  }

  const bool serves = round.is_available(*pods.old);
  // The old pod may still work, and gets its turn when its node is back.
  if (is_away(at) || awaits_its_node(*pods.old)) return;

  census.available += serves;
  if (pods.updated) {
    if (round.is_proven(*pods.updated))
      round.remove.push_back({pods.old, {}});
    else
      ++census.surging;
  } else if (!at.eligible.should_run) {
    if (serves)
      census.misplaced.push_back(pods.old);
    else
      round.remove.push_back({pods.old, {}});
  } else if (serves) {
    census.next.push_back(at.name);
  } else {
    round.create_on.push_back(at.name);
  }
}

// The new pod starts first.
void surge(DaemonRound& round, int64_t surge_max) {
  SurgeCensus census;
  int64_t wanted = 0;
  for (const auto& at : round.nodes) {
    wanted += at.eligible.should_run;
    surge_on(round, at, census);
  }

  for (auto& node : census.next) {
    if (census.surging >= surge_max) break;
    ++census.surging;
    round.create_on.push_back(std::move(node));
  }
  // A pod on a node that should not have one stays until enough others are available.
  for (const auto* pod : census.misplaced) {
    if (census.available <= wanted) break;
    --census.available;
    round.remove.push_back({pod, {}});
  }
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
