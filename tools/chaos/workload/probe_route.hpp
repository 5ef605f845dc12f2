#pragma once
// Finds out how the attempts of a user's probe are made: by the caller pods if it names a Service,
// and otherwise on this machine.

#include "tools/chaos/workload/local_probes.hpp"
#include "tools/chaos/workload/manifests.hpp"

namespace shoal::chaos {

struct ProbeRoute {
  // The request of the caller pods. Empty if they cannot make it, so that `local_attempt` is used.
  std::optional<CallerTarget> for_callers;
  // Makes one attempt on this machine. It reaches a Service through the proxy of the API server.
  Attempt local_attempt;
  std::string depth;     // as in ProbeRecord
  bool shallow = false;  // the probe is derived, and only connects or asks for a health path

  // These are set together with `for_callers`. They lead to the endpoints of the Service.
  std::string slices_path;  // lists its EndpointSlices
  std::string port_name;    // of the probe's port in the slices
  int64_t port = 0;         // of the Service
};

// Reads the Service or the Ingress that the probe names. `connections` must outlive the route.
// bad_request: the Service does not exist or lacks the port, or the address cannot be reached.
Result<ProbeRoute> find_probe_route(Connections& connections, const Probe& probe,
                                    const std::string& default_namespace,
                                    const std::stop_token& stop);

// Returns the URL at which the callers make the probe's request to this address.
std::string caller_url(const Probe& probe, const std::string& address, int64_t port);

}  // namespace shoal::chaos
