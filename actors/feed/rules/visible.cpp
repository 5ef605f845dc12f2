#include "actors/feed/rules/visible.hpp"

#include <algorithm>
#include <set>

#include "actors/api/access/authorization/node_references.hpp"
#include "actors/cluster/feed/receiver.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/controllers/persistent_volume/local_path.hpp"
#include "actors/feed/rules/peer_index.hpp"
#include "actors/feed/rules/reduce.hpp"
#include "schema/kinds/certificates/certificates.hpp"
#include "schema/kinds/images/image_constants.hpp"
#include "schema/kinds/replicated/replicated.hpp"
#include "schema/kinds/replicated/replicated_names.hpp"
#include "schema/kinds/resource/resource.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::feed {
namespace {

constexpr std::string_view volumes_prefix = "/persistentvolumes/";
constexpr std::string_view requests_prefix = "certificates.k8s.io/podcertificaterequests/";
constexpr std::string_view device_slices_prefix = "resource.k8s.io/resourceslices/";
constexpr std::string_view attachments_prefix = "storage.k8s.io/volumeattachments/";
constexpr std::string_view replicated_prefix = "shoal.dev/replicatedvolumes/";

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
                                                  replicated_prefix,
                                                  "shoal.dev/storagepools/",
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

std::vector<std::string> keys_named_by(const core::Pod& pod) {
  std::set<std::string> keys;
  for (const api::UsedObject& used : api::objects_used_by(pod)) keys.insert(key_of_used(used));
  keys.erase("");
  return {keys.begin(), keys.end()};
}

// Collects the objects that the pods of one namespace on one node use.
class UsedObjects {
 public:
  explicit UsedObjects(const objects::View& view) : view_(view) {}

  void add(const std::string& key, const Uid& pod) {
    const bool is_new = inputs_.insert(key).second;
    if (key.starts_with("resource.k8s.io/") && !is_reserved_for(key, pod)) return;
    grant(key);
    if (is_new && key.starts_with("/persistentvolumeclaims/")) add_bound_volume(key);
  }
  // Whether the budget has refused an object since the last call.
  bool take_refusal() { return std::exchange(has_refused_, false); }
  void append_to(Grant& out) const {
    out.keys.insert(out.keys.end(), keys_.begin(), keys_.end());
    out.inputs.insert(out.inputs.end(), inputs_.begin(), inputs_.end());
  }

 private:
  // The key is an input, because the existence and the size of the object matter.
  void grant(const std::string& key) {
    if (keys_.contains(key)) return;
    inputs_.insert(key);
    const auto object = view_.snapshot().get(key);
    if (!object) return;
    if (bytes_ + store::body_size(*object) > referenced_bytes_max) return void(has_refused_ = true);
    bytes_ += store::body_size(*object);
    keys_.insert(key);
  }

  // The author of a claim can name any volume, so the volume must name the claim too.
  void add_bound_volume(const std::string& claim_key) {
    const auto claim = read_as<core::PersistentVolumeClaim>(view_, claim_key);
    if (!claim || claim->spec.volumeName.empty()) return;
    const std::string key = std::string(volumes_prefix) + claim->spec.volumeName;
    inputs_.insert(key);
    const auto volume = view_.get<core::PersistentVolume>("", claim->spec.volumeName);
    if (!volume || !volume->spec.claimRef) return;
    const auto& bound = *volume->spec.claimRef;
    if (bound.namespace_ != claim->metadata.namespace_ || bound.name != claim->metadata.name)
      return;
    grant(key);
    for (const api::UsedObject& secret : api::secrets_used_by(*volume))
      if (const std::string used = key_of_used(secret); !used.empty()) grant(used);
  }

  // The status of a pod names some of its claims, and the worker writes that status. Only the
  // scheduler reserves a claim, and the pod does not start before that.
  bool is_reserved_for(const std::string& key, const Uid& pod) const {
    const auto claim = read_as<resource::ResourceClaim>(view_, key);
    return claim && std::ranges::any_of(claim->status.reservedFor,
                                        [&](const auto& consumer) { return consumer.uid == pod; });
  }

