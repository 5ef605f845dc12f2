#pragma once
// SamplerActor measures the CPU and memory that the pods of this process use. For the autoscaler
// and the metrics API, it also collects the samples of the other nodes. It keeps no state.

#include <memory>
#include <vector>

#include "actors/cluster/context/cluster.hpp"
#include "actors/cluster/usage/usage.hpp"
#include "node/daemon/hosting/agents.hpp"
#include "node/runtime/mailbox/runtime_ref.hpp"
#include "schema/actor/actor.hpp"
#include "schema/actor/reply.hpp"

namespace shoal::daemon {

// Answers with samples of the pods in these namespaces. Pods that a runtime cannot measure are
// omitted. The clock must outlive the runtimes. Unless `machine` is empty, a request for all
// namespaces also gets a sample of this machine, under that node name. An empty set of namespaces
// means all. Thread safe; never blocks. The reply runs on any thread.
void answer_usage(const std::vector<runtime::RuntimeRef>& runtimes,
                  std::function<Uid(const Uid&)> api_uid, const std::string& machine,
                  const Clock& clock, const usage::Namespaces& namespaces,
                  Reply<usage::Samples> reply);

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

}  // namespace shoal::daemon
