#pragma once
// EndpointCheck decides which endpoints of the probed Services the callers must ask, and whether
// they have recovered. A probe of a cluster IP rarely meets one broken replica among many, and that
// of a headless Service may never meet it. Pure. Not thread safe.

#include <map>

#include "tools/chaos/run/run.hpp"
#include "tools/chaos/workload/manifests.hpp"
#include "tools/chaos/workload/recovery_score.hpp"

namespace shoal::chaos {

// One ready pod behind the Service of one probe.
struct Endpoint {
  size_t probe = 0;  // identifies the probe
  std::string pod;
  CallerTarget call;        // the probe's request, sent to the address of the pod
  double usual_errors = 0;  // the share of failures in the baseline of its probe, from 0 to 1
  int64_t port = 0;         // of the pod
  bool shallow = false;     // it is not asked if a deeper probe asks the same port of the pod
};

// All endpoints have recovered if `failing` is empty and `unasked` is 0.
struct EndpointState {
  // A sentence for each failing endpoint that the baseline does not excuse.
  std::vector<std::string> failing;
  // One of these returns errors while others work, so it is not merely slow.
  bool has_broken = false;
  // How many endpoints have neither passed nor failed yet. In the baseline, this includes those
  // with only timeouts or a few errors.
  size_t unasked = 0;
};

class EndpointCheck {
 public:
  // The IDs of endpoints in the callers' logs begin here, above those of the probes.
  static constexpr size_t first_id = 1000;

  // Forgets all answers, also those that are on their way.
  void reset() { trials_.clear(); }
  // Takes the ready endpoints. Returns the list for the callers, which is empty if all have passed.
  std::string plan(const std::vector<Endpoint>& endpoints);
  // Takes an answer from the log of a caller. Unknown IDs are ignored.
  void note(size_t id, const ProbeResult& result);
  EndpointState state() const;

  // From now on, as many endpoints of each probe may fail as keep returning errors now. Pods may
  // be replaced, so their names do not matter.
  void end_baseline();
  // Returns how many endpoints of the probe have passed since the last reset.
  size_t passed(size_t probe) const;

 private:
  // An endpoint that has returned this many errors in the baseline was broken before the faults.
  static constexpr uint64_t excusing_errors_min = 3;

  // The answers of one endpoint since the last reset.
  struct Trial {
    Endpoint endpoint;
    RecoveryScore score;
    uint64_t attempts = 0;
    uint64_t failures = 0;  // of the attempts, including timeouts
    uint64_t errors = 0;    // of the failures, those that were no timeouts
    bool last_failure_was_error = false;
    std::string last_failure;  // its text

    bool fails() const { return failures > 0 && !score.has_recovered(); }
    bool earns_excuse() const { return fails() && errors >= excusing_errors_min; }
  };

  // Adds trials for new endpoints, and drops those of endpoints that are gone.
  void update_trials(const std::vector<Endpoint>& endpoints);

  std::map<size_t, Trial> trials_;  // by ID
  // IDs are never used again, so a late answer cannot count for a later wait.
  size_t next_id_ = first_id;
  bool in_baseline_ = true;
  std::map<size_t, size_t> may_fail_;  // by probe: how many of its endpoints the baseline excuses
};

}  // namespace shoal::chaos
