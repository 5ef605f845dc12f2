#pragma once
// Metrics about the pods of all agents in a process, with the names that the kubelet uses where
// possible. Thread safe: like all metrics, the counters of probes are shared, and have a lock.

#include <memory>

#include "schema/base/ids.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/time.hpp"

namespace shoal::agent {

struct AgentMetrics {
  explicit AgentMetrics(metrics::Registry& registry);
  metrics::Counter& sandboxes;
  metrics::Counter& sandbox_errors;
  void container(bool init, bool started);
  // `method` is the name of a CRI method, such as RunPodSandbox.
  void runtime_call(std::string_view method, Duration took, bool ok);
  void volumes_written(Duration took, bool ok);
  metrics::Histogram& pod_start;
  metrics::Histogram& pod_sync;
  metrics::Histogram& cgroup_update;
  metrics::Histogram& relist_duration;
  metrics::Histogram& relist_interval;
  metrics::Family<metrics::Counter>& evictions;
  metrics::Gauge& status_waiting;
  metrics::Gauge& status_in_flight;

  // The counters of probes are deleted with their pod, so they are not in the registry.
  struct Probe {
    std::string container, type;
    bool success = false;
    auto operator<=>(const Probe&) const = default;
  };
  void probe(const Uid& pod, const Probe& probe);
  std::map<Probe, uint64_t> probes_of(const Uid& pod) const;
  void forget(const Uid& pod);

 private:
  metrics::Family<metrics::Counter>& containers_;
  metrics::Family<metrics::Counter>& container_errors_;
  metrics::Family<metrics::Counter>& runtime_calls_;
  metrics::Family<metrics::Counter>& runtime_errors_;
  metrics::Family<metrics::Histogram>& runtime_durations_;
  metrics::Family<metrics::Histogram>& volume_durations_;
  mutable Mutex mutex_;
  std::map<Uid, std::map<Probe, uint64_t>> probes_ GUARDED_BY(mutex_);
};

// The values that one agent adds to the gauges. They are subtracted when it is destroyed.
class ReportGauge {
 public:
  explicit ReportGauge(std::shared_ptr<AgentMetrics> metrics) : metrics_(std::move(metrics)) {}
  ~ReportGauge() { show(0, 0); }
  ReportGauge(const ReportGauge&) = delete;
  ReportGauge& operator=(const ReportGauge&) = delete;
  void show(size_t waiting, size_t in_flight);

 private:
  std::shared_ptr<AgentMetrics> metrics_;  // may be null
  int64_t waiting_ = 0, in_flight_ = 0;
};

}  // namespace shoal::agent
