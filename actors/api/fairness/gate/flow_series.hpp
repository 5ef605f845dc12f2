#pragma once
// FlowSeries has the names and the metrics of one FlowSchema and its priority level, so that a
// request does not have to look them up. Thread safe. The registry must outlive it.

#include "actors/api/fairness/flow_rules.hpp"
#include "schema/base/metrics/metrics.hpp"

namespace shoal::fairness {

struct FlowSeries {
  FlowSeries(metrics::Registry& registry, const FlowRules::Schema& schema,
             const LevelLimits& level);

  const std::string schema, schema_uid, level, level_uid;
  metrics::Counter& dispatched;
  metrics::Family<metrics::Counter>& rejected;
  metrics::Gauge& in_queue;
  metrics::Gauge& executing;
  metrics::Gauge& seats;
  metrics::Family<metrics::Histogram>& waits;
  metrics::Histogram& waits_before_start;
  metrics::Histogram& executions;
};

}  // namespace shoal::fairness
