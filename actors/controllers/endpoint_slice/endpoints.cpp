#include "actors/controllers/endpoint_slice/endpoints.hpp"

#include <algorithm>

#include "actors/controllers/endpoint_slice/port_groups.hpp"
#include "actors/controllers/endpoint_slice/service_pods.hpp"
#include "schema/kinds/discovery/validation.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

constexpr std::string_view managed_by = "endpoints.kubernetes.io/managed-by";
constexpr std::string_view endpoints_manager = "endpoint-controller";
constexpr std::string_view over_capacity = "endpoints.kubernetes.io/over-capacity";

core::EndpointAddress address_of(const core::Service& service, const core::Pod& pod) {
  core::EndpointAddress address;
  address.ip = pod.status.podIP;
  if (pod.spec.subdomain == service.metadata.name) address.hostname = pod.spec.hostname;
  if (!pod.spec.nodeName.empty()) address.nodeName = pod.spec.nodeName;
  auto& target = address.targetRef.emplace();
  target.kind = "Pod";
  target.namespace_ = pod.metadata.namespace_;
  target.name = pod.metadata.name;
  target.uid = pod.metadata.uid;
  return address;
}

// Creates one subset for each set of ports. Returns false if there were too many addresses.
bool fill(const ServicePods& backends, std::vector<core::EndpointSubset>& subsets) {
  const auto& service = *backends.service;
  bool published = service.spec.publishNotReadyAddresses;
  size_t count = 0;
  PortGroups ports(service);
  for (const auto& pod : backends.pods) {
    if (pod.terminating && !published) continue;
    if (count++ == endpoints_addresses_max) return false;
    if (count * service.spec.ports.size() > endpoint_combinations_max) return false;
    const auto group = ports.add(*pod.pod);
    if (!group) return false;
    if (*group == subsets.size())
      subsets.push_back({{}, {}, ports.ports<core::EndpointPort>(*group)});
    auto& subset = subsets[*group];
    auto& list = pod.ready || published ? subset.addresses : subset.notReadyAddresses;
    list.push_back(address_of(service, *pod.pod));
  }
  return true;
}

void sort_by_address(std::vector<core::EndpointSubset>& subsets) {
  auto before = [](const auto& a, const auto& b) { return a.ip < b.ip; };
  for (auto& subset : subsets) {
    std::sort(subset.addresses.begin(), subset.addresses.end(), before);
    std::sort(subset.notReadyAddresses.begin(), subset.notReadyAddresses.end(), before);
  }
}

core::Endpoints wanted(const ServicePods& backends, core::Endpoints endpoints) {
  const auto& service = *backends.service;
  auto& metadata = endpoints.metadata;
  metadata.name = service.metadata.name;
  metadata.namespace_ = service.metadata.namespace_;
  metadata.labels = service.metadata.labels;
  metadata.labels[managed_by] = endpoints_manager;
  if (service.spec.clusterIP == "None") metadata.labels[slice_names::headless] = "";
  metadata.ownerReferences.resize(1);
  auto& owner = metadata.ownerReferences.front();
  owner.apiVersion = "v1";
  owner.kind = "Service";
  owner.name = service.metadata.name;
  owner.uid = service.metadata.uid;
  owner.controller = true;
  endpoints.subsets.clear();
  if (fill(backends, endpoints.subsets)) {
    metadata.annotations.erase(over_capacity);
  } else {
    metadata.annotations[over_capacity] = "truncated";
  }
  sort_by_address(endpoints.subsets);
  return endpoints;
}

}  // namespace

std::vector<Watch> EndpointsController::watches() {
  auto all = service_watches();
  all.push_back(watch<core::Endpoints>());
  return all;
}

EndpointsController::Observed EndpointsController::observe(const objects::View& view,
                                                           const ObjectName& object) {
  return {observe_service(view, object), view.get<core::Endpoints>(object.namespace_, object.name)};
}

objects::Plan EndpointsController::reconcile(const Observed& observed, const Inputs&) {
  const auto& backends = observed.backends;
  if (!backends.ours() || !backends.service->metadata.deletionTimestamp.is_zero()) return {};
  objects::Plan plan;
  if (!observed.endpoints) {
    plan.units.push_back(objects::unit_of(objects::create_of(wanted(backends, {})), "endpoints"));
    return plan;
  }
  if (!observed.endpoints->metadata.deletionTimestamp.is_zero()) return {};
  auto next = wanted(backends, *observed.endpoints);
  if (next == *observed.endpoints) return {};
  plan.units.push_back(objects::unit_of(objects::update_of(std::move(next)), "endpoints"));
  return plan;
}

}  // namespace shoal::controllers
