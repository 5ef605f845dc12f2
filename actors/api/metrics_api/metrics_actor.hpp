#pragma once
// MetricsActor answers requests for metrics.k8s.io. It asks the nodes for samples only while
// clients ask it, and at most once a second. A rate needs two samples, so a request after a long
// pause takes a second.

#include "actors/api/metrics_api/metrics_api.capnp.hpp"
#include "actors/api/metrics_api/metrics_api.hpp"
#include "actors/cluster/rules/cluster_actors.capnp.hpp"
#include "schema/actor/actor.hpp"
#include "storage/objects/local_replica.hpp"

namespace shoal::metrics_api {

struct MetricsSetup {
  const objects::LocalReplica* replica = nullptr;
  Ref<cluster::SamplerMail> sampler;
};

class MetricsActor final : public Actor<MetricsActor, MetricsMail> {
 public:
  MetricsActor(Context& context, MetricsSetup setup) : Actor(context), setup_(std::move(setup)) {}
  void on(const ReadMetrics& m);
  void on(const TakeSamples&);

 private:
  void add_round(Result<usage::Samples> samples);
  void answer(const ReadMetrics& m) const;

  const MetricsSetup setup_;
  std::vector<ReadMetrics> waiting_;    // not empty exactly while samples are being taken
  std::vector<usage::Samples> rounds_;  // at most two, the older one first
  MonoTime sampled_{};                  // the end of the last round
  Measurement measured_;
};

}  // namespace shoal::metrics_api
