#pragma once
// PodChildren keeps an actor for each container and each probe of a pod, from the start of its
// sandbox until the pod has ended:
//
//   pods/<namespace>/<name>/containers/<container>
//   pods/<namespace>/<name>/containers/<container>/<startup, readiness or liveness>
//
// Their supervisor is "pods", like that of the pod's actor. A pod therefore needs no supervisors of
// its own, and the restart of one of its actors affects none of the others.

#include "node/agent/pod/container_actor.hpp"
#include "node/agent/pod/local_pod.hpp"

namespace shoal::agent {

// The state of a PodActor that survives its restarts. Only one incarnation uses it at a time.
struct PodActorState {
  struct Probe {
    Ref<ProbeMail> actor;             // null: the container has no such probe
    std::optional<uint32_t> attempt;  // of the last order; nothing: idle
    bool uncertain = false;           // the actor of the pod or probe has restarted since
  };
  // A postStart hook that has been ordered, and is running or has failed.
  struct PostStart {
    uint32_t attempt;
    std::string error = {};
  };
  struct Child {
    std::shared_ptr<const PodContainer> container;
    Ref<ContainerMail> actor;
    std::array<Probe, probe_kinds> probes;
    std::unique_ptr<PostStart> post_start;
  };

  std::shared_ptr<const NodeParts> node;
  std::shared_ptr<const PodName> name;
  PodRef actor;
  std::vector<Child> children{};
  bool retiring = false;
};

class PodChildren {
 public:
  PodChildren(LocalPod& pod, PodActorState& state);

  // Starts the actors that are missing.
  void start(const core::Pod& pod);
  Ref<ContainerMail> actor_of(const std::string& container) const;  // null if it has none
  void forget_attempts() const;
  // The runtime knows nothing about hooks, so PodActorState keeps their state across restarts.
  void note_hook(const std::string& container, std::optional<PodActorState::PostStart> hook) const;
  void note_hook_end(const PostStartEnded& m) const;
  void recall_hooks() const;  // copies them into the new TrackedPod
  // Makes exactly these probes run. The pod may be null if there are none.
  void run_probes(const std::vector<RunProbe>& wanted, const core::Pod* pod);
  void probe_restarted(const ProbeRestarted& m);

  // Begins or continues to stop all actors. Returns true if none is left; otherwise the pod is
  // reconciled again later.
  bool retire();
  bool retiring() const { return state_.retiring; }
  void on(const ChildStopped& m);

 private:
  PodActorState::Child* find(const std::string& container) const;
  void start_child(const core::Pod& pod, const core::Container& spec);
  ProbeMail order_for(const RunProbe* run, const core::Pod* pod) const;
  void stop_child(std::string id);

  LocalPod& pod_;
  PodActorState& state_;
  uint32_t stops_in_flight_ = 0;
  bool stop_failed_ = false;
};

}  // namespace shoal::agent
