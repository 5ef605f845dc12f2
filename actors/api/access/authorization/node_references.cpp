#include "actors/api/access/authorization/node_references.hpp"

#include <algorithm>

#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/storage/storage.hpp"
#include "schema/model/walk/each_at.hpp"
#include "schema/model/walk/element_access.hpp"

namespace shoal::api {
namespace {

// A path to the name of an object that a pod uses, in the pod's namespace.
struct Reference {
  std::string_view resource;
  std::string_view path;
};
constexpr Reference pod_references[] = {
    {"secrets", ".spec.imagePullSecrets.name"},
    {"secrets", ".spec.volumes.secret.secretName"},
    {"secrets", ".spec.volumes.projected.sources.secret.name"},
    {"secrets", ".spec.volumes.azureFile.secretName"},
    {"secrets", ".spec.volumes.cephfs.secretRef.name"},
    {"secrets", ".spec.volumes.cinder.secretRef.name"},
    {"secrets", ".spec.volumes.csi.nodePublishSecretRef.name"},
    {"secrets", ".spec.volumes.flexVolume.secretRef.name"},
    {"secrets", ".spec.volumes.iscsi.secretRef.name"},
    {"secrets", ".spec.volumes.rbd.secretRef.name"},
    {"secrets", ".spec.volumes.scaleIO.secretRef.name"},
    {"secrets", ".spec.volumes.storageos.secretRef.name"},
    {"secrets", ".spec.containers.envFrom.secretRef.name"},
    {"secrets", ".spec.containers.env.valueFrom.secretKeyRef.name"},
    {"secrets", ".spec.initContainers.envFrom.secretRef.name"},
    {"secrets", ".spec.initContainers.env.valueFrom.secretKeyRef.name"},
    {"secrets", ".spec.ephemeralContainers.envFrom.secretRef.name"},
    {"secrets", ".spec.ephemeralContainers.env.valueFrom.secretKeyRef.name"},
    {"configmaps", ".spec.volumes.configMap.name"},
    {"configmaps", ".spec.volumes.projected.sources.configMap.name"},
    {"configmaps", ".spec.containers.envFrom.configMapRef.name"},
    {"configmaps", ".spec.containers.env.valueFrom.configMapKeyRef.name"},
    {"configmaps", ".spec.initContainers.envFrom.configMapRef.name"},
    {"configmaps", ".spec.initContainers.env.valueFrom.configMapKeyRef.name"},
    {"configmaps", ".spec.ephemeralContainers.envFrom.configMapRef.name"},
    {"configmaps", ".spec.ephemeralContainers.env.valueFrom.configMapKeyRef.name"},
    {"persistentvolumeclaims", ".spec.volumes.persistentVolumeClaim.claimName"},
    {"serviceaccounts", ".spec.serviceAccountName"},
    {"resourceclaims", ".spec.resourceClaims.resourceClaimName"},
    {"resourceclaims", ".status.resourceClaimStatuses.resourceClaimName"}};

// The sources of a PersistentVolume that need a Secret on the node. The reference contains a
// namespace.
constexpr std::string_view volume_secrets[] = {".spec.azureFile",
                                               ".spec.cephfs.secretRef",
                                               ".spec.cinder.secretRef",
                                               ".spec.csi.nodePublishSecretRef",
                                               ".spec.csi.nodeStageSecretRef",
                                               ".spec.csi.nodeExpandSecretRef",
                                               ".spec.flexVolume.secretRef",
                                               ".spec.iscsi.secretRef",
                                               ".spec.rbd.secretRef",
                                               ".spec.scaleIO.secretRef",
                                               ".spec.storageos.secretRef"};

// Calls `visit` for each text at a path.
template <class T>
void each_text(const T& object, std::string_view path,
               const std::function<void(const std::string&)>& visit) {
  schema::each_at(T::descriptor(), &object, path, [&](const schema::PathTarget& at) {
    if (at.field->type != schema::Type::text) return;
    for (size_t i = 0; i < schema::count(*at.field, at.held); ++i)
      visit(schema::element_as<std::string>(schema::element_at(*at.field, at.held, i)));
  });
}

bool uses(const core::Pod& pod, std::string_view resource, std::string_view name) {
  return std::ranges::any_of(objects_used_by(pod), [&](const UsedObject& used) {
    return used.resource == resource && used.name == name;
  });
}

bool needs_secret(const core::PersistentVolume& volume, const Attributes& secret) {
  const UsedObject wanted{"secrets", secret.namespace_, secret.name};
  return std::ranges::count(secrets_used_by(volume), wanted) > 0;
}

class NodePods {
 public:
  NodePods(const objects::View& view, const std::string& node)
      : view_(view), pods_(view.by_index<core::Pod>("node", node)) {}

