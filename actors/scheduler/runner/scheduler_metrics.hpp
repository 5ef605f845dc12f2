#pragma once
// The scheduler's metrics, with the names that Kubernetes uses. The label `profile` is always
// default-scheduler. Thread safe.

#include "actors/scheduler/queue.hpp"
#include "schema/base/metrics/metrics.hpp"

namespace shoal::scheduler {

class SchedulerMetrics {
 public:
  explicit SchedulerMetrics(metrics::Registry& registry);
  // Sets the gauges to 0, because the pods now wait for another host's scheduler.
  ~SchedulerMetrics();
  void show(const Queue::Sizes& sizes);

  struct Attempts {
    metrics::Counter& count;
    metrics::Histogram& seconds;
    void add(Duration took) {
      count.add();
      seconds.observe(took);
    }
  };
  Attempts scheduled, unschedulable, error;
  metrics::Histogram& algorithm;   // duration of schedule() for all pods of a round
  metrics::Histogram& round_pods;  // pods tried in one round

 private:
  metrics::Gauge& active_;
  metrics::Gauge& backoff_;
  metrics::Gauge& unschedulable_;
};

}  // namespace shoal::scheduler
