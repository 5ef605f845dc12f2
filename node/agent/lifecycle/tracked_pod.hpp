#pragma once
// PodActor tracks these values in addition to the state of the runtime and the API: operations in
// progress, results of probes, and failed starts. Losing them is harmless: track_pod() creates them
// again, and counting starts from the beginning. Plain values; pure.

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "node/agent/lifecycle/probing.hpp"
#include "node/runtime/state.hpp"
#include "schema/base/status.hpp"
#include "schema/base/time.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::agent {

// The reason why the node rejects a pod that was bound to it.
struct Rejection {
  std::string reason;  // OutOfcpu, NodePorts, Evicted
  std::string message;
  bool operator==(const Rejection&) const = default;
};

// Why the node ends a pod that it has admitted.
struct Eviction {
  std::string message;
  Duration grace = 1s;
  enum class Cause : uint8_t { own_limit, node_pressure, shutdown } cause = Cause::own_limit;
  bool for_shutdown() const { return cause == Cause::shutdown; }
};

// The image for the next attempt of a container.
struct TrackedImage {
  std::string name;
  bool requested = false;  // the runtime has not answered yet
  std::optional<runtime::Image> found;
  Status error;  // of the last request
  MonoTime answered{};
  uint32_t failures = 0;  // in a row
  // The images of the container's volumes are requested before its own.
  std::string reference = {};  // the image of the last request
  std::string volume = {};     // the volume of the last request; empty: the container's own image
  runtime::Pairs volume_ids = {};  // volume names and the IDs of their images
};

struct TrackedContainer {
  std::string name;
  uint32_t attempt = 0;  // the attempt that the following fields describe
  bool starting = false;
  TrackedImage image;
  std::optional<MonoTime> running_since;
  std::optional<MonoTime> ended;  // the backoff starts here
  std::array<ProbeVerdict, probe_kinds> probes;
  std::optional<Duration> stop_sent;  // the grace period of the last stop
  bool replacing = false;             // that stop applies a new image or new resources
  bool post_start_running = false;    // the container counts as started only after this hook
  std::string post_start_error;       // why its postStart hook failed, which ends the container
  bool resizing = false;              // a resize is in progress, or waits to be retried
  std::string resize_error;
  bool exit_logged = false;
  // The number of consecutive failed starts of this attempt.
  uint32_t start_failures = 0;
  std::optional<MonoTime> start_failed;
  std::string start_error;
  const char* start_reason = "RunContainerError";
  // The backoff counts only the attempts after this one. It is the last attempt that ran long
  // enough. After a restart of the actor, it is the attempt that was running then, because a
  // restart of the node is not a crash of the container.
  uint32_t back_off_reset_attempt = 0;
};

struct TrackedPod {
  MonoTime active_since{};                 // activeDeadlineSeconds is measured from here
  std::optional<Eviction> eviction;        // if set, the pod stops and becomes Failed
  bool report_failed = false;              // the last status could not be written
  std::optional<MonoTime> stopping_since;  // when the grace period of the pod began
  bool sandbox_starting = false;
  bool sandbox_removing = false;
  uint32_t sandbox_failures = 0;
  std::optional<MonoTime> sandbox_failed;
  std::string sandbox_error;
  std::vector<TrackedContainer> containers;  // init containers first, in the order of the spec
  // The pod's ephemeral containers, converted to ordinary ones. They never change.
  std::vector<core::Container> ephemeral;
};

// Begins to track a pod whose containers may already be running. Results of probes are taken from
// the reported status, so that a restart of the actor does not change the pod's readiness.
TrackedPod track_pod(const core::Pod& pod, const runtime::SandboxStatus* runtime_status,
                     WallTime now, MonoTime mono);
// Updates `tracked` with the state of the runtime. Results of probes are reset for new attempts.
void refresh(TrackedPod& tracked, const runtime::SandboxStatus* runtime_status, WallTime now,
             MonoTime mono);

// Adds the ephemeral containers that are new in the pod.
void note_ephemeral(TrackedPod& tracked, const core::Pod& pod);

TrackedContainer* find_tracked(TrackedPod& tracked, const std::string& container);
const TrackedContainer* find_tracked(const TrackedPod& tracked, const std::string& container);

// These functions apply events that happened after the runtime reported `runtime_status`.
runtime::ContainerStatus& note_started(runtime::SandboxStatus& runtime_status,
                                       const std::string& container, uint32_t attempt,
                                       const std::string& image, WallTime at);
void note_exit(runtime::SandboxStatus& runtime_status, const runtime::ContainerExited& exited);
void note_removed(runtime::SandboxStatus& runtime_status, const std::string& container,
                  uint32_t attempt);

}  // namespace shoal::agent
