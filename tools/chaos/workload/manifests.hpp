#pragma once
// The objects of the workload, as JSON. Their pods need only busybox, and satisfy the Pod Security
// level `restricted`, or `baseline` with the process runtime. Pure.
//
//   web        a Deployment behind the Service `web`
//   caller     a DaemonSet. It calls Services, and receives the reports of the singleton on its
//              node. Its log (caller_log.hpp) outlasts faults of shoald and of the links.
//   singleton  a StatefulSet with one lease-bound pod, which keeps reporting that it runs
//   tick       a Deployment that is scaled all the time. Its pod fits no node, so it gives work to
//              the controllers and the scheduler without starting containers.

#include <string>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/base/time.hpp"

namespace shoal::chaos {

inline constexpr const char* workload_label = "shoal.dev/chaos-workload";
inline constexpr const char* workload_namespace_prefix = "shoal-chaos-";
// Docker Hub and the registry of a local cluster both have this name.
inline constexpr const char* default_image = "busybox:1";
inline constexpr size_t pod_nodes_max = 5;

// The nodes on which the run's own pods run.
struct PodPlacement {
  std::vector<std::string> nodes;      // at most pod_nodes_max; empty if none is usable
  std::vector<std::string> hostnames;  // their labels kubernetes.io/hostname
  bool processes = false;              // one of them has the process runtime
  bool loopback = false;               // their pods have addresses that cannot be endpoints
  std::string no_calls;                // why their pods cannot call Services, or empty
};
// Chooses ready nodes without taints from a list of Nodes, and prefers real ones to simulated ones.
PodPlacement choose_placement(const json::Value& nodes);

struct PodSettings {
  std::string image;
  int64_t user = 0;                    // runAsUser; never root
  std::vector<std::string> hostnames;  // of the nodes that the pods may use; empty allows all
  bool restricted = true;  // the pods ask for isolation, which the process runtime refuses
};

// A URL that every caller requests again and again. Its index is the ID in the log.
struct CallerTarget {
  std::string url;
  std::string host;     // for the Host header
  Duration pause{0};    // from the end of one attempt to the start of the next
  Duration timeout{0};  // is rounded up to seconds
};

inline constexpr int web_port = 80;

std::string namespace_manifest(const std::string& name, const PodSettings& settings);
std::string web_service_manifest();
// The Service through which the singleton reports to the caller on its own node.
std::string witness_service_manifest();
size_t web_replicas(const PodSettings& settings);
// With `uses_dns`, the pods keep looking up the name of their Service.
std::string web_manifest(const PodSettings& settings, bool uses_dns);
std::string caller_manifest(const PodSettings& settings, const std::vector<CallerTarget>& targets);
// The ConfigMap `endpoints` has a list of lines. The callers keep asking the URLs in it.
inline constexpr const char* endpoints_map = "endpoints";
// Returns one line of that list. `id` names the endpoint in the logs of the callers.
std::string endpoint_line(size_t id, const CallerTarget& target);
std::string endpoints_manifest(const std::string& list);
std::string singleton_manifest(const PodSettings& settings, const std::string& witness_ip);
std::string tick_manifest(const PodSettings& settings);

}  // namespace shoal::chaos
