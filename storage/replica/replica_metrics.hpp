#pragma once
// Metrics of the log and the proposer, with etcd's names where etcd has the same metric. Each
// actor creates its struct once and needs no further lookups. Thread safe.

#include "schema/base/metrics/metrics.hpp"
#include "schema/base/time.hpp"

namespace shoal::replica {

// If applying a batch of entries takes longer, it is counted as slow, as in etcd.
inline constexpr Duration slow_apply = std::chrono::milliseconds(100);

struct RaftMetrics {
  explicit RaftMetrics(metrics::Registry& registry);
  metrics::Counter& leader_changes;
  metrics::Gauge& committed;
  metrics::Counter& reads_failed;
  metrics::Gauge& reads_waiting;
  metrics::Gauge& submits_waiting;
  metrics::Gauge& submit_bytes_waiting;
  metrics::Counter& submits_dropped;
  metrics::Histogram& entry_transactions;
  metrics::Gauge& saves_under_way;
  metrics::Histogram& save_seconds;
  metrics::Histogram& apply_seconds;
  metrics::Counter& slow_applies;
  void applied(Duration took);
};

struct ProposerMetrics {
  explicit ProposerMetrics(metrics::Registry& registry);
  metrics::Gauge& pending;
  metrics::Counter& failed;
  metrics::Counter& repeated;
  metrics::Histogram& seconds;
};

}  // namespace shoal::replica
