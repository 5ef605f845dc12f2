#pragma once
// Probes records the results of the user's probes and of the workload's own calls to the Service
// web, and the lifetimes of the singleton. Services are called by the caller pods, whose logs it
// follows. Other probes run on this machine. The runner's thread calls the functions in the order
// in which they are declared; those after record() are thread safe.

#include <thread>

#include "tools/chaos/workload/caller_log.hpp"
#include "tools/chaos/workload/local_probes.hpp"
#include "tools/chaos/workload/manifests.hpp"
#include "tools/chaos/workload/observations.hpp"
#include "tools/chaos/workload/recorder.hpp"

namespace shoal::chaos {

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
  // Waits until each of the user's probes has succeeded once. bad_request: one keeps failing. It
  // may also be called before there are callers, and leaves their probes out then.
  Status try_all(const std::stop_token& interrupt);
  // Results are recorded from now on.
  void record();
  // bad_request: a probe does not work steadily. With `tolerant`, one that sets errors< may have
  // errors. Can be repeated.
  Status end_baseline(bool tolerant);
  // Returns a sentence for each of the user's probes that has not succeeded since `since`, or not
  // steadily from every origin. With `lenient`, or if it had errors in the baseline, one success is
  // enough.
  std::vector<std::string> unrecovered(Duration since, bool lenient) const;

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
    Moment succeeded;                                         // when its last good attempt began
    std::map<std::string, Moment> failing;  // origins with errors, and since when they work again
    bool left_out = false;                  // it is derived, and has never worked
    bool flaky = false;                     // it had errors in the baseline
  };
  struct Caller {
    Moment reached_web;
    std::string error = "it has reported nothing";  // the last one
  };
  Status resolve_one(Target& target, const std::string& default_namespace,
                     const std::stop_token& interrupt);
  void follow_caller(const std::string& node, const std::stop_token& stop);
  void note(const std::string& node, CallerEvent event);
  void note_result(Target& target, ProbeResult result);
  void run_local(Target& target, const std::stop_token& stop);

  Connections& connections_;
  Recorder& recorder_;
  const std::string namespace_;
  std::vector<Target> targets_;  // the Service web, and then the user's probes
  std::vector<size_t> inside_;   // the index in targets_ for each target of the callers

  mutable std::mutex mutex_;
  Moment recording_since_;
  std::map<std::string, Caller> callers_;  // by node
  Lifetimes lifetimes_;
  Moment singleton_ran_;
  uint64_t calls_ = 0, failures_ = 0;

  std::vector<std::jthread> followers_, locals_;
};

}  // namespace shoal::chaos
