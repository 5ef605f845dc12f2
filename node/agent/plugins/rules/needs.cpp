#include "node/agent/plugins/rules/needs.hpp"

#include <algorithm>

#include "actors/controllers/persistent_volume/volume_claims.hpp"
#include "node/agent/plugins/rules/devices.hpp"
#include "node/agent/volumes/claims/bound/bound_volume.hpp"
#include "schema/base/sha256.hpp"
#include "schema/kinds/resource/resource.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::plugins {
namespace {

using objects::View;

core::PersistentVolume as_persistent(const core::Pod& pod, const core::Volume& inline_volume) {
  core::PersistentVolume volume;
  volume.metadata.name = inline_volume.name;
  volume.spec.accessModes = {"ReadWriteOnce"};
  const auto& from = *inline_volume.csi;
  auto& source = volume.spec.csi.emplace();
  source.driver = from.driver;
  source.volumeHandle = "csi-" + sha256_hex(pod.metadata.uid + inline_volume.name);
  source.readOnly = from.readOnly.value_or(false);
  source.fsType = from.fsType.value_or("");
  source.volumeAttributes = from.volumeAttributes;
  if (from.nodePublishSecretRef) {
    source.nodePublishSecretRef.emplace().name = from.nodePublishSecretRef->name;
    source.nodePublishSecretRef->namespace_ = pod.metadata.namespace_;
  }
  return volume;
}

// The paths are those of the kubelet, because drivers mount these folders into their containers.
Use use_of(const Uid& pod, const core::PersistentVolume& volume, const std::string& root) {
  const auto& source = *volume.spec.csi;
  const std::string& name = volume.metadata.name;
  const std::string shared = root + "/plugins/kubernetes.io/csi/";
  Use use{pod, {DriverType::csi, source.driver}, source.volumeHandle};
  if (volume.spec.volumeMode == "Block") {
    use.staging_path = shared + "volumeDevices/staging/" + sha256_hex(use.resource());
    use.target_path = shared + "volumeDevices/publish/" + name + "/" + pod;
  } else {
    use.staging_path = shared + source.driver + "/" + sha256_hex(use.handle) + "/globalmount";
    use.target_path = root + "/pods/" + pod + "/volumes/kubernetes.io~csi/" + name + "/mount";
  }
  return use;
}

Status check_volume_mode(const core::Pod& pod, const std::string& volume, bool block) {
  for (const auto* list : {&pod.spec.initContainers, &pod.spec.containers})
    for (const auto& container : *list) {
      if (block && std::ranges::count(container.volumeMounts, volume, &core::VolumeMount::name))
        return {Code::invalid, "it has volumeMode Block, but is specified in volumeMounts"};
      if (!block && std::ranges::count(container.volumeDevices, volume, &core::VolumeDevice::name))
        return {Code::invalid, "it has volumeMode Filesystem, but is specified in volumeDevices"};
    }
  return {};
}

Status add_need(Need need, std::vector<Need>& needs) {
  for (Need& other : needs) {
    if (other.use.resource() == need.use.resource()) {
      other.entries.merge(need.entries);
      return {};
    }
    if (!need.use.target_path.empty() && other.use.target_path == need.use.target_path)
      return {Code::invalid, "an inline volume has the name of a PersistentVolume of the pod"};
  }
  needs.push_back(std::move(need));
  return {};
}

Status add_volume(const View& view, const core::Pod& pod, const core::Volume& entry,
                  const core::PersistentVolume& volume, const std::string& root,
                  std::vector<Need>& needs) {
  SHOAL_TRY(check_volume_mode(pod, entry.name, volume.spec.volumeMode == "Block"));
  Need need{.use = use_of(pod.metadata.uid, volume, root), .spec = volume.spec};
  need.entries[entry.name] = volume.spec.csi->readOnly ||
                             (entry.persistentVolumeClaim && entry.persistentVolumeClaim->readOnly);
  if (const auto driver = view.get<storage::CSIDriver>("", need.use.driver.name))
    need.driver = driver->spec;
  // Anybody can write the attributes of an inline volume, so the driver must allow them.
  const auto& modes = need.driver.volumeLifecycleModes;
  const std::string mode = entry.csi ? "Ephemeral" : "Persistent";
  if ((entry.csi || !modes.empty()) && !std::ranges::count(modes, mode))
    return {Code::invalid, "there is no CSIDriver " + need.use.driver.name + " with " + mode +
                               " in its volumeLifecycleModes"};
  if (entry.csi) {
    need.use.staging_path.clear();
  } else {
    need.use.attached = controllers::needs_attachment(view, volume);
    need.claim = view.get<core::PersistentVolumeClaim>(pod.metadata.namespace_,
                                                       controllers::claim_of(pod, entry));
  }
  return add_need(std::move(need), needs);
}

// Each pod has a mount of its own. Each namespace counts as a driver, so that a server that is down
// delays no other namespace.
Status add_nfs(const core::Pod& pod, const core::Volume& entry, const std::string& name,
               const core::PersistentVolumeSpec& spec, const std::string& root,
               std::vector<Need>& needs) {
  if (spec.volumeMode == "Block") return {Code::invalid, "NFS does not support volumeMode Block"};
  SHOAL_TRY(check_volume_mode(pod, entry.name, false));
  const Uid& uid = pod.metadata.uid;
  Need need{.use = {.pod = uid,
                    .driver = {DriverType::nfs, "nfs/" + pod.metadata.namespace_},
                    .handle = pod.metadata.name + (entry.nfs ? "/inline/" : "/") + name,
                    .target_path = root + "/pods/" + uid + "/volumes/kubernetes.io~nfs/" + name},
            .spec = spec};
  need.entries[entry.name] =
      spec.nfs->readOnly || (entry.persistentVolumeClaim && entry.persistentVolumeClaim->readOnly);
  return add_need(std::move(need), needs);
}

Status add_volume_entry(const View& view, const core::Pod& pod, const core::Volume& entry,
                        const std::string& root, std::vector<Need>& needs) {
  if (entry.csi) return add_volume(view, pod, entry, as_persistent(pod, entry), root, needs);
  if (entry.nfs) {
    core::PersistentVolumeSpec spec;
    spec.nfs = entry.nfs;
    return add_nfs(pod, entry, entry.name, spec, root, needs);
  }
  if (controllers::claim_of(pod, entry).empty()) return {};
  SHOAL_ASSIGN(const auto volume, agent::bound_volume(view, pod, entry));
  if (volume->spec.nfs)
    return add_nfs(pod, entry, volume->metadata.name, volume->spec, root, needs);
  if (!controllers::has_csi_driver(*volume)) return {};
  return add_volume(view, pod, entry, *volume, root, needs);
}

Status add_claim_entry(const View& view, const core::Pod& pod, const core::PodResourceClaim& entry,
                       std::vector<Need>& needs) {
  auto name = entry.resourceClaimName;
  for (const auto& status : pod.status.resourceClaimStatuses) {
    if (name || status.name != entry.name) continue;
    name = status.resourceClaimName;
    if (!name) return {};  // this entry needs no claim
  }
  const auto claim = view.get<resource::ResourceClaim>(pod.metadata.namespace_, name.value_or(""));
  const Uid& uid = pod.metadata.uid;
  if (!claim || !claim->status.allocation ||
      !std::ranges::count(claim->status.reservedFor, uid, [](auto& each) { return each.uid; }))
    return {Code::unavailable, "the ResourceClaim of \"" + entry.name +
                                   "\" is not allocated and reserved for this pod"};
  for (const auto& result : claim->status.allocation->devices.results) {
    Use use{uid, {DriverType::dra, result.driver}, claim->metadata.uid};
    use.claim_namespace = pod.metadata.namespace_;
    use.claim_name = *name;
    SHOAL_TRY(add_need({.use = std::move(use), .entries = {{entry.name, false}}}, needs));
  }
  return {};
}

}  // namespace

