#pragma once
// LocalPod is what the parts of a PodActor share: which pod it is, the runtime's state of it, and
// the tracked values that decide() reads. It also schedules the next reconciliation. Used only by
// that actor.

#include "node/agent/lifecycle/runtime_specs.hpp"
#include "node/agent/pod/pod_events.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::agent {

using PodPtr = objects::Typed<core::Pod>;

class LocalPod {
 public:
  // The context, the parts and the name must outlive this object.
  LocalPod(Context& context, const NodeParts& node, const PodName& name,
           std::function<void()> reconcile);

  const AgentSetup& setup() const { return *node.setup; }
  const runtime::RuntimeRef& runtime() const { return node.setup->runtime.ref; }
  runtime::ContainerKey key(const std::string& container, uint32_t attempt) const {
    return {name.uid, container, attempt};
  }
  std::string folder() const;
  std::string ip() const { return runtime_status ? runtime_status->ip : ""; }
  bool may_have_sandbox() const { return runtime_status || tracked.sandbox_starting; }
  const core::Container* find_container(const core::Pod& pod, const std::string& container) const;

  PodInput input(const core::Pod* pod) const;
  SpecContext spec_context() const;
  Sources sources(const objects::View& view) const;
  void begin_tracking(const core::Pod& pod);
  void refresh_tracked();

  void requeue_in(Duration delay);
  void requeued();             // after PodWait::reconcile
  void operation_completed();  // notes the time, and reconciles the pod
  // Lists the runtime's pods, unless that is in progress. Nothing is decided until it has answered.
  void ask_runtime();
  void list_sandboxes();  // after PodWait::runtime
  void on(const SandboxesListed& m);
  bool asks_runtime() const { return asking_; }
  // Whether the runtime has completed an operation after this time.
  bool has_changed_since(MonoTime time) const { return last_operation_ >= time; }

  Context& context;
  const IncarnationRef<PodMail> self{context};
  const NodeParts& node;
  const PodName& name;
  const std::function<void()> reconcile;
  PodEvents events;
  std::optional<runtime::SandboxStatus> runtime_status;
  bool needs_images = true;  // see runtime::NewSandbox
  TrackedPod tracked;
  // Each reconciliation computes these again; see PodInput.
  std::vector<std::pair<std::string, std::string>> config_errors;
  std::string volumes_error;

 private:
  bool asking_ = false;
  MonoTime last_operation_{};
  std::optional<TimerId> timer_;
};

}  // namespace shoal::agent
