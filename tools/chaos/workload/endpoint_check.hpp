#pragma once
// EndpointCheck decides which endpoints of the probed Services the callers must ask, and whether
// they have recovered. A probe of a cluster IP rarely meets one broken replica among many, and that
// of a headless Service may never meet it. Pure. Not thread safe.

#include <map>

#include "tools/chaos/run/run.hpp"
#include "tools/chaos/workload/manifests.hpp"
#include "tools/chaos/workload/recovery_score.hpp"

namespace shoal::chaos {

struct Endpoint {
  size_t probe = 0;
  std::string pod;
  CallerTarget call;
  double usual_errors = 0;  // the share in the baseline of its probe
  int64_t port = 0;
  bool shallow = false;  // it is not asked if a deeper probe asks the same port of the pod
};

struct EndpointState {
  std::vector<std::string>
      failing;           // a sentence for each endpoint that the baseline does not excuse
  bool certain = false;  // one of them returns errors while others work, so it is not merely slow
  // Endpoints that have not answered often enough yet, and have no failure. In the baseline, they
  // may have timeouts and a few errors.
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
  void note(size_t id, const ProbeResult& result);
  EndpointState state() const;

  // From now on, as many endpoints of each probe may fail as keep returning errors now. Pods may
  // be replaced, so their names do not matter.
  void end_baseline();
  // Returns how many endpoints of the probe have passed since the last reset.
  size_t passed(size_t probe) const;

 private:
  struct Trial {
    Endpoint endpoint;
    RecoveryScore score;
    uint64_t attempts = 0, failures = 0;
    uint64_t refusals = 0;  // the failures that were no timeouts
    bool refuses = false;   // its last failure was no timeout
    std::string error;

    bool fails() const { return failures > 0 && !score.has_recovered(); }
    bool earns_excuse() const { return fails() && refusals >= 3; }
  };
  std::map<size_t, Trial> trials_;  // by ID
  size_t next_id_ = first_id;
  bool in_baseline_ = true;
  std::map<size_t, size_t> may_fail_;  // by probe
};

}  // namespace shoal::chaos
