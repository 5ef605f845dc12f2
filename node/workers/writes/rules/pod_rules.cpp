// The rules for a worker's pods, and for their certificates and tokens.

#include <algorithm>

#include "actors/api/access/authorization/node_references.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "node/runtime/images/rules/versions.hpp"
#include "node/workers/writes/rules/kind_rules.hpp"
#include "schema/kinds/apps/stateful_set.hpp"
#include "schema/kinds/certificates/certificates.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/service.hpp"
#include "schema/kinds/storage/storage.hpp"

namespace shoal::workers {
namespace {

using api::is_mirror;

constexpr size_t certificate_requests_max = 32;  // of one pod
constexpr size_t mirror_max_kib = 32;            // for a new mirror pod, and again for its status
constexpr size_t static_uid_max_bytes = 64;
constexpr int64_t default_token_seconds = 3600;

// Services, policies and proxies would send the traffic of others to this address, or trust it.
// Another network plugin may choose addresses outside of the node's range.
Reason check_pod_ip(const Requester& by, const core::Pod& pod, const std::string& text) {
  if (text.empty() || text == pod.status.podIP || text == by.worker.host) return "";
  const auto ip = parse_ipv4(text);
  if (!ip || pod.spec.hostNetwork) return "cannot give the pod this address";
  const auto own = parse_ipv4_range(by.worker.pod_cidr);
  if (own && own->overlaps({*ip, 32})) return "";
  const uint32_t first = *ip >> 24, first_two = *ip >> 16;
  if (first == 0 || first >= 224 || first_two == 127 << 8 || first_two == (169 << 8 | 254))
    return "cannot give the pod a reserved address";
  return other_owner(by, {*ip, 32}, true);
}

Reason check_pod_status(const Requester& by, const core::PodStatus& next, const core::Pod& old) {
  const auto is_host = [&](const std::string& ip) {
    return ip.empty() || ip == by.worker.host || ip == old.status.hostIP;
  };
  if (!is_host(next.hostIP) || !std::ranges::all_of(next.hostIPs, is_host, &core::HostIP::ip))
    return "its address is " + by.worker.host;
  // These name objects that the worker would then receive.
  if (!(next.extendedResourceClaimStatus == old.status.extendedResourceClaimStatus) ||
      !(next.resourceClaimStatuses == old.status.resourceClaimStatuses))
    return "cannot change the resource claims of a pod";
  for (const auto& each : next.podIPs)
    if (each.ip != next.podIP && std::ranges::count(old.status.podIPs, each) == 0)
      return "can give a pod only one address";
  return check_pod_ip(by, old, next.podIP);
}

bool uses_pushed_image(const objects::View& view, const core::Pod& pod) {
  const auto is_pushed = [&](const std::string& text) {
    const auto name = oci::parse_name(text);
    return name.ok() && images::find_pushed(view, pod.metadata.namespace_, *name);
  };
  return std::ranges::any_of(pod.spec.containers, is_pushed, &core::Container::image) ||
         std::ranges::any_of(pod.spec.initContainers, is_pushed, &core::Container::image);
}

Reason check_mirror_references(const objects::View& view, const core::Pod& pod) {
  const auto& spec = pod.spec;
  for (const char* resource : {"secrets", "configmaps", "serviceaccounts"})
    if (api::uses_any(pod, resource)) return "its mirror pods cannot use " + std::string(resource);
  if (!spec.serviceAccount.empty() || !spec.resourceClaims.empty() ||
      !spec.ephemeralContainers.empty())
    return "its mirror pods cannot have an account, claims or ephemeral containers";
  for (const auto& volume : spec.volumes) {
    core::Volume allowed;
    allowed.name = volume.name;
    allowed.hostPath = volume.hostPath;
    allowed.emptyDir = volume.emptyDir;
    allowed.downwardAPI = volume.downwardAPI;
    if (!(volume == allowed))
      return "its mirror pods can have only hostPath, emptyDir and downwardAPI volumes";
  }
  return uses_pushed_image(view, pod) ? "its mirror pods cannot use pushed images" : "";
}

// A mirror pod uses the quota of its namespace, and Services could select it.
Reason check_mirror_namespace(const objects::View& view, const meta::ObjectMeta& pod) {
  const auto namespace_ = view.get<core::Namespace>("", pod.namespace_);
  const auto* allows =
      namespace_ ? namespace_->metadata.annotations.get(mirror_pods_annotation) : nullptr;
  if (allows && *allows == "true") return "";
  const std::string advice = "; to allow that, annotate the namespace with " +
                             std::string(mirror_pods_annotation) + "=true";
  if (pod.namespace_ != "kube-system" && pod.namespace_ != "default")
    return "cannot create mirror pods in this namespace" + advice;
  for (const auto& service : view.list<core::Service>(pod.namespace_)) {
    bool selects = !service->spec.selector.empty();
    for (const auto& [key, value] : service->spec.selector)
      selects = selects && pod.labels.contains(key) && *pod.labels.get(key) == value;
    if (selects) return "a Service would select its mirror pod" + advice;
  }
  return "";
}

// Such a pod would block the StatefulSet, and receive the streams that are meant for its pod. A
// node whose name is a number could do that to any StatefulSet, also to a later one.
bool has_stateful_name(const Requester& by, const meta::ObjectMeta& pod) {
  const size_t dash = pod.name.find_last_not_of("0123456789");
  if (pod.name[dash] != '-') return false;
  return pod.name.substr(dash + 1) == by.node ||
         by.view.get<apps::StatefulSet>(pod.namespace_, pod.name.substr(0, dash));
}

// NodeRestriction makes the Node the controller of the pod, so no other controller adopts it.
Reason check_mirror(const Requester& by, const core::Pod& pod) {
  const auto& metadata = pod.metadata;
  if (!is_mirror(pod) || by.node != by.worker.name || !metadata.name.ends_with("-" + by.node) ||
      !metadata.finalizers.empty())
    return "can create only mirror pods whose names end with its own, without finalizers";
  if (has_stateful_name(by, metadata))
    return "a StatefulSet could need the name of its mirror pod; rename the pod or the node";
  if (metadata.annotations.get("kubernetes.io/config.mirror")->size() > static_uid_max_bytes)
    return "the annotation kubernetes.io/config.mirror is too long";
  // The scheduler applies these terms to the pods of all namespaces.
  if (const auto& affinity = pod.spec.affinity;
      affinity && (affinity->podAffinity || affinity->podAntiAffinity))
    return "its mirror pods cannot have podAffinity or podAntiAffinity";
  if (Reason why = check_mirror_references(by.view, pod); !why.empty()) return why;
  const auto pods = by.view.by_index<core::Pod>("node", by.node);
  if (size_t(std::ranges::count_if(pods, [](auto& each) { return is_mirror(*each); })) >=
      mirror_pods_max)
    return "has too many mirror pods";
  return check_mirror_namespace(by.view, metadata);
}

// Returns an empty string unless a CSI driver provides the volume.
std::string driver_of(const objects::View& view, const core::Pod& pod, const core::Volume& volume) {
  if (volume.csi) return volume.csi->driver;
  if (!volume.persistentVolumeClaim && !volume.ephemeral) return "";
  const auto claim = view.get<core::PersistentVolumeClaim>(
      pod.metadata.namespace_, volume.ephemeral ? pod.metadata.name + "-" + volume.name
                                                : volume.persistentVolumeClaim->claimName);
  if (!claim) return "";
  const auto bound = view.get<core::PersistentVolume>("", claim->spec.volumeName);
  return bound && bound->spec.csi ? bound->spec.csi->driver : "";
}

}  // namespace

Reason pod_rule(const Write& write) {
  if (!write.old || is_mirror(write.old->as<core::Pod>()))
    if (Reason why = check_size(write, mirror_max_kib); !why.empty()) return why;
  if (!write.old) return check_mirror(write.by, write.next<core::Pod>());
  const auto& old = write.old->as<core::Pod>();
  if (write.is(objects::Operation::Verb::update_status))
    return check_pod_status(write.by, write.next<core::Pod>().status, old);
  return is_mirror(old) || !old.metadata.deletionTimestamp.is_zero()
             ? ""
             : "can delete only mirror pods and pods that are terminating";
}

// NodeRestriction checks the identity and the signer.
Reason certificate_rule(const Write& write) {
  if (write.old) return "";
  const auto& request = write.next<certificates::PodCertificateRequest>();
  const auto& owners = request.metadata.ownerReferences;
  if (owners.size() != 1 || owners[0].uid != request.spec.podUID)
    return "the pod must own its certificate requests";
  const objects::Owner pod(request.metadata.namespace_, owners[0].uid);
  if (write.by.view.owned_by<certificates::PodCertificateRequest>(pod).size() >=
      certificate_requests_max)
    return "the pod has too many certificate requests";
  return plain_metadata(write, "Pod", request.spec.podName);
}

Status check_token(const Requester& by, const core::Pod& pod, const std::string& audience,
                   int64_t seconds) {
  SHOAL_TRY(check_node(by));
  if (pod.spec.nodeName != by.node || is_mirror(pod) || !controllers::is_active(pod))
    return {Code::forbidden, "the node " + by.node + " gets tokens only for its own active pods"};
  const auto is_ordered = [&](const auto& wanted) {
    return wanted.audience == audience &&
           wanted.expirationSeconds.value_or(default_token_seconds) == seconds;
  };
  for (const auto& volume : pod.spec.volumes) {
    if (volume.projected)
      for (const auto& source : volume.projected->sources)
        if (source.serviceAccountToken && is_ordered(*source.serviceAccountToken)) return {};
    const auto driver = by.view.get<storage::CSIDriver>("", driver_of(by.view, pod, volume));
    if (driver && std::ranges::any_of(driver->spec.tokenRequests, is_ordered)) return {};
  }
  return {Code::forbidden, "neither the pod " + pod.metadata.name +
                               " nor its CSI drivers ask for a token with this audience and life"};
}

}  // namespace shoal::workers
