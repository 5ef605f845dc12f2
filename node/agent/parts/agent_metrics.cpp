#include "node/agent/parts/agent_metrics.hpp"

#include <utility>

namespace shoal::agent {
namespace {

constexpr double operation_seconds[] = {0.005, 0.025, 0.1, 0.25, 0.5, 1,  2.5,
                                        5,     10,    30,  60,   120, 600};

// The kubelet's label for a method: RunPodSandbox becomes run_podsandbox.
std::string operation_type(std::string_view method) {
  std::string type;
  for (const char c : method) {
    const bool upper = c >= 'A' && c <= 'Z';
    if (upper && !type.empty() && !type.ends_with("pod")) type += '_';
    type += upper ? char(c - 'A' + 'a') : c;
  }
  return type;
}

}  // namespace

AgentMetrics::AgentMetrics(metrics::Registry& r)
    : sandboxes(r.counter("kubelet_started_pods_total", "Pods whose sandbox was started here")),
      sandbox_errors(r.counter("kubelet_started_pods_errors_total",
                               "Pods whose sandbox could not be started")),
      pod_start(r.histogram("kubelet_pod_start_duration_seconds",
                            "Time from the arrival of a pod on this node until it runs",
                            operation_seconds)),
      pod_sync(r.histograms("kubelet_pod_worker_duration_seconds", "Time to reconcile a pod once",
                            {"operation_type"}, operation_seconds)
                   .with({"sync"})),
      cgroup_update(r.histograms("kubelet_cgroup_manager_duration_seconds",
                                 "Time to set the limits of a pod's cgroup", {"operation_type"},
                                 operation_seconds)
                        .with({"update"})),
      relist_duration(r.histogram("kubelet_pleg_relist_duration_seconds",
                                  "Time to list all pods of the runtime", operation_seconds)),
      relist_interval(r.histogram("kubelet_pleg_relist_interval_seconds",
                                  "Time between two listings of the runtime's pods",
                                  operation_seconds)),
      evictions(r.counters("kubelet_evictions", "Pods that were evicted under pressure",
                           {"eviction_signal"})),
      status_waiting(r.gauge("shoal_agent_status_writes_waiting",
                             "Updates of pod statuses that wait to be sent")),
      status_in_flight(r.gauge("shoal_agent_status_writes_in_flight",
                               "Updates of pod statuses that were sent and are not confirmed yet")),
      containers_(r.counters("kubelet_started_containers_total", "Containers that were started",
                             {"container_type"})),
      container_errors_(r.counters("kubelet_started_containers_errors_total",
                                   "Containers that could not be started", {"container_type"})),
      runtime_calls_(r.counters("kubelet_runtime_operations_total", "Calls of containerd",
                                {"operation_type"})),
      runtime_errors_(r.counters("kubelet_runtime_operations_errors_total",
                                 "Calls of containerd that failed", {"operation_type"})),
      runtime_durations_(r.histograms("kubelet_runtime_operations_duration_seconds",
                                      "Duration of calls of containerd", {"operation_type"},
                                      operation_seconds)),
      volume_durations_(r.histograms("storage_operation_duration_seconds",
                                     "Time to write or update the volumes of a pod",
                                     {"operation_name", "status"}, operation_seconds)) {}

void AgentMetrics::container(bool init, bool started) {
  (started ? containers_ : container_errors_).with({init ? "init_container" : "container"}).add();
}

void AgentMetrics::runtime_call(std::string_view method, Duration took, bool ok) {
  const std::string type = operation_type(method);
  runtime_calls_.with({type}).add();
  runtime_errors_.with({type}).add(ok ? 0 : 1);
  runtime_durations_.with({type}).observe(took);
}

void AgentMetrics::volumes_written(Duration took, bool ok) {
  volume_durations_.with({"volume_mount", ok ? "success" : "fail-unknown"}).observe(took);
}

void AgentMetrics::probe(const Uid& pod, const Probe& probe) {
  Lock lock(mutex_);
  ++probes_[pod][probe];
}

std::map<AgentMetrics::Probe, uint64_t> AgentMetrics::probes_of(const Uid& pod) const {
  Lock lock(mutex_);
  const auto found = probes_.find(pod);
  return found == probes_.end() ? std::map<Probe, uint64_t>() : found->second;
}

void AgentMetrics::forget(const Uid& pod) {
  Lock lock(mutex_);
  probes_.erase(pod);
}

void ReportGauge::show(size_t waiting, size_t in_flight) {
  if (!metrics_) return;
  const auto now_waiting = static_cast<int64_t>(waiting);
  const auto now_in_flight = static_cast<int64_t>(in_flight);
  metrics_->status_waiting.add(now_waiting - std::exchange(waiting_, now_waiting));
  metrics_->status_in_flight.add(now_in_flight - std::exchange(in_flight_, now_in_flight));
}

}  // namespace shoal::agent