  bool use(const std::string& namespace_, std::string_view resource, std::string_view name) const {
    return std::any_of(pods_.begin(), pods_.end(), [&](const auto& pod) {
      return pod->metadata.namespace_ == namespace_ && uses(*pod, resource, name);
    });
  }
  bool contain(const std::string& namespace_, std::string_view name) const {
    return std::any_of(pods_.begin(), pods_.end(), [&](const auto& pod) {
      return pod->metadata.namespace_ == namespace_ && pod->metadata.name == name;
    });
  }
  bool use_volume(const core::PersistentVolume& volume) const {
    const auto& claim = volume.spec.claimRef;
    return claim && use(claim->namespace_, "persistentvolumeclaims", claim->name);
  }
  bool use_volume_with(const Attributes& secret) const {
    const auto volumes = view_.list<core::PersistentVolume>("");
    return std::any_of(volumes.begin(), volumes.end(), [&](const auto& volume) {
      return needs_secret(*volume, secret) && use_volume(*volume);
    });
  }

 private:
  const objects::View& view_;
  const std::vector<objects::Typed<core::Pod>> pods_;
};

}  // namespace

bool is_mirror(const core::Pod& pod) {
  return pod.metadata.annotations.contains("kubernetes.io/config.mirror");
}

std::vector<UsedObject> objects_used_by(const core::Pod& pod) {
  std::vector<UsedObject> used;
  if (is_mirror(pod)) return used;
  const std::string& namespace_ = pod.metadata.namespace_;
  for (const auto& reference : pod_references)
    each_text(pod, reference.path, [&](const std::string& name) {
      if (!name.empty()) used.push_back({reference.resource, namespace_, name});
    });
  for (const auto& volume : pod.spec.volumes)
    if (volume.ephemeral)
      used.push_back({"persistentvolumeclaims", namespace_, pod.metadata.name + "-" + volume.name});
  return used;
}

std::vector<UsedObject> secrets_used_by(const core::PersistentVolume& volume) {
  std::vector<UsedObject> used;
  for (const std::string_view source : volume_secrets) {
    const bool file = source.ends_with("azureFile");
    UsedObject secret{"secrets"};
    each_text(volume, std::string(source) + (file ? ".secretName" : ".name"),
              [&](const std::string& text) { secret.name = text; });
    each_text(volume, std::string(source) + (file ? ".secretNamespace" : ".namespace"),
              [&](const std::string& text) { secret.namespace_ = text; });
    if (!secret.name.empty() && !secret.namespace_.empty()) used.push_back(std::move(secret));
  }
  return used;
}

bool uses_any(const core::Pod& pod, std::string_view resource) {
  bool found = false;
  for (const auto& reference : pod_references)
    if (reference.resource == resource)
      each_text(pod, reference.path, [&](const std::string& name) { found |= !name.empty(); });
  return found;
}

bool node_uses(const objects::View& view, const std::string& node, const Attributes& object) {
  if (object.resource == "volumeattachments") {
    const auto attachment = view.get<storage::VolumeAttachment>("", object.name);
    return attachment && attachment->spec.nodeName == node;
  }
  const NodePods pods(view, node);
  if (object.resource == "pods") return pods.contain(object.namespace_, object.name);
  if (object.resource == "persistentvolumes") {
    const auto volume = view.get<core::PersistentVolume>("", object.name);
    return volume && pods.use_volume(*volume);
  }
  if (pods.use(object.namespace_, object.resource, object.name)) return true;
  return object.resource == "secrets" && pods.use_volume_with(object);
}

}  // namespace shoal::api
