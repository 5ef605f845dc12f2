#pragma once
// SamplerActor measures the CPU and memory that the pods of this process use. For the autoscaler
// and the metrics API, it also collects the samples of the other nodes. It keeps no state.

#include "actors/cluster/context/cluster.hpp"
#include "node/daemon/hosting/agents.hpp"
#include "node/daemon/hosting/pod_usage.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::node {

// The objects that it points to must outlive the actor.
struct SamplerSetup {
  const Agents* agents = nullptr;
  cluster::Cluster* cluster = nullptr;
  std::string machine;  // see answer_usage()
};

class SamplerActor final : public Actor<SamplerActor, cluster::SamplerMail> {
 public:
  SamplerActor(Context& context, SamplerSetup setup) : Actor(context), setup_(std::move(setup)) {}
  void on(const cluster::SampleUsage& m) {
    answer_usage(setup_.agents->runtimes(), setup_.agents->api_uids(), setup_.machine,
                 context().clock(), m.namespaces, m.reply);
  }
  void on(const cluster::CollectUsage& m) { setup_.cluster->ask_usage(m.namespaces, m.reply); }

 private:
  const SamplerSetup setup_;
};

}  // namespace shoal::node
