#pragma once
// ResourcesActor measures a real node. It tells the registrar about pressure and images, maintains
// the cgroups of the QoS classes, and evicts one pod at a time while a resource is scarce. See
// docs/reference/node-resources.md. It also stops all pods when the machine shuts down.

#include "node/agent/parts/node_parts.hpp"
#include "node/agent/resources/resource_state.hpp"
#include "node/agent/resources/resources.capnp.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::agent {

class ResourcesActor final : public Actor<ResourcesActor, ResourcesMail> {
 public:
  // `state` is the object that the other actors read as NodeParts::resources.
  ResourcesActor(Context& context, std::shared_ptr<const NodeParts> parts,
                 std::shared_ptr<ResourceState> state)
      : Actor(context), parts_(std::move(parts)), state_(std::move(state)) {}
  Status start() override;
  void on(const LimitExceeded& m);
  void on(const PodReleased& m) { state_->mark_released(m.uid); }
  void on(const PodGone& m) { state_->forget(m.uid); }
  void on(const MeasureNode&);
  void on(const NodeMeasured& m);
  void on(const RefreshImages&);
  void on(const ImagesListed& m);
  void on(const ImagesRemoved& m) { reclaiming_.erase(m.signal); }
  void on(const StatsRead& m);
  void on(const PodsMeasured& m);
  void on(const CheckShutdown&);

 private:
  using Pods = std::vector<std::shared_ptr<const core::Pod>>;
  struct Victim {
    Uid uid;
    MonoTime killed;  // the end of its grace period
    Duration grace;
  };
  struct Postponement {
    MonoTime since, until;
  };

  Pods active_pods() const;
  void publish();
  void await_victim();
  void manage_reserve();
  void reclaim(Signal signal);
  void collect_stats(Signal signal);
  bool postpone_eviction(const std::vector<PodUsage>& pods, const PodUsage& chosen);
  bool knows_pods() const;
  Pods pods_to_shut_down() const;
  void warn(const char* reason, std::string message);
  const AgentSetup& setup() const { return *parts_->setup; }

  std::shared_ptr<const NodeParts> parts_;
  std::shared_ptr<ResourceState> state_;
  PressureHistory history_;
  NodeReport report_;
  std::optional<std::string> image_folder_;  // nothing until the runtime has answered
  std::string cgroup_error_;
  std::optional<Shortage> shortage_;  // according to the last measurement
  // The resources that are being reclaimed now, with the pods that the runtime has measured.
  std::map<Signal, std::vector<PodUsage>> reclaiming_;
  bool images_removed_ = false;            // since the last eviction for the current shortage
  std::optional<MonoTime> reserves_kept_;  // when they were last created, after the last shortage
  std::optional<Victim> victim_;
  std::optional<MonoTime> adopted_at_;  // when this actor first saw that the pods were adopted
  bool follows_victim_ = false;         // the current shortage has outlasted an eviction
  std::optional<Postponement> postponed_;
};

}  // namespace shoal::agent
