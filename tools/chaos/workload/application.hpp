#pragma once
// Application watches the user's pods, and tells whether they and the user's probes work as they
// did before the first fault. Only the runner's thread may call it.

#include "tools/chaos/workload/merged_watch.hpp"
#include "tools/chaos/workload/probes.hpp"
#include "tools/chaos/workload/trackers.hpp"
#include "tools/chaos/workload/workload.hpp"

namespace shoal::chaos {

struct ApplicationState {
  std::vector<std::string> unmet;            // empty if it has recovered
  bool crashing = false, backs_off = false;  // as in Shortage
  bool unasked = false;                      // as in Convergence
};

class Application {
 public:
  Application(Connections& connections, Recorder& recorder, Probes& probes,
              const WorkloadOptions& options, const std::string& own_namespace);

  // Waits for pods that are starting, and measures for a few seconds. bad_request: a probe fails.
  Status measure_baseline(const std::stop_token& interrupt);
  void stop();

  // The time that a wait needs even if the application is healthy.
  Duration least_wait() const { return exists_ ? steady_after : 0s; }
  // Call it between Probes::begin_wait() and end_wait(). With `lenient`, a probe needs only one
  // success, and endpoints may be slow.
  ApplicationState check(bool lenient, const std::stop_token& stop);
  void await_readiness_probes(Duration limit, const std::stop_token& stop);
  void note_recovery();
  size_t missing_pods() const;

 private:
  void follow_scale(const std::string& workload, const std::stop_token& stop);

  Connections& connections_;
  Recorder& recorder_;
  Probes& probes_;
  const WorkloadOptions& options_;
  bool exists_ = false;
  PodTracker pods_;  // under the lock of the recorder
  MergedWatch watch_;
  MergedWatch stops_;  // of the Events that say why a container is stopped
};

}  // namespace shoal::chaos
