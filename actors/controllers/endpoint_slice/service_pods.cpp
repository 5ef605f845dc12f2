#include "actors/controllers/endpoint_slice/service_pods.hpp"

#include <algorithm>

#include "actors/controllers/framework/pod_index.hpp"
#include "schema/kinds/common/conditions.hpp"
#include "schema/kinds/core/node.hpp"
#include "storage/objects/outline.hpp"
#include "storage/objects/pod_move.hpp"

namespace shoal::controllers {
namespace {

constexpr std::string_view zone_label = "topology.kubernetes.io/zone";

std::string zone_of(const core::Node& node) {
  const auto* zone = node.metadata.labels.get(zone_label);
  return zone ? *zone : std::string();
}

// A node without a Ready condition has not reported yet; its pods may still serve.
bool may_serve(const core::Node& node) {
  auto ready = condition_status(node.status, "Ready");
  return ready.empty() || ready == "True";
}

bool has_ended(const core::Pod& pod) {
  return pod.status.phase == "Succeeded" || pod.status.phase == "Failed";
}

bool is_being_deleted(const core::Pod& pod) {
  return !pod.metadata.deletionTimestamp.is_zero() ||
         objects::move_of(pod) == objects::Move::replaced;
}

bool same_for_services(const core::Pod& a, const core::Pod& b) {
  return a.status.podIP == b.status.podIP && a.spec.nodeName == b.spec.nodeName &&
         has_ended(a) == has_ended(b) && a.metadata.labels == b.metadata.labels &&
         is_being_deleted(a) == is_being_deleted(b) &&
         condition_status(a.status, "Ready") == condition_status(b.status, "Ready");
}

void push_services(const objects::View& view, const core::Pod& pod, std::vector<ObjectName>& out) {
  const auto& kind = objects::View::kind_of<core::Service>();
  for (auto& name : services_of(view, pod.metadata))
    out.push_back({&kind, pod.metadata.namespace_, std::move(name)});
}

void enqueue_services_for_pod(const ObjectChange& seen, const objects::View& view,
                              std::vector<ObjectName>& out) {
  const auto* before = seen.before ? &seen.before->as<core::Pod>() : nullptr;
  const auto* after = seen.after ? &seen.after->as<core::Pod>() : nullptr;
  if (before && before->status.podIP.empty()) before = nullptr;  // it is not an endpoint
  if (after && after->status.podIP.empty()) after = nullptr;
  if (before && after && same_for_services(*before, *after)) return;
  if (after) push_services(view, *after, out);
  if (before && !(after && after->metadata.labels == before->metadata.labels))
    push_services(view, *before, out);
}

void enqueue_services_for_node(const ObjectChange& seen, const objects::View& view,
                               std::vector<ObjectName>& out) {
  if (seen.before && seen.after) {
    const auto& before = seen.before->as<core::Node>();
    const auto& after = seen.after->as<core::Node>();
    if (may_serve(before) == may_serve(after) && zone_of(before) == zone_of(after)) return;
  }
  for (const auto& pod : view.by_index<core::Pod>("node", seen.metadata().name))
    push_services(view, *pod, out);
}

ServicePod service_pod(const objects::View& view, const objects::Typed<core::Pod>& pod) {
  ServicePod found{pod};
  found.ready = condition_status(pod->status, "Ready") == "True";
  found.terminating = is_being_deleted(*pod);
  if (auto node = objects::get_node_outline(view, pod->spec.nodeName)) {
    found.ready = found.ready && may_serve(*node);
    found.zone = zone_of(*node);
  }
  return found;
}

}  // namespace

bool ServicePods::ours() const {
  return service && !service->spec.selector.empty() && service->spec.type != "ExternalName";
}

std::vector<Watch> service_watches() {
  return {watch<core::Pod>(enqueue_services_for_pod), watch<core::Node>(enqueue_services_for_node)};
}

ServicePods observe_service(const objects::View& view, const ObjectName& object) {
  ServicePods observed;
  observed.service = view.get<core::Service>(object.namespace_, object.name);
  if (!observed.ours()) return observed;
  const auto selector = schema::LabelSelector::of(observed.service->spec.selector);
  const bool names_ports = std::ranges::any_of(
      observed.service->spec.ports, [](const auto& port) { return port.targetPort.is_text(); });
  const auto form = names_ports ? PodForm::whole : PodForm::outline;
  for (const auto& pod : select_pods(view, object.namespace_, selector, form))
    if (!pod->status.podIP.empty() && !has_ended(*pod))
      observed.pods.push_back(service_pod(view, pod));
  return observed;
}

}  // namespace shoal::controllers
