#pragma once
// UsageActor measures the pods of namespaces that have HorizontalPodAutoscalers, on the node that
// hosts their controller. Every five seconds, it asks all nodes for samples and publishes the
// average of the last fifteen seconds. Without autoscalers, it is idle. It also reads the
// autoscalers' metrics from adapters, every fifteen seconds.

#include <functional>
#include <memory>
#include <vector>

#include "actors/api/aggregator/aggregator.capnp.hpp"
#include "actors/cluster/rules/cluster_actors.capnp.hpp"
#include "actors/cluster/usage/usage.hpp"
#include "node/daemon/control_plane/control_plane.capnp.hpp"
#include "schema/actor/actor.hpp"
#include "schema/base/published.hpp"
#include "storage/objects/local_replica.hpp"

namespace shoal::daemon {

using LatestUsage = Published<usage::Table>;

struct UsageSetup {
  const objects::LocalReplica* replica = nullptr;
  std::function<bool()> hosts_autoscalers;
  Ref<cluster::SamplerMail> sampler;
  Ref<aggregator::AvailabilityMail> api_services;  // null: no adapter can be read
  LatestUsage* latest = nullptr;                   // receives the results; must outlive the actor
};

class UsageActor final : public Actor<UsageActor, UsageMail> {
 public:
  UsageActor(Context& context, std::shared_ptr<const UsageSetup> setup)
      : Actor(context), setup_(std::move(setup)) {}
  Status start() override;
  void on(const MeasureUsage&);

 private:
  void finish_round(usage::Namespaces namespaces, usage::Samples samples);
  void update_queries(const usage::Namespaces& namespaces);
  void ask_adapters();

  struct Query {
    std::optional<Result<usage::Readings>> readings;
    MonoTime due{}, answered{};
  };

  const std::shared_ptr<const UsageSetup> setup_;
  std::vector<usage::Samples> rounds_;          // oldest first
  usage::Namespaces measured_;                  // in the last round
  std::map<std::string, Query> queries_;        // by path
  std::multimap<MonoTime, std::string> queue_;  // their paths, by the time at which they are due
  size_t queries_inflight_ = 0;
};

}  // namespace shoal::daemon
