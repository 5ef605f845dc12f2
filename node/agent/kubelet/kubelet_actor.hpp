#pragma once
// KubeletActor answers the kubelet API for the nodes of this process. It measures a node only when
// a client asks, and at most once a second.

#include "actors/api/rest/connect.hpp"
#include "node/agent/kubelet/kubelet_api.capnp.hpp"
#include "node/agent/kubelet/node_stats.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::kubelet {

class KubeletActor final : public Actor<KubeletActor, KubeletMail> {
 public:
  explicit KubeletActor(Context& context) : Actor(context) {}
  void on(const ReadPage& m);

 private:
  struct Measurements {
    NodeStats last, next;
    size_t missing_parts = 0;       // of `next`
    std::vector<ReadPage> waiting;  // for `next`
    VolumesOfPods volumes;          // as last measured
    std::optional<MonoTime> volumes_read;
    bool measuring_volumes = false;
  };
  void measure_machine(const agent::AgentSetup& setup, Measurements& node);
  void measure_networks(const agent::AgentSetup& setup, Measurements& node);
  void measure_cgroups(const agent::AgentSetup& setup, Measurements& node);
  void measure_volumes(const agent::AgentSetup& setup, Measurements& node,
                       const std::function<void()>& then);
  void measure_pods(const agent::AgentSetup& setup, Measurements& node);
  void finish_part(Measurements& node);

  std::map<std::string, Measurements> nodes_;  // entries are never removed
};

}  // namespace shoal::kubelet