  const objects::View& view_;
  std::set<std::string> keys_, inputs_;
  size_t bytes_ = 0;
  bool has_refused_ = false;
};

// Adds the Secrets of the ImageConfig with which the pods of this namespace may pull.
void grant_logins(const objects::View& view, const std::string& namespace_, Grant& grant) {
  grant.inputs.push_back(store::object_key("shoal.dev", "imageconfigs", "", images::config_name));
  const auto config = read_as<images::ImageConfig>(view, grant.inputs.back());
  if (!config) return;
  for (const images::ImageRegistry& registry : config->spec.registries)
    for (const std::string& name : images::login_secrets(registry, namespace_))
      if (const std::string key = store::object_key("", "secrets", images::logins_namespace, name);
          std::ranges::count(grant.keys, key) == 0)
        grant.keys.push_back(key);
}

std::vector<store::ObjectPtr> oldest_first(const objects::View& view, const NodeName& node,
                                           const std::string& namespace_) {
  const std::string prefix = std::string(pods_prefix) + namespace_ + "/";
  std::vector<store::ObjectPtr> pods;
  view.snapshot().by_index(node_index, node, [&](const store::ObjectPtr& object) {
    if (object->key.starts_with(prefix)) pods.push_back(object);
    return object->key < prefix || object->key.starts_with(prefix);
  });
  std::ranges::stable_sort(pods, {}, [](const auto& pod) { return pod->created; });
  return pods;
}

}  // namespace

std::span<const std::string_view> fed_resources() {
  return resources_in_feed;
}

bool may_have_owner(std::string_view key) {
  return key.starts_with(volumes_prefix) || key.starts_with(requests_prefix) ||
         key.starts_with(device_slices_prefix) || key.starts_with(attachments_prefix) ||
         key.starts_with(replicated_prefix);
}

NodeName owner_of(const objects::View& view, const store::Object& object) {
  const std::string& key = object.key;
  if (key.starts_with(pods_prefix) || key.starts_with(replicated_prefix)) {
    const std::string_view index = key.starts_with(pods_prefix) ? node_index : "writer";
    const auto found = std::ranges::find(object.indexes, index, &log::IndexKey::index);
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

Grant grant_of_owned(const objects::View& view, const std::string& key) {
  Grant grant{{key}};
  if (!key.starts_with(replicated_prefix)) return grant;
  // While a writer is fenced, the Secret gets the key of the next one.
  const auto volume = read_as<replicated::ReplicatedVolume>(view, key);
  if (volume && volume->status.writer.phase != replicated::phase::fencing)
    grant.keys.push_back(store::object_key("", "secrets", replicated::secrets_namespace,
                                           replicated::volume_secret(volume->metadata.name)));
  return grant;
}

Grant grant_of_pods(const objects::View& view, const objects::Quarantine& quarantine,
                    const NodeName& node, const std::string& namespace_, References& known) {
  References before = std::exchange(known, {});
  Grant grant;
  std::vector<store::ObjectPtr> pods;
  for (const store::ObjectPtr& pod : oldest_first(view, node, namespace_)) {
    if (quarantine.skips(pod->key)) continue;
    const WorkMark mark = quarantine.mark(pod->key);
    auto entry = before.extract(pod->key);
    if (entry && entry.mapped().revision == pod->revision) {
      known.insert(std::move(entry));
    } else {
      const auto whole = read_as<core::Pod>(view, pod->key);
      if (!whole || api::is_mirror(*whole)) continue;
      known[pod->key] = {pod->revision, controllers::is_finished(*whole), keys_named_by(*whole)};
    }
    grant.inputs.push_back(pod->key);
    pods.push_back(pod);
  }
  std::ranges::stable_partition(pods,
                                [&](const auto& pod) { return !known.at(pod->key).finished; });
  UsedObjects used(view);
  size_t references = 0;
  for (const store::ObjectPtr& pod : pods) {
    const WorkMark mark = quarantine.mark(pod->key);
    const PodReferences& named = known.at(pod->key);
    const bool fits = (references += 1 + named.keys.size()) <= references_max;
    if (fits) {
      grant.pods.push_back(pod->key);
      for (const std::string& key : named.keys) used.add(key, pod->uid);
    }
    if ((used.take_refusal() || !fits) && !named.finished)
      grant.over_budget_pods.push_back(pod->key);
  }
  std::ranges::sort(grant.over_budget_pods);
  if (known.empty()) return grant;
  grant.keys = {store::key_prefix("shoal.dev", "pushedimages", namespace_),
                std::string(policies_prefix) + namespace_ + "/"};
  used.append_to(grant);
  grant_logins(view, namespace_, grant);
  return grant;
}

}  // namespace shoal::feed
