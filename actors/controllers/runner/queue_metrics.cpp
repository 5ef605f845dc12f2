#include "actors/controllers/runner/queue_metrics.hpp"

#include <utility>

namespace shoal::controllers {

QueueMetrics::QueueMetrics(metrics::Registry& r, std::string_view name)
    : adds_(r.counters("workqueue_adds_total", "Objects added to a controller's queue", {"name"})
                .with({name})),
      depth_(r.gauges("workqueue_depth", "Objects that wait in a controller's queue", {"name"})
                 .with({name})),
      waited_(r.histograms("workqueue_queue_duration_seconds",
                           "Time that an object which was due waited for its reconcile", {"name"},
                           metrics::queue_seconds)
                  .with({name})),
      worked_(r.histograms("workqueue_work_duration_seconds",
                           "Time of a reconcile, including its writes", {"name"},
                           metrics::queue_seconds)
                  .with({name})),
      retries_(r.counters("workqueue_retries_total",
                          "Failed reconciles that are retried after a backoff", {"name"})
                   .with({name})),
      units_(r.gauges("shoal_controller_units_in_flight",
                      "Transactions that a controller has sent and that are not confirmed yet",
                      {"name"})
                 .with({name})) {}

QueueMetrics::~QueueMetrics() {
  show(0, shown_adds_, 0);
}

void QueueMetrics::show(size_t waiting, uint64_t added, size_t units) {
  const auto depth = static_cast<int64_t>(waiting), in_log = static_cast<int64_t>(units);
  depth_.add(depth - std::exchange(shown_depth_, depth));
  units_.add(in_log - std::exchange(shown_units_, in_log));
  // A new queue starts counting at 0.
  const uint64_t before = std::exchange(shown_adds_, added);
  adds_.add(added >= before ? added - before : added);
}

void QueueMetrics::worked(Duration worked, bool failed) {
  worked_.observe(worked);
  if (failed) retries_.add();
}

}  // namespace shoal::controllers
