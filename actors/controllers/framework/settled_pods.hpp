#pragma once
// SettledPods remembers which pods of one workload are settled: earlier reconciles have found that
// they need no action (they are *in order*), and they have not changed since. A controller counts
// these pods without decoding them. A revision identifies one version of one pod, so the list needs
// only 16 bytes for each pod, and can be kept while the workload is idle. Pure; not thread safe.

#include <vector>

#include "actors/controllers/framework/stable_pods.hpp"
#include "schema/model/walk/select.hpp"

namespace shoal::controllers {

// The extra second makes a settled pod stable even by timestamps, which are rounded to seconds.
inline constexpr Duration settled_after = stable_after + std::chrono::seconds(1);

class SettledPods {
 public:
  // Everything besides the pod that decides whether it is in order.
  struct Terms {
    uint64_t cluster_epoch = 0;  // revisions may repeat after a restore
    Uid owner;
    schema::Boxed<meta::LabelSelector> selector;
    schema::Labels labels;
    bool operator==(const Terms&) const = default;
  };

  void begin_reconcile(MonoTime now) { now_ = now; }
  // Forgets all pods if the terms have changed.
  void set_terms(Terms terms);
  // Whether this version of a pod has been in order for at least settled_after.
  bool contain(Revision pod) const;
  // Sets the pods that are in order, including the settled ones. Forgets all others.
  void set_in_order(std::vector<Revision> pods);
  bool empty() const { return pods_.empty(); }

 private:
  struct Entry {
    Revision revision;
    MonoTime since;
  };
  const Entry* find(Revision pod) const;

  Terms terms_;
  std::vector<Entry> pods_;  // by revision
  MonoTime now_{};
};

}  // namespace shoal::controllers
