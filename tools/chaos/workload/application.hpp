#pragma once
// Application watches the user's pods, and tells whether they and the user's probes work as they
// did before the first fault. Only the runner's thread may call it.

#include "tools/chaos/workload/merged_watch.hpp"
#include "tools/chaos/workload/probes.hpp"
#include "tools/chaos/workload/trackers.hpp"
#include "tools/chaos/workload/workload.hpp"

namespace shoal::chaos {

// The result of one check of the application.
struct ApplicationState {
  std::vector<std::string> unmet;  // a sentence for each problem; empty if it has recovered
  // Slow machines cannot explain the problems: a container has ended by itself, or one endpoint
  // returns errors while others work.
  bool crashing = false;
  bool backs_off = false;  // as in Shortage, for any workload
  bool unasked = false;    // the only problem is that the callers have not asked every endpoint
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
  // As in Workload.
  void await_readiness_probes(Duration limit, const std::stop_token& stop);
  // From now on, each workload must keep the pods that are steady now.
  void note_recovery();
  // As in Workload.
  size_t missing_pods() const;

 private:
  void note_pod_list(const json::Value& list);
  void note_pod_event(const json::Value& event);
  void note_stop_event(const json::Value& event);
  Status measure_probes(const std::stop_token& interrupt);
  // Expects fewer pods of the workload if the user has scaled it down or deleted it.
  void follow_scale(const std::string& workload, const std::stop_token& stop);

  Connections& connections_;
  Recorder& recorder_;
  Probes& probes_;
  const WorkloadOptions& options_;
  bool exists_ = false;  // the user has a probe or a pod; known from the baseline on
  PodTracker pods_;      // under the lock of the recorder
  MergedWatch watch_;    // of all pods
  MergedWatch stops_;    // of the Events that say why a container is stopped
};

}  // namespace shoal::chaos
