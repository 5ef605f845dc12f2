#pragma once
// The work queue metrics of one shard of a controller. Names and meaning are those of Kubernetes;
// the label `name` is the controller. The values of its shards are summed. Thread safe.

#include <string_view>

#include "schema/base/metrics/metrics.hpp"
#include "schema/base/time.hpp"

namespace shoal::controllers {

class QueueMetrics {
 public:
  QueueMetrics(metrics::Registry& registry, std::string_view controller);
  ~QueueMetrics();  // subtracts this shard's values from the gauges
  // Publishes the current values: the number of waiting objects that are not in progress, the
  // number of objects ever added, and the number of proposed units without an outcome.
  void show(size_t waiting, uint64_t added, size_t units);
  void took(Duration waited) { waited_.observe(waited); }
  void worked(Duration worked, bool failed);

 private:
  metrics::Counter& adds_;
  metrics::Gauge& depth_;
  metrics::Histogram& waited_;
  metrics::Histogram& worked_;
  metrics::Counter& retries_;
  metrics::Gauge& units_;
  int64_t shown_depth_ = 0, shown_units_ = 0;
  uint64_t shown_adds_ = 0;
};

}  // namespace shoal::controllers
