#pragma once
// PodInput contains everything that decisions about one pod depend on, at one moment. PodActions
// are the actions to carry out now. Plain values and references; pure.

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/agent/lifecycle/tracked_pod.hpp"
#include "node/runtime/state.hpp"
#include "schema/base/time.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::agent {

// Whether the node has room for the resources in one generation of a pod's spec.
struct Allocation {
  int64_t generation = 0;
  std::optional<Rejection> pending;  // why a resize must wait: Deferred or Infeasible
  bool covers(const core::Pod& pod) const {
    return generation >= pod.metadata.generation && !pending;
  }
};

struct PodInput {
  // The stored object with its status. Null if it was deleted or if the pod does not belong to this
  // node any more.
  const core::Pod* pod = nullptr;
  const runtime::SandboxStatus* runtime_status = nullptr;  // null: unknown to the runtime
  const TrackedPod* tracked = nullptr;                     // never null
  WallTime now{};
  MonoTime mono{};

  std::optional<Rejection> rejection;  // if set, the pod is not started
  Allocation allocation;
  std::string node_ip;
  std::string runtime_name;  // the first part of container ids
  // Why the pod's volumes are not available yet; empty if they are.
  std::string volumes_error;
  // Containers whose configuration is not available yet, with the reason: {"app", "secret \"x\" not
  // found"}.
  std::vector<std::pair<std::string, std::string>> config_errors;
};

struct StartContainer {
  std::string name;
  uint32_t attempt = 0;
  bool operator==(const StartContainer&) const = default;
};
struct StopContainer {
  std::string name;
  uint32_t attempt = 0;
  Duration grace{};
  std::string why;  // for the Event; empty if the pod is being stopped
  bool operator==(const StopContainer&) const = default;
};
struct RunProbe {
  std::string container;
  ProbeKind kind = ProbeKind::startup;
  uint32_t attempt = 0;
  MonoTime first_at{};  // the end of the initial delay
  ProbeVerdict verdict;
  bool operator==(const RunProbe&) const = default;
};

struct PodActions {
  bool run_sandbox = false;
  bool remove_sandbox = false;
  bool delete_object = false;  // all containers have ended; this completes the deletion
  bool gone = false;  // the object was deleted, and nothing of the pod is left on this node
  std::vector<StartContainer> start;
  std::vector<StopContainer> stop;
  std::vector<StartContainer> remove;  // records of earlier attempts
  std::vector<StartContainer> resize;
  std::vector<RunProbe> probes;  // all probes that should run, not only new ones
  std::optional<Duration> requeue_after;
};

PodActions decide(const PodInput& input);

}  // namespace shoal::agent
