#pragma once
// PodActor manages one pod of this node. It collects the Pod object, the state of the runtime and
// its TrackedPod, and calls decide(). Its parts and the actors of its containers carry out the
// resulting actions. It then reports the pod's status if it has changed. After a restart, it asks
// the runtime for the current state and continues; containers are not affected.

#include "node/agent/parts/node_parts.hpp"
#include "node/agent/pod/pod_containers.hpp"
#include "node/agent/pod/pod_limits.hpp"
#include "node/agent/pod/pod_reporter.hpp"
#include "node/agent/pod/pod_sandbox.hpp"

namespace shoal::agent {

class PodActor final : public Actor<PodActor, PodMail>, public WorksOnObject {
 public:
  PodActor(Context& context, std::shared_ptr<PodActorState> state,
           std::shared_ptr<const runtime::SandboxStatus> runtime_status);
  Status start() override;
  void on(const ReconcilePod& m);
  void on(const PodExit& m) { containers_.exited(m.exited); }
  void on(const PodRuntimeStatus& m);
  void on(const ContainerStarted& m) { containers_.started(m); }
  void on(const StartFailed& m) { containers_.start_failed(m); }
  void on(const PostStartEnded& m) { containers_.post_start_ended(m); }
  void on(const StopFailed&);
  void on(const ProbeChanged& m) { containers_.probe_changed(m); }
  void on(const ProbeRestarted& m);
  void on(const PodTimer& m);
  void on(const SandboxesListed& m) { pod_.on(m); }
  void on(const SandboxCreated& m) { sandbox_.on(m); }
  void on(const SandboxLimited& m) { limits_.on(m); }
  void on(const SandboxRemoved& m) { sandbox_.on(m); }
  void on(const PullBegan& m) { containers_.on(m); }
  void on(const ImageEnsured& m) { containers_.on(m); }
  void on(const ContainerResized& m) { containers_.on(m); }
  void on(const ContainerRemoved& m) { containers_.on(m); }
  void on(const VolumesWritten& m) { volumes_.on(m); }
  void on(const StorageMeasured& m) { limits_.on(m); }
  void on(const KeyGenerated& m) { certificates_.on(m); }
  void on(const WriteEnded& m) { certificates_.on(m); }
  void on(const StatusReported& m) { reporter_.on(m); }
  void on(const ChildStopped& m) { children_.on(m); }

 private:
  void reconcile();
  void wait_for_release(const core::Pod* pod);
  PodPtr own_pod(const objects::View& view) const;
  void note_deletion(const core::Pod* pod, const objects::View& view);
  std::unique_ptr<const core::Pod> removed_in_absence(const objects::View& view) const;
  bool stop_removed_pod(const objects::View& view);
  void prepare(const PodPtr& pod, const objects::View& view);
  void carry_out(const PodActions& actions, const core::Pod* pod, const objects::View& view);
  void start_what_may_start(const PodActions& actions, const core::Pod& pod,
                            const objects::View& view);
  void report_gone();

  const std::shared_ptr<PodActorState> state_;
  LocalPod pod_;
  PodChildren children_{pod_, *state_};
  PodDrivers drivers_{pod_, state_->actor};
  PodCertificates certificates_{pod_};
  PodVolumes volumes_{pod_, drivers_, certificates_};
  PodLimits limits_{pod_};
  PodSandbox sandbox_{pod_, state_->actor};
  PodContainers containers_{pod_, children_, volumes_, drivers_};
  PodReporter reporter_{pod_};

  bool tracking_ = false;  // the TrackedPod was initialized
  bool exists_ = false;    // the object existed at the last reconciliation
  bool lease_bound_ = false;
  bool deletion_noted_ = false;
  bool gone_ = false;
  std::unique_ptr<const core::Pod> removed_;  // stands in for the object while the pod is stopped
};

}  // namespace shoal::agent
