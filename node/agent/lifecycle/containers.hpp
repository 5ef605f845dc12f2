#pragma once
// Describes one container for decisions: its spec, the runtime's state of its last two attempts,
// its stored status, and what should happen with it next. Points into a PodInput. Pure.

#include <optional>
#include <string>
#include <vector>

#include "node/agent/lifecycle/pod_input.hpp"

namespace shoal::agent {

// The crash loop backoff of Kubernetes: the first restart is immediate, then the delay grows from
// 10 s to 300 s, doubling each time. After a run of ten minutes, the next restart is immediate
// again.
inline constexpr Duration back_off_first = 10s;
inline constexpr Duration back_off_max = 300s;
inline constexpr Duration back_off_reset_after = 600s;
Duration back_off(uint32_t crashes);  // 0 without crashes

// The reason for stopping a container whose image or resources have changed.
inline constexpr std::string_view definition_changed = "definition changed, will be restarted";

// Returns the status of a container of any type, or null.
const core::ContainerStatus* stored_status(const core::PodStatus& pod, const std::string& name);

enum class ContainerPhase : uint8_t {
  fresh,        // has never run; start it
  running,      // running or starting
  backing_off,  // will be started after RestartPlan::wait
  due,          // has ended; start it again now
  succeeded,    // has ended and will not be restarted
  failed,       // has ended and will not be restarted
};

struct ContainerFacts {
  const core::Container* spec = nullptr;
  const TrackedContainer* tracked = nullptr;           // never null
  const runtime::ContainerStatus* current = nullptr;   // the latest attempt
  const runtime::ContainerStatus* previous = nullptr;  // the attempt before, if it is still known
  const core::ContainerStatus* stored = nullptr;
  bool init = false;
  bool sidecar = false;    // an init container that keeps running
  bool ephemeral = false;  // counts neither for the phase nor for the readiness of the pod

  bool runs() const { return current && current->state != runtime::ContainerState::exited; }
  // Whether the current or last run used another image than the specification names now.
  bool changed() const {
    return current && !current->image.empty() && current->image != spec->image;
  }
  bool image_failed() const {
    return tracked->image.name == spec->image && !tracked->image.error.ok();
  }
  // Whether its postStart hook has finished and its startup probe has passed, if it has them.
  bool started() const;
  bool ready() const;
  const ProbeVerdict& probe(ProbeKind kind) const {
    return tracked->probes[static_cast<size_t>(kind)];
  }
};

struct RestartPlan {
  ContainerPhase phase = ContainerPhase::fresh;
  Duration wait{};   // backing_off: remaining time
  Duration delay{};  // backing_off: total time
  uint32_t next_attempt = 0;
};

// Returns init containers first and ephemeral containers last, in the order of the spec.
std::vector<ContainerFacts> facts_of(const PodInput& input);
RestartPlan restart_plan(const PodInput& input, const ContainerFacts& container);
const core::Probe* probe_of(const core::Container& container, ProbeKind kind);
// Whether all init containers have completed, or had completed before a main container started.
bool initialized(const PodInput& input, const std::vector<ContainerFacts>& all);

}  // namespace shoal::agent