bool needs_drivers(const View& view, const core::Pod& pod) {
  return !pod.spec.resourceClaims.empty() || wants_extended_resources(pod) ||
         std::ranges::any_of(pod.spec.volumes, [&](const core::Volume& entry) {
           if (controllers::claim_of(pod, entry).empty()) return entry.csi || entry.nfs;
           const auto volume = agent::bound_volume(view, pod, entry);
           return volume.ok() && ((*volume)->spec.nfs || controllers::has_csi_driver(**volume));
         });
}

Result<std::vector<Need>> needs_of(const View& view, const core::Pod& pod,
                                   const std::string& kubelet_dir) {
  std::vector<Need> needs;
  for (const auto& entry : pod.spec.volumes)
    if (Status status = add_volume_entry(view, pod, entry, kubelet_dir, needs); !status.ok())
      return Status(status.code(), "volume \"" + entry.name + "\": " + status.message());
  for (const auto& entry : pod.spec.resourceClaims)
    SHOAL_TRY(add_claim_entry(view, pod, entry, needs));
  return needs;
}

bool awaits_expansion(const Need& need) {
  using controllers::storage_in;
  if (!need.claim) return false;
  const auto& status = need.claim->status;
  return storage_in(status.capacity) < storage_in(need.spec.capacity) &&
         std::ranges::any_of(
             need.entries, [](auto& entry) { return !entry.second; }) &&
         std::ranges::any_of(
             status.conditions,
             [](const auto& condition) { return condition.type == "FileSystemResizePending"; });
}

objects::Operation finish_expansion(const Need& need) {
  auto claim = *need.claim;
  claim.status.capacity = need.spec.capacity;
  claim.status.allocatedResourceStatuses.erase("storage");
  std::erase_if(claim.status.conditions, [](const auto& condition) {
    return condition.type == "FileSystemResizePending" || condition.type == "Resizing";
  });
  return objects::update_status_of(std::move(claim));
}

}  // namespace shoal::plugins
