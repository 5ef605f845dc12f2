#pragma once
// PodReporter is the part of a pod's actor that reports on the pod: its status to the agent (for a
// static pod, to StaticPodsActor), its problems as Events, and its transitions in the log.

#include "node/agent/pod/local_pod.hpp"

namespace shoal::agent {

// The first status report may be delayed this long, so that a pod that starts quickly needs only
// one write.
inline constexpr Duration first_report_delay = 1s;
// While a node starts many pods, they report their progress at the multiples of this period. A
// write wakes the log, several controllers and the network of each node. Writes that arrive
// together share that work, and a pod skips the states that it has left in the meantime. A pod that
// is younger than this period does not wait, so a fast machine loses nothing.
inline constexpr Duration progress_report_period = 1s;

class PodReporter {
 public:
  explicit PodReporter(LocalPod& pod)
      : pod_(pod), report_after_(pod.context.now() + first_report_delay) {}

  // Call this when the incarnation sees the pod for the first time.
  void begin(const core::Pod& pod);
  void log_exits(const core::Pod* pod);
  // With `address_is_urgent`, a new address is reported without delay.
  void report(const core::Pod& pod, bool address_is_urgent);
  void request_deletion();

  void on(const StatusReported& m);
  void end_delay();  // after PodWait::report

 private:
  void log_status(const core::PodStatus& status);
  void record_problems(const core::Pod& pod, const core::PodStatus& status);
  void wait_for_ready_node(const core::Pod& pod, core::PodStatus& status);
  // Without a status, the pod's object is deleted.
  void send(std::shared_ptr<const core::PodStatus> status, std::string based_on);
  bool waits_for_answer();
  MonoTime earliest_report(const core::Pod& pod, const core::PodStatus& status) const;
  void reconcile_at(MonoTime time);

  LocalPod& pod_;
  bool in_flight_ = false;
  bool held_back_ = false;  // a report was left out while another was in flight
  bool reported_ = false;
  bool logged_ready_ = false, logged_end_ = false;
  const MonoTime began_ = pod_.context.now();
  MonoTime report_after_;
  std::optional<TimerId> delay_;            // until the next report may be sent
  bool has_waited_ = false;                 // true during the reconcile at the end of that delay
  std::optional<MonoTime> starting_since_;  // until a new pod runs
};

}  // namespace shoal::agent
