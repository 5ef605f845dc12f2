#pragma once
// Derives the probes and the faults of `shoal chaos run --target` from the objects of an
// application.

#include <functional>

#include "tools/chaos/runner/request.hpp"
#include "tools/chaos/runner/target_pods.hpp"

namespace shoal::chaos {

// The objects of one namespace.
struct TargetObjects {
  std::string namespace_;
  std::vector<TargetWorkload> workloads;  // only those of the target
  json::Array services;                   // all of the namespace, like the next two
  json::Array ingresses;
  json::Array routes;  // HTTPRoutes
};

// Returns the status of a GET of the path at this port of a Service, or 0 if none arrives.
using HttpStatusOf =
    std::function<int(const std::string& service, int64_t port, const std::string& path)>;

// Returns the probes for the Services that select the workloads, and for their Ingresses. Pure.
std::vector<std::string> target_probes(const TargetObjects& objects, const HttpStatusOf& status_of);
// Returns the YAML of a game day with faults for each workload. Pure.
std::string target_game_day(const TargetObjects& objects, const std::string& name);

// Reads the target, which is KIND/NAME, and sets `request.target`. An empty namespace means that of
// the context. bad_request or not_found: there is no such target; conflict: it is not ready.
Status resolve_target(const std::string& target, const std::string& namespace_,
                      RunRequest& request);

}  // namespace shoal::chaos
