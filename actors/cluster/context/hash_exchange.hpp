#pragma once
// HashExchange exchanges hashes of the state with other members. If this replica's state is wrong,
// it requests a rebuild. Thread safe. For this folder only.

#include <atomic>

#include "actors/cluster/rules/peer_messages.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::cluster {

struct ClusterContext;

class HashExchange {
 public:
  explicit HashExchange(metrics::Registry* registry);  // may be null

  // Called after each applied entry, on the executor that applies entries.
  void applied(const ClusterContext& cluster, StateHash hash);
  void hear(const ClusterContext& cluster, MemberId from, const ReportedHashes& hashes);
  // Sends this replica's hashes to a node that has just connected and may have missed them.
  void send_own(const ClusterContext& cluster, const NodeName& to) const;

 private:
  void judge(const ClusterContext& cluster);
  void count(const std::deque<StateHash>& hashes, StateHash other);
  std::deque<StateHash> own(const ClusterContext& cluster) const;

  mutable Mutex mutex_;
  StateHashes reported_ GUARDED_BY(mutex_);
  LogIndex disputed_ GUARDED_BY(mutex_);  // newest entry for which a dispute was logged
  std::atomic<bool> wrong_{false};
  metrics::Counter* compared_ = nullptr;
  metrics::Counter* differing_ = nullptr;
};

}  // namespace shoal::cluster
