// Connects the aggregator, the metrics API and the kubelet API with the rest of the node.

#include "actors/apiserver/aggregator/availability_actor.hpp"
#include "actors/apiserver/metrics_api/metrics_actor.hpp"
#include "actors/apiserver/server/answer.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "node/assembly/node.hpp"
#include "node/assembly/pod_usage.hpp"

namespace shoal::node {
namespace {

aggregator::BuiltInApi metrics_api(const std::string& version,
                                   Ref<usage::MetricsActor::Mail> actor) {
  const auto serve = [actor](const api::Call& call, std::shared_ptr<http::Exchange> exchange) {
    const auto done = [exchange](api::Answer answer) {
      api::respond(*exchange, std::move(answer));
    };
    if (actor.send(usage::ReadMetrics{call, done}) != Delivery::accepted)
      done(api::status_answer({Code::too_many_requests, "the metrics API is busy; try again"}, {}));
  };
  return {usage::metrics_group, version, usage::metrics_resources(version), serve};
}

bool is_available(const auto& api_service) {
  return std::ranges::any_of(api_service.status.conditions, [](const auto& condition) {
    return condition.type == "Available" && condition.status == "True";
  });
}

}  // namespace

std::shared_ptr<api::Extensions> Node::make_extensions() {
  front_proxy_ = std::make_shared<aggregator::FrontProxy>([this] {
    const auto keys = keys_->current();
    return keys->authorities[keys->signer].key_pem;
  });
  aggregator::AggregatorSetup setup{
      [this] { return state_->view(); }, &clock_, proxy_, front_proxy_, {}};
  if (!options_.api_only) {
    const auto actor = make_ref<usage::MetricsActor>();
    const auto collect = [this](Reply<usage::Samples> reply) {
      collect_samples(*cluster_, {}, std::move(reply));
    };
    extension_actors_.push_back(worker<usage::MetricsActor>(
        "metrics-api", actor, usage::MetricsSetup{setup.view, collect}));
    extension_actors_.push_back(worker<kubelet::KubeletActor>("kubelet-api", refs_.kubelet));
    for (const auto* served : usage::metrics_versions)
      setup.built_in.push_back(metrics_api(served, actor));
  }
  const auto made = std::make_shared<aggregator::Aggregator>(std::move(setup));
  ask_adapter_ = [made](const std::string& path, Reply<std::string> reply) {
    // The manifests of adapters grant access to this account.
    const api::Caller autoscaler{"system:serviceaccount:kube-system:horizontal-pod-autoscaler",
                                 "",
                                 {"system:serviceaccounts", "system:serviceaccounts:kube-system",
                                  std::string(api::group_authenticated)}};
    made->read_as(autoscaler, path, [reply](auto body) { reply.answer(std::move(body)); });
  };
  metrics_.gauges_read("aggregator_unavailable_apiservice",
                       "Whether the server of an APIService is unavailable", {"name"},
                       [this](const metrics::Registry::Emit& emit) {
                         const auto all = state_->view().derived<aggregator::ApiServices>();
                         for (const auto& [key, service] : all->remote)
                           emit({service->metadata.name}, is_available(*service) ? 0 : 1);
                       });
  const auto is_leader = [this] { return state_->leadership().leader() == state_->member(); };
  using aggregator::AvailabilityActor;
  extension_actors_.push_back(
      worker<AvailabilityActor>("api-services", make_ref<AvailabilityActor>(),
                                aggregator::AvailabilitySetup{made, is_leader, propose()}));
  return made;
}

Result<controllers::ConfigEntries> Node::extension_authentication(
    controllers::ConfigEntries published) {
  SHOAL_ASSIGN(const auto client_ca, client_authorities(trusted_pem(), options_));
  return front_proxy_->publish(std::move(published), client_ca, clock_.wall());
}

}  // namespace shoal::node
