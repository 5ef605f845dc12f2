#pragma once
// KubeletActor answers the kubelet API for the nodes of this process. It measures a node only when
// a client asks, and at most once a second.

#include "actors/api/rest/connect.hpp"
#include "node/agent/agent.hpp"
#include "node/agent/kubelet/kubelet_api.capnp.hpp"
#include "node/agent/kubelet/node_stats.hpp"
#include "schema/actor/actor.hpp"
#include "schema/base/metrics/metrics.hpp"

namespace shoal::kubelet {

class KubeletActor final : public Actor<KubeletActor, KubeletMail> {
 public:
  // `metrics` are those of this process, and must outlive the actor.
  KubeletActor(Context& context, agent::AgentSetups setups, const metrics::Registry* metrics)
      : Actor(context), setups_(std::move(setups)), metrics_(metrics) {}
  void on(const ReadPage& m);
  void on(const MachineMeasured& m);
  void on(const NetworksMeasured& m);
  void on(const CgroupsMeasured& m);
  void on(const PodMeasured& m);
  void on(const VolumesMeasured& m);
  void on(const VolumesOverdue& m) { end_wait_for_volumes(nodes_.at(m.node)); }

 private:
  struct Measurements {
    NodeStats last, next;
    size_t missing_parts = 0;               // of `next`
    std::vector<ReadPage> waiting;          // for `next`
    VolumesOfPods volumes;                  // as last measured
    std::optional<MonoTime> volumes_begun;  // when the last measurement of volumes began
    std::set<Uid> measuring;  // the pods whose volumes have not answered since it or an earlier one
    std::optional<ReadPage> waiting_for_volumes;  // the request that began that measurement
  };
  void measure_machine(const agent::AgentSetup& setup, Measurements& node);
  void measure_networks(const agent::AgentSetup& setup, Measurements& node);
  void measure_cgroups(const agent::AgentSetup& setup, Measurements& node);
  void measure_volumes(const agent::AgentSetup& setup, Measurements& node, const ReadPage& request);
  void end_wait_for_volumes(Measurements& node);
  void continue_with_volumes(Measurements& node, const ReadPage& request);
  void measure_pods(const agent::AgentSetup& setup, Measurements& node);
  void finish_part(Measurements& node);

  const agent::AgentSetups setups_;
  const metrics::Registry* const metrics_;
  std::map<NodeName, Measurements> nodes_;  // entries are never removed
};

}  // namespace shoal::kubelet
