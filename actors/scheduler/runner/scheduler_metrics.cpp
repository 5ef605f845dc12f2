#include "actors/scheduler/runner/scheduler_metrics.hpp"

namespace shoal::scheduler {
namespace {

constexpr std::string_view profile = "default-scheduler";

SchedulerMetrics::Attempts attempts(metrics::Registry& r, std::string_view result) {
  auto& count = r.counters("scheduler_schedule_attempts_total",
                           "Attempts to schedule a pod, by result", {"result", "profile"});
  auto& seconds = r.histograms("scheduler_scheduling_attempt_duration_seconds",
                               "Time from the start of a pod's round to its result",
                               {"result", "profile"}, metrics::schedule_seconds);
  return {count.with({result, profile}), seconds.with({result, profile})};
}

metrics::Gauge& pending(metrics::Registry& r, std::string_view queue) {
  return r
      .gauges("scheduler_pending_pods",
              "Pods without a node: to be tried, in back-off, or waiting for a change", {"queue"})
      .with({queue});
}

}  // namespace

SchedulerMetrics::SchedulerMetrics(metrics::Registry& r)
    : scheduled(attempts(r, "scheduled")),
      unschedulable(attempts(r, "unschedulable")),
      error(attempts(r, "error")),
      algorithm(r.histogram("scheduler_scheduling_algorithm_duration_seconds",
                            "Time to choose nodes for all pods of a round",
                            metrics::schedule_seconds)),
      round_pods(r.histogram("shoal_scheduler_round_pods", "Pods that were tried in one round",
                             metrics::batch_sizes)),
      active_(pending(r, "active")),
      backoff_(pending(r, "backoff")),
      unschedulable_(pending(r, "unschedulable")) {}

SchedulerMetrics::~SchedulerMetrics() {
  show({});
}

void SchedulerMetrics::show(const Queue::Sizes& sizes) {
  active_.set(static_cast<int64_t>(sizes.active));
  backoff_.set(static_cast<int64_t>(sizes.backoff));
  unschedulable_.set(static_cast<int64_t>(sizes.unschedulable));
}

}  // namespace shoal::scheduler
