#include "actors/controllers/endpoint_slice/slice_mirror.hpp"

#include <algorithm>

#include "actors/controllers/endpoint_slice/service_pods.hpp"
#include "actors/controllers/framework/ownership.hpp"

namespace shoal::controllers {
namespace {

using discovery::EndpointSlice;

constexpr std::string_view mirror_manager = "endpointslicemirroring-controller.k8s.io";
constexpr std::string_view skip_label = "endpointslice.kubernetes.io/skip-mirror";
constexpr std::string_view leader_annotation = "control-plane.alpha.kubernetes.io/leader";
constexpr std::string_view annotations_not_copied[] = {
    "endpoints.kubernetes.io/last-change-trigger-time",
    "kubectl.kubernetes.io/last-applied-configuration"};

// Endpoints objects were also used to elect leaders.
bool wants_mirror(const core::Endpoints& endpoints) {
  const auto* skip = endpoints.metadata.labels.get(skip_label);
  return !(skip && *skip == "true") && !endpoints.metadata.annotations.contains(leader_annotation);
}

void set_metadata(const core::Endpoints& endpoints, EndpointSlice& slice) {
  auto& metadata = slice.metadata;
  metadata.labels = endpoints.metadata.labels;
  metadata.labels[slice_names::service_name] = endpoints.metadata.name;
  metadata.labels[slice_names::managed_by] = mirror_manager;
  metadata.annotations = endpoints.metadata.annotations;
  for (const auto name : annotations_not_copied) metadata.annotations.erase(name);
  if (metadata.ownerReferences.empty())
    metadata.ownerReferences.push_back(
        controller_reference(objects::View::kind_of<core::Endpoints>(), endpoints.metadata));
}

std::vector<discovery::EndpointPort> ports_of(const core::EndpointSubset& subset) {
  std::vector<discovery::EndpointPort> ports;
  for (const auto& port : subset.ports) {
    auto& copy = ports.emplace_back();
    copy.name = port.name;
    copy.port = port.port;
    copy.protocol = port.protocol;
    copy.appProtocol = port.appProtocol;
  }
  return ports;
}

discovery::Endpoint endpoint_of(const core::EndpointAddress& address, bool ready) {
  discovery::Endpoint endpoint;
  endpoint.addresses = {address.ip};
  endpoint.conditions.ready = ready;
  endpoint.targetRef = address.targetRef;
  endpoint.nodeName = address.nodeName;
  if (!address.hostname.empty()) endpoint.hostname = address.hostname;
  return endpoint;
}

// Returns one group for each set of ports, with the addresses of one type.
std::vector<SliceContent> groups_of(const core::Endpoints& endpoints, bool ipv6) {
  std::vector<SliceContent> groups;
  for (const auto& subset : endpoints.subsets) {
    SliceContent content{ports_of(subset), {}};
    const auto add = [&](const std::vector<core::EndpointAddress>& addresses, bool ready) {
      for (const auto& address : addresses)
        if ((address.ip.find(':') != std::string::npos) == ipv6)
          content.endpoints.push_back(endpoint_of(address, ready));
    };
    add(subset.addresses, true);
    add(subset.notReadyAddresses, false);
    if (content.endpoints.empty()) continue;
    const auto same = std::ranges::find(groups, content.ports, &SliceContent::ports);
    if (same == groups.end())
      groups.push_back(std::move(content));
    else
      std::ranges::move(content.endpoints, std::back_inserter(same->endpoints));
  }
  return groups;
}

void enqueue_for_service(const ObjectChange& seen, const objects::View&,
                         std::vector<ObjectName>& out) {
  const auto& metadata = seen.metadata();
  out.push_back({&objects::View::kind_of<core::Endpoints>(), metadata.namespace_, metadata.name});
}

}  // namespace

std::vector<Watch> EndpointSliceMirror::watches() {
  return {watch<core::Service>(enqueue_for_service), watch<EndpointSlice>()};
}

EndpointSliceMirror::Observed EndpointSliceMirror::observe(const objects::View& view,
                                                           const ObjectName& object) {
  Observed observed;
  observed.endpoints = view.get<core::Endpoints>(object.namespace_, object.name);
  if (!observed.endpoints) return observed;
  const auto service = view.get<core::Service>(object.namespace_, object.name);
  observed.is_mirrored =
      service && service->spec.selector.empty() && wants_mirror(*observed.endpoints);
  for (auto& slice : view.owned_by<EndpointSlice>(observed.endpoints->metadata)) {
    const auto* by = slice->metadata.labels.get(slice_names::managed_by);
    if (by && *by == mirror_manager && !is_terminating(slice->metadata))
      observed.slices.push_back(std::move(slice));
  }
  return observed;
}

objects::Plan EndpointSliceMirror::reconcile(const Observed& observed, const Inputs&) {
  objects::Plan plan;
  if (!observed.endpoints || is_terminating(observed.endpoints->metadata)) return plan;
  const auto& endpoints = *observed.endpoints;
  for (const std::string_view type : {"IPv4", "IPv6"}) {
    std::vector<SliceContent> wanted;
    if (observed.is_mirrored) wanted = groups_of(endpoints, type == "IPv6");
    Slices existing;
    for (const auto& slice : observed.slices)
      if (slice->addressType == type) existing.push_back(slice);
    plan_slices(
        std::move(wanted), existing, endpoints.metadata, type,
        [&](EndpointSlice& slice) { set_metadata(endpoints, slice); }, plan);
  }
  return plan;
}

}  // namespace shoal::controllers
