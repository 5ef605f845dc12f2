#pragma once
// Probes records the results of the user's probes and of the workload's own calls to the Service
// web, and the lifetimes of the singleton. Services are called by the caller pods, whose logs it
// follows. Other probes run on this machine. The runner's thread calls the functions in the order
// in which they are declared; those after record() are thread safe.

#include <thread>

#include "schema/base/mutex.hpp"
#include "tools/chaos/workload/caller_log.hpp"
#include "tools/chaos/workload/endpoint_check.hpp"
#include "tools/chaos/workload/observations.hpp"
#include "tools/chaos/workload/probe_route.hpp"
#include "tools/chaos/workload/recorder.hpp"

namespace shoal::chaos {

inline constexpr size_t probes_max = 32;

// Whether a probe with the condition errors< may have errors in the baseline.
enum class BaselineErrors : uint8_t { refuse, tolerate };

class Probes {
 public:
  // The attempts of one probe.
  struct Totals {
    uint64_t all = 0;
    uint64_t failed = 0;
  };

  Probes(Connections& connections, Recorder& recorder, std::string namespace_, int slowdown);

  // Finds out which probes name a Service. bad_request: it does not exist, or lacks the port.
  Status resolve(const std::vector<Probe>& probes, const std::string& default_namespace,
                 const std::stop_token& interrupt);
  // Returns the targets for the caller pods. The first one is the Service web.
  std::vector<CallerTarget> caller_targets(const std::string& web_ip);
  // Starts to read the log of the caller pod on each of these nodes.
  void follow_callers(const std::vector<std::string>& nodes);
  // Call this if there are no callers, or if they cannot reach the Service web. The user's Services
  // are then called through the proxy of the API server.
  void give_up_callers();
  // Waits until each of the user's probes has succeeded once. bad_request: one keeps failing. A
  // derived one is left out instead, unless it gets a server error. It may also be called before
  // there are callers, and skips their probes then.
  Status try_all(const std::stop_token& interrupt);
  // Results are recorded from now on.
  void record();
  // bad_request: a probe does not work steadily. It may be called again until that succeeds.
  Status end_baseline(BaselineErrors errors);
  // Finds out how many endpoints of the probed Services work. If the callers cannot ask them all,
  // it records a doubt, returns false, and leaves the endpoints alone from then on.
  bool measure_endpoints(const std::stop_token& stop);

  // Only later attempts count for the recovery, which may take as long as `limit`.
  void begin_wait(Duration limit);
  // Returns a sentence for each of the user's probes that does not work from every origin as in the
  // baseline. With `lenient`, one success is enough.
  std::vector<std::string> unrecovered(bool lenient) const;
  // Lets the callers ask the endpoints that have not recovered yet. Only for the runner's thread.
  EndpointState ask_endpoints(const std::stop_token& stop);
  void end_wait(const std::stop_token& stop) { tell_callers("", stop); }

  // Each caller must have reached the Service web since `since`.
  void require_service_answers(Duration since, Conditions& conditions) const;
  bool singleton_ran_since(Duration since) const;
  void stop();

 private:
  // The index of the Service web in targets_, and its ID in the logs of the callers.
  static constexpr size_t web_target = 0;

  // A probe and its results. An origin is the node of a caller, or "" for this machine.
  struct Target {
    Probe probe;
    ProbeRoute route;
    size_t record = 0;       // its index in Run::probes; valid after record()
    bool runs_here = false;  // its thread on this machine has been started
    // It is derived and has never worked. Its attempts are ignored from then on.
    bool left_out = false;

    // Whether any attempt on its current route has succeeded, also before record().
    bool has_succeeded = false;
    Moment last_success;  // when the newest successful attempt after record() began
    std::string last_error = "its callers have reported nothing";
    int last_error_status = 0;  // of HTTP; 0 if the application did not answer that attempt

    // By origin, for the current wait. An origin is added with its first attempt in the wait, or
    // kept from the wait before if it had not recovered.
    std::map<std::string, RecoveryScore> scores;
    // The share of failures in the baseline, from 0 to 1. It stays 0 without a condition errors<.
    double usual_errors = 0;

    RecoveryScore new_score(Duration limit) const;
    bool is_steady() const;
    std::string remedy() const;  // to be appended to `last_error`
  };

  // The caller pod of one node.
  struct Caller {
    Moment reached_web;  // when its last successful call to the Service web began
    std::string error = "it has reported nothing";  // why it may not have succeeded since
  };

  std::span<Target> user_targets() { return std::span(targets_).subspan(web_target + 1); }
  std::span<const Target> user_targets() const {
    return std::span(targets_).subspan(web_target + 1);
  }
  // Returns the name of the caller pod on this node, or an empty string.
  std::string find_caller_pod(const std::string& node, const std::stop_token& stop);
  // Returns nothing if a list cannot be read.
  std::optional<std::vector<Endpoint>> read_endpoints(const std::stop_token& stop);
  void tell_callers(const std::string& list, const std::stop_token& stop);
  void follow_caller(const std::string& node, const std::stop_token& stop);
  void note(const std::string& node, CallerEvent event);
  void note_result(Target& target, ProbeResult result, int status) REQUIRES(mutex_);
  void run_local(Target& target, const std::stop_token& stop);

  Connections& connections_;
  Recorder& recorder_;
  const std::string namespace_;
  // The Service web, and then the user's probes. The list is fixed before the threads start. The
  // results in each Target need mutex_, which an annotation in Target cannot name.
  std::vector<Target> targets_;
  std::vector<size_t> inside_;  // the index in targets_ for each target of the callers
  bool asks_endpoints_ = true;  // false for good if the endpoints failed to answer in the baseline
  // The list of endpoints that the callers have. Unknown after a write that may have failed.
  std::optional<std::string> told_ = "";

  mutable Mutex mutex_;
  Moment recording_since_ GUARDED_BY(mutex_);  // record(); earlier attempts are not recorded
  // The beginning and the limit of the current or last wait. Earlier attempts earn no points.
  Duration wait_began_ GUARDED_BY(mutex_){0};
  Duration wait_limit_ GUARDED_BY(mutex_){0};
  EndpointCheck endpoints_ GUARDED_BY(mutex_);
  // By node. Empty before follow_callers() and after give_up_callers().
  std::map<std::string, Caller> callers_ GUARDED_BY(mutex_);
  Lifetimes lifetimes_ GUARDED_BY(mutex_);
  Moment singleton_ran_ GUARDED_BY(mutex_);  // the time of its newest report

  // The threads come last, so that they end before the state that they use.
  std::vector<std::jthread> followers_;  // one for the log of each caller
  std::vector<std::jthread> locals_;     // one for each target that runs here
};

}  // namespace shoal::chaos
