#pragma once
// Metrics about the links to one peer, with the names that etcd uses where possible. Their number
// is bounded, because all peers are members of the cluster. Thread safe.

#include <string>

#include "schema/base/link.hpp"
#include "schema/base/metrics/metrics.hpp"

namespace shoal::link {

struct PeerMetrics {
  PeerMetrics(metrics::Registry& registry, const NodeName& own, const NodeName& peer);
  // Registers the metrics without values, for a node without peers.
  static void declare(metrics::Registry& registry);
  metrics::Counter& sent_bytes;
  metrics::Counter& received_bytes;
  metrics::Counter& not_sent;
  metrics::Gauge& active;
  metrics::Counter& lost;
  metrics::Gauge& control_queue;
  metrics::Gauge& bulk_queue;
};

}  // namespace shoal::link
