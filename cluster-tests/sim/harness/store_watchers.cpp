#include "cluster-tests/sim/harness/store_watchers.hpp"

#include <algorithm>

namespace shoal::sim {
namespace {

constexpr Duration reconcile_max = 120ms;

// The watchers rarely fall behind a compaction. This client returns with a compacted revision, and
// must get either an error or all events since then.
void resume_late(const store::WatchWindow& window, SimCluster& cluster) {
  if (window.horizon().value == 0) return;
  WatchGuarantees late("late watch", "");
  late.listed({window.horizon().value / 2});
  if (const auto changes = window.changes_since(late.position(), "", 1); changes.ok())
    late.saw(*changes, cluster.replicas(), cluster.violations());
}

}  // namespace

StoreWatchers::StoreWatchers(SimCluster& cluster, size_t roaming) : cluster_(cluster) {
  for (size_t i = 0; i < cluster.size() + roaming; ++i) {
    bool roams = i >= cluster.size();
    std::string prefix = roams ? "/sim/ns" + std::to_string(i % 3) + "/" : "";
    std::string name = (roams ? "roaming watch " : "watch at n") + std::to_string(i + 1);
    watchers_.push_back(
        std::make_unique<Watcher>(Watcher{WatchGuarantees(name, prefix), prefix, i % cluster.size(),
                                          roams, Random(cluster.random().next())}));
  }
}

void StoreWatchers::start() {
  for (auto& watcher : watchers_) later(*watcher);
}

void StoreWatchers::later(Watcher& watcher) {
  Duration wait(static_cast<int64_t>(watcher.random.below(reconcile_max.count()) + 1));
  cluster_.loop().after(wait, [this, &watcher] {
    reconcile(watcher);
    later(watcher);
  });
}

void StoreWatchers::reconcile(Watcher& watcher) {
  if (watcher.roams && (!cluster_.node(watcher.node).serves() || watcher.random.below(20) == 0))
    watcher.node = watcher.random.below(cluster_.size());
  auto& node = cluster_.node(watcher.node);
  if (!node.serves()) return;
  const auto& window = node.store().window();
  if (watcher.roams) resume_late(window, cluster_);
  auto& guarantees = watcher.guarantees;
  auto changes =
      window.changes_since(guarantees.position(), watcher.prefix, 1 + watcher.random.below(64));
  if (changes.ok()) return guarantees.saw(*changes, cluster_.replicas(), cluster_.violations());
  guarantees.expired(cluster_.replicas(), cluster_.violations());
  // The history was compacted, so the client lists. It must not use a replica that is behind its
  // position.
  auto revision = node.store().snapshot().revision();
  if (revision >= guarantees.position()) guarantees.listed(revision);
}

bool StoreWatchers::caught_up() const {
  return std::all_of(watchers_.begin(), watchers_.end(), [&](const auto& watcher) {
    const auto& node = cluster_.node(watcher->node);
    const bool waits = !node.wanted() || node.worker();  // for a node without a replica
    return waits || watcher->guarantees.position() >= cluster_.replicas().last();
  });
}

uint64_t StoreWatchers::events() const {
  uint64_t sum = 0;
  for (const auto& watcher : watchers_) sum += watcher->guarantees.events();
  return sum;
}

}  // namespace shoal::sim
