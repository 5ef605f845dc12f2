#pragma once
// Probes records the results of the user's probes and of the workload's own calls to the Service
// web, and the lifetimes of the singleton. Services are called by the caller pods, whose logs it
// follows. Other probes run on this machine. The runner's thread calls the functions in the order
// in which they are declared; those after record() are thread safe.

#include <thread>

#include "schema/base/mutex.hpp"
#include "tools/chaos/workload/caller_log.hpp"
#include "tools/chaos/workload/endpoint_check.hpp"
#include "tools/chaos/workload/local_probes.hpp"
#include "tools/chaos/workload/manifests.hpp"
#include "tools/chaos/workload/observations.hpp"
#include "tools/chaos/workload/recorder.hpp"

namespace shoal::chaos {

inline constexpr size_t probes_max = 32;

class Probes {
 public:
  Probes(Connections& connections, Recorder& recorder, std::string namespace_, int slowdown);

  // Finds out which probes name a Service. bad_request: it does not exist, or lacks the port.
  Status resolve(const std::vector<Probe>& probes, const std::string& default_namespace,
                 const std::stop_token& interrupt);
  // Returns the targets for the caller pods. The first one is the Service web.
  std::vector<CallerTarget> caller_targets(const std::string& web_ip);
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
  // bad_request: a probe does not work steadily. With `tolerant`, one that sets errors< may have
  // errors. Can be repeated.
  Status end_baseline(bool tolerant);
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
  std::pair<uint64_t, uint64_t> calls_and_failures() const;
  void stop();

 private:
  struct Target {
    Probe probe;
    std::optional<CallerTarget> inside;  // for the callers
    Attempt attempt;                     // otherwise
    size_t record = 0;                   // its index in Run::probes
    bool runs_here = false;              // its thread has been started
    bool has_succeeded = false;
    std::string error = "its callers have reported nothing";  // the last one
    int status = 0;                                           // of HTTP, in that error
    Moment succeeded;                                         // when its last good attempt began
    std::map<std::string, RecoveryScore> scores;              // by origin, in the current wait
    double usual_errors = 0;  // the share in the baseline, if the probe has a condition errors<
    std::string depth;
    bool shallow = false;  // it is derived, and only connects or asks for a health path
    // With `inside`: the path that lists the EndpointSlices of its Service, and the port in them.
    std::string slices, port_name;
    int64_t port = 0;
    bool left_out = false;  // it is derived, and has never worked

    RecoveryScore new_score(Duration limit) const;
    bool is_steady() const;
    std::string remedy() const;  // to be appended to `error`
  };
  struct Caller {
    Moment reached_web;
    std::string error = "it has reported nothing";  // the last one
  };
  Status resolve_one(Target& target, const std::string& default_namespace,
                     const std::stop_token& interrupt);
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
  bool asks_endpoints_ = true;
  std::optional<std::string> told_ = "";  // the list of endpoints that the callers have, if known

  mutable Mutex mutex_;
  Moment recording_since_ GUARDED_BY(mutex_);
  Duration wait_began_ GUARDED_BY(mutex_){0}, wait_limit_ GUARDED_BY(mutex_){0};
  EndpointCheck endpoints_ GUARDED_BY(mutex_);
  std::map<std::string, Caller> callers_ GUARDED_BY(mutex_);  // by node
  Lifetimes lifetimes_ GUARDED_BY(mutex_);
  Moment singleton_ran_ GUARDED_BY(mutex_);
  uint64_t calls_ GUARDED_BY(mutex_) = 0, failures_ GUARDED_BY(mutex_) = 0;

  std::vector<std::jthread> followers_, locals_;
};

}  // namespace shoal::chaos
