#include "actors/feed/rules/visible.hpp"

#include <algorithm>
#include <set>

#include "actors/access/authorization/node_references.hpp"
#include "actors/cluster/feed_protocol/mirror.hpp"
#include "actors/controllers/persistent_volume/local_path.hpp"
#include "actors/feed/rules/peers.hpp"
#include "actors/feed/rules/reduce.hpp"
#include "schema/kinds/certificates/certificates.hpp"
#include "schema/kinds/resource/resource.hpp"

namespace shoal::feed {
namespace {

constexpr std::string_view volumes_prefix = "/persistentvolumes/";
constexpr std::string_view requests_prefix = "certificates.k8s.io/podcertificaterequests/";
constexpr std::string_view device_slices_prefix = "resource.k8s.io/resourceslices/";
constexpr std::string_view attachments_prefix = "storage.k8s.io/volumeattachments/";

constexpr std::string_view resources_in_feed[] = {"/configmaps/",
                                                  namespaces_prefix,
                                                  nodes_prefix,
                                                  "/persistentvolumeclaims/",
                                                  volumes_prefix,
                                                  pods_prefix,
                                                  "/secrets/",
                                                  "/serviceaccounts/",
                                                  "/services/",
                                                  "certificates.k8s.io/clustertrustbundles/",
                                                  requests_prefix,
                                                  "coordination.k8s.io/leases/",
                                                  "discovery.k8s.io/endpointslices/",
                                                  "networking.k8s.io/ipaddresses/",
                                                  policies_prefix,
                                                  "networking.k8s.io/servicecidrs/",
                                                  "node.k8s.io/runtimeclasses/",
                                                  "resource.k8s.io/resourceclaims/",
                                                  device_slices_prefix,
                                                  "shoal.dev/imageconfigs/",
                                                  "shoal.dev/keys/",
                                                  "shoal.dev/levelholds/",
                                                  cluster::members_prefix,
                                                  "shoal.dev/pushedimages/",
                                                  objects::quarantines_prefix,
                                                  "storage.k8s.io/csidrivers/",
                                                  "storage.k8s.io/csinodes/",
                                                  attachments_prefix};
static_assert(std::ranges::is_sorted(resources_in_feed));

// A pod can contain any text as a name. With a slash at its end, the key would be a prefix.
std::string key_of_used(const api::UsedObject& used) {
  if ((used.namespace_ + used.name).find('/') != std::string::npos) return "";
  const std::string_view group = used.resource == "resourceclaims" ? "resource.k8s.io" : "";
  return store::object_key(group, used.resource, used.namespace_, used.name);
}

// The author of a claim can name any volume, so the volume must name the claim too.
void add_bound_volume(const objects::View& view, const std::string& claim_key, Grant& grant) {
  grant.inputs.push_back(claim_key);
  const auto claim = read_as<core::PersistentVolumeClaim>(view, claim_key);
  if (!claim || claim->spec.volumeName.empty()) return;
  const std::string key = std::string(volumes_prefix) + claim->spec.volumeName;
  grant.inputs.push_back(key);
  const auto volume = view.get<core::PersistentVolume>("", claim->spec.volumeName);
  if (!volume || !volume->spec.claimRef) return;
  const auto& bound = *volume->spec.claimRef;
  if (bound.namespace_ != claim->metadata.namespace_ || bound.name != claim->metadata.name) return;
  grant.keys.push_back(key);
  for (const api::UsedObject& secret : api::secrets_used_by(*volume))
    if (std::string used = key_of_used(secret); !used.empty()) grant.keys.push_back(used);
}

// The status of a pod names some of its claims, and the worker writes that status. Only the
// scheduler reserves a claim, and the pod does not start before that.
bool is_reserved_for(const objects::View& view, const std::string& key, const core::Pod& pod) {
  const auto claim = read_as<resource::ResourceClaim>(view, key);
  return claim && std::ranges::any_of(claim->status.reservedFor, [&](const auto& consumer) {
           return consumer.uid == pod.metadata.uid;
         });
}

void add_used_objects(const objects::View& view, const core::Pod& pod, Grant& grant) {
  for (const api::UsedObject& used : api::objects_used_by(pod)) {
    const std::string key = key_of_used(used);
    if (key.empty()) continue;
    if (used.resource == "persistentvolumeclaims") add_bound_volume(view, key, grant);
    if (used.resource == "resourceclaims") {
      grant.inputs.push_back(key);
      if (!is_reserved_for(view, key, pod)) continue;
    }
    grant.keys.push_back(key);
  }
}

void add_namespace(const objects::View& view, const objects::Quarantine& quarantine,
                   const core::Pod& pod, Grant& grant) {
  const std::string& namespace_ = pod.metadata.namespace_;
  const std::string policies = std::string(policies_prefix) + namespace_ + "/";
  grant.keys.push_back(store::key_prefix("shoal.dev", "pushedimages", namespace_));
  grant.keys.push_back(policies);
  grant.inputs.push_back(policies);
  view.snapshot().scan(policies, {}, [&](const store::ObjectPtr& policy) {
    if (quarantine.skips(policy->key)) return true;
    const WorkMark mark = quarantine.mark(policy->key);
    if (applies_to(view, policy->key, pod)) grant.policies.push_back(policy->key);
    return true;
  });
}

std::vector<Grant> grants_of(const objects::View& view, const objects::Quarantine& quarantine,
                             const cluster::Member& worker) {
  std::vector<Grant> grants;
  const auto nodes = cluster::represented_nodes(worker);
  for (const NodeName& node : nodes) grants.push_back(grant_of_node(node));
  view.snapshot().scan("", {}, [&](const store::ObjectPtr& object) {
    if (std::ranges::count(nodes, owner_of(view, *object)))
      grants.push_back(grant_of_object(view, quarantine, object->key));
    return true;
  });
  return grants;
}

}  // namespace

std::span<const std::string_view> fed_resources() {
  return resources_in_feed;
}

bool may_have_owner(std::string_view key) {
  return key.starts_with(volumes_prefix) || key.starts_with(requests_prefix) ||
         key.starts_with(device_slices_prefix) || key.starts_with(attachments_prefix);
}

NodeName owner_of(const objects::View& view, const store::Object& object) {
  const std::string& key = object.key;
  if (key.starts_with(pods_prefix)) {
    const auto found = std::ranges::find(object.indexes, node_index, &store::IndexKey::index);
    return found == object.indexes.end() ? "" : found->value;
  }
  if (key.starts_with(volumes_prefix)) {
    const auto volume = read_as<core::PersistentVolume>(view, key);
    const auto folder = volume ? controllers::local_folder_of(*volume) : std::nullopt;
    return folder ? folder->node : "";
  }
  if (key.starts_with(requests_prefix)) {
    const auto request = read_as<certificates::PodCertificateRequest>(view, key);
    return request ? request->spec.nodeName : "";
  }
  if (key.starts_with(device_slices_prefix)) {
    const auto slice = read_as<resource::ResourceSlice>(view, key);
    return slice ? slice->spec.nodeName.value_or("") : "";
  }
  if (!key.starts_with(attachments_prefix)) return "";
  const auto attachment = read_as<storage::VolumeAttachment>(view, key);
  return attachment ? attachment->spec.nodeName : "";
}

Grant grant_of_node(const NodeName& node) {
  return {{std::string(nodes_prefix) + node, "coordination.k8s.io/leases/kube-node-lease/" + node,
           "storage.k8s.io/csinodes/" + node}};
}

Grant grant_of_object(const objects::View& view, const objects::Quarantine& quarantine,
                      const std::string& key) {
  Grant grant{{key}};
  if (!key.starts_with(pods_prefix) || quarantine.skips(key)) return grant;
  const WorkMark mark = quarantine.mark(key);
  const auto pod = read_as<core::Pod>(view, key);
  if (!pod || api::is_mirror(*pod)) return grant;
  add_used_objects(view, *pod, grant);
  add_namespace(view, quarantine, *pod, grant);
  return grant;
}

std::map<std::string, store::ObjectPtr> visible_set(const objects::View& view,
                                                    const cluster::Member& worker) {
  const objects::Quarantine quarantine(view, feed_component);
  std::map<std::string, store::ObjectPtr> visible;
  std::set<std::string> policies;
  const auto add_whole = [&](const store::ObjectPtr& object) {
    if (object) visible[object->key] = object;
    return true;
  };
  for (const Grant& grant : grants_of(view, quarantine, worker)) {
    for (const std::string& key : grant.keys)
      if (key.ends_with('/'))
        view.snapshot().scan(key, {}, add_whole);
      else
        add_whole(view.snapshot().get(key));
    policies.insert(grant.policies.begin(), grant.policies.end());
  }
  for (const std::string& policy : policies) visible.merge(PeerRules(view, policy).all(view));
  view.snapshot().scan("", {}, [&](const store::ObjectPtr& object) {
    if (auto form = shared_form(view, object)) visible.emplace(object->key, std::move(form));
    return true;
  });
  return visible;
}

}  // namespace shoal::feed
