// Provisions, expands and reclaims the volumes of claims.

#include <algorithm>

#include "actors/cluster/backup/rules/volume_names.hpp"
#include "actors/controllers/replicated_volume/parts.hpp"
#include "actors/controllers/replicated_volume/replicated_volume.hpp"

namespace shoal::controllers::replicated_volume {
namespace {

constexpr const char* too_large = "a replicated volume has at most 16Ti";
constexpr const char* resizing = "Resizing";
constexpr const char* resize_pending = "FileSystemResizePending";

int64_t valid_size(int64_t bytes) {
  bytes = std::clamp(bytes, volume_bytes_min, volume_bytes_max);
  return (bytes + volume_bytes_step - 1) / volume_bytes_step * volume_bytes_step;
}

int64_t requested_bytes(const Claim& claim) {
  return storage_in(claim.spec.resources.requests).value();
}

// The plan is empty if the message is.
Plan warning(const char* reason, const std::string& message) {
  if (message.empty()) return {};
  return {.reports = {{true, reason, message}}};
}

Plan provisioning_failed(const std::string& message) {
  return warning("ProvisioningFailed", message);
}

Result<ReplicatedVolume> data_source_of(const View& view, const Claim& claim) {
  const auto& source = *claim.spec.dataSource;
  const std::string group = source.apiGroup.value_or("");
  if (group.empty() && source.kind == "PersistentVolumeClaim")
    return data_of_claim(view, claim.metadata.namespace_, source.name);
  if (group == snapshot_group && source.kind == "VolumeSnapshot")
    return data_of_snapshot(view, claim.metadata.namespace_, source.name);
  return Status(Code::invalid, "only a volume populator can fill a claim from a " + source.kind);
}

Plan create_data(const View& view, const Claim& claim) {
  if (requested_bytes(claim) > volume_bytes_max) return provisioning_failed(too_large);
  auto data = new_replicated_volume(provisioned_name(claim), requested_bytes(claim));
  data.metadata.annotations[pending_claim_key] =
      claim.metadata.namespace_ + "/" + claim.metadata.name;
  if (claim.spec.dataSource) {
    const auto source = data_source_of(view, claim);
    if (!source.ok()) {
      Plan plan = provisioning_failed(source.status().message());
      plan.requeue_after = source_retry;
      return plan;
    }
    if (const int64_t bytes = source->status.reservedBytes; data.spec.bytes < bytes)
      return provisioning_failed("the claim must request at least the size of its source, " +
                                 api::Quantity::bytes(bytes).to_string());
    data.spec.source = source->metadata.name;
  }
  return plan_of(objects::create_of(std::move(data)), "ask for a replicated volume");
}

Plan hand_over(ReplicatedVolume data, const Claim& claim, const std::string& reclaim_policy) {
  auto volume = replicated_volume_for(claim, data.metadata.name);
  volume.spec.persistentVolumeReclaimPolicy = reclaim_policy;
  Plan plan = plan_of(objects::create_of(std::move(volume)), "its image is complete");
  plan.units[0].reports.push_back(
      {false, "ProvisioningSucceeded", "Successfully provisioned volume " + data.metadata.name});
  data.metadata.annotations.erase(pending_claim_key);
  plan.units[0].operations.push_back(objects::update_of(std::move(data)));
  return plan;
}

Plan provision(const View& view, const Claim& claim) {
  const auto storage_class = view.get<storage::StorageClass>("", storage_class_of(claim));
  if (!storage_class || storage_class->provisioner != driver_name ||
      is_terminating(claim.metadata) || !claim.metadata.annotations.contains(provisioner_key) ||
      view.get<PersistentVolume>("", provisioned_name(claim)))
    return {};
  if (const auto all = api::unsupported_features(claim, *storage_class); !all.empty())
    return provisioning_failed("replicated volumes do not support " + all.front().name);
  const auto space = view.derived<Space>();
  if (const auto problem = space->pool_problem(); !problem.empty())
    return provisioning_failed(problem);
  const ReplicatedVolume* data = space->find(provisioned_name(claim));
  if (!data) return create_data(view, claim);
  if (space->awaits_room(*data)) return provisioning_failed(space->refusal(*data));
  if (!space->is_usable(*data)) return provisioning_failed(data->status.problem);
  return hand_over(*data, claim, storage_class->reclaimPolicy.value_or("Delete"));
}

// `step` is the type of a condition, or empty at the end of the expansion.
Plan report_expansion(const Claim& claim, const PersistentVolume& volume, std::string_view step,
                      WallTime now) {
  Claim next = claim;
  auto& status = next.status;
  std::erase_if(status.conditions, [&](const auto& each) {
    return each.type != step && (each.type == resizing || each.type == resize_pending);
  });
  if (step.empty()) {
    status.capacity = volume.spec.capacity;
    status.allocatedResourceStatuses.erase("storage");
  } else if (!std::ranges::count(status.conditions, step,
                                 &core::PersistentVolumeClaimCondition::type)) {
    auto& condition = status.conditions.emplace_back();
    condition.type = step;
    condition.status = "True";
    condition.lastTransitionTime = api::Time::from_unix_ns(now.time_since_epoch().count());
    if (step == resize_pending) condition.message = "The file system grows when it is mounted";
    status.allocatedResourceStatuses["storage"] =
        step == resizing ? "ControllerResizeInProgress" : "NodeResizePending";
  }
  if (status == claim.status) return {};
  status.allocatedResources = volume.spec.capacity;
  return plan_of(objects::update_status_of(std::move(next)), "report the expansion");
}

Plan expand(const Space& space, const Claim& claim, PersistentVolume volume, ReplicatedVolume data,
            WallTime now) {
  if (requested_bytes(claim) > volume_bytes_max) return warning("VolumeResizeFailed", too_large);
  const int64_t reserved = data.status.reservedBytes;
  // A user may lower a request that the pool has not granted.
  const int64_t wanted = std::max(valid_size(requested_bytes(claim)), reserved);
  if (data.spec.bytes != wanted) {
    data.spec.bytes = wanted;
    return plan_of(objects::update_of(std::move(data)), "ask for another size");
  }
  if (reserved < wanted) {
    Plan plan = report_expansion(claim, volume, resizing, now);
    return plan.empty() ? warning("VolumeResizeFailed", space.refusal(data)) : std::move(plan);
  }
  if (storage_in(volume.spec.capacity).value() < reserved) {
    volume.spec.capacity["storage"] = api::Quantity::bytes(reserved);
    return plan_of(objects::update_of(std::move(volume)), "the pool has granted the size");
  }
  const bool awaits_node =
      std::max(storage_in(claim.status.capacity).value(), data.status.fileSystemBytes) < reserved;
  return report_expansion(claim, volume, awaits_node ? resize_pending : "", now);
}

// A restore needs an image without the folder of pods. It never replaces one that has data.
Plan prepare_restore(const Space& space, const PersistentVolume& volume) {
  if (!volume.metadata.annotations.contains(backup::restore_annotation) ||
      !space.pool_problem().empty())
    return {};
  if (const ReplicatedVolume* data = space.find(handle_of(volume))) {
    if (!space.is_lost(*data) || is_terminating(data->metadata)) return {};
    return plan_of(objects::remove_of(*data), "a restore replaces the lost volume");
  }
  auto data = new_replicated_volume(handle_of(volume), storage_in(volume.spec.capacity).value());
  data.spec.forRestore = true;
  return plan_of(objects::create_of(std::move(data)), "ask for a volume to restore into");
}

Plan reclaim(const View& view, PersistentVolume volume) {
  const bool is_disposable = volume.status.phase == "Released" && volume.spec.claimRef &&
                             !volume.spec.claimRef->uid.empty() &&
                             volume.spec.persistentVolumeReclaimPolicy == "Delete";
  const auto data = view.get<ReplicatedVolume>("", handle_of(volume));
  Plan plan;
  if (!is_terminating(volume.metadata)) {
    if (!is_disposable) return {};
    plan = plan_of(objects::remove_unchanged(View::kind_of<PersistentVolume>(), volume.metadata),
                   "its claim is gone");
  } else {
    if (volume.status.phase == "Bound" || !std::erase(volume.metadata.finalizers, data_finalizer))
      return {};
    plan = plan_of(objects::update_of(std::move(volume)), "apply the reclaim policy");
  }
  if (is_disposable && data && !is_terminating(data->metadata) &&
      persistent_volumes_of(view, data->metadata.name).size() == 1)
    plan.units[0].operations.push_back(objects::remove_of(*data));
  return plan;
}

}  // namespace

ReplicatedVolume new_replicated_volume(const std::string& name, int64_t bytes) {
  ReplicatedVolume data;
  data.metadata.name = name;
  data.metadata.finalizers = {data_finalizer};
  data.spec.bytes = valid_size(bytes);
  return data;
}

Result<ReplicatedVolume> data_of_claim(const View& view, const std::string& namespace_,
                                       const std::string& name) {
  const auto refuse = [&](const char* why) {
    return Status(Code::unavailable, "the source claim " + name + why);
  };
  const auto claim = view.get<Claim>(namespace_, name);
  if (!claim) return refuse(" does not exist");
  const auto volume = bound_volume(view, *claim);
  const auto space = view.derived<Space>();
  const ReplicatedVolume* data = volume ? space->find(handle_of(*volume)) : nullptr;
  if (!data || !space->is_usable(*data)) return refuse(" has no replicated volume");
  if (volume->metadata.annotations.contains(backup::restore_annotation))
    return refuse(" is being restored");
  return *data;
}

Plan plan_claim(const View& view, const Claim& claim, WallTime now) {
  if (claim.spec.volumeName.empty()) return provision(view, claim);
  const auto volume = bound_volume(view, claim);
  if (!volume || handle_of(*volume).empty() || claim.status.phase != "Bound") return {};
  const auto space = view.derived<Space>();
  const ReplicatedVolume* data = space->find(handle_of(*volume));
  if (!data || space->is_lost(*data)) {
    if (volume->metadata.annotations.contains(backup::restore_annotation)) return {};
    return warning("VolumeLost",
                   "the storage pool does not have this volume; run `shoal volume restore " +
                       claim.metadata.namespace_ + "/" + claim.metadata.name + "`");
  }
  if (data->status.reservedBytes == 0) return provisioning_failed(space->refusal(*data));
  // Two claims of the same data would undo each other's requests.
  const bool is_alone = persistent_volumes_of(view, data->metadata.name).size() == 1;
  Plan plan = is_alone ? expand(*space, claim, *volume, *data, now) : Plan();
  if (!data->status.problem.empty())
    plan.reports.push_back({true, "VolumeFailed", data->status.problem});
  return plan;
}

Plan plan_persistent_volume(const View& view, const PersistentVolume& volume) {
  if (handle_of(volume).empty()) return {};
  // The phase is outdated for a moment when an administrator gives the volume to a new claim.
  if (const auto& reference = volume.spec.claimRef) {
    const auto claim = view.get<Claim>(reference->namespace_, reference->name);
    if (claim && is_reserved_for(volume, *claim) &&
        (claim->spec.volumeName == volume.metadata.name ||
         (claim->spec.volumeName.empty() && !is_terminating(volume.metadata))))
      return prepare_restore(*view.derived<Space>(), volume);
  }
  return reclaim(view, volume);
}

}  // namespace shoal::controllers::replicated_volume

namespace shoal::controllers {

core::PersistentVolume replicated_volume_for(const core::PersistentVolumeClaim& claim,
                                             const std::string& name) {
  using namespace replicated_volume;
  PersistentVolume volume;
  volume.metadata.name = name;
  volume.metadata.annotations[provisioned_by_key] = driver_name;
  volume.metadata.finalizers = {data_finalizer};
  auto& spec = volume.spec;
  spec.capacity["storage"] = api::Quantity::bytes(valid_size(requested_bytes(claim)));
  spec.accessModes = claim.spec.accessModes;
  spec.claimRef.emplace() = reference_to(claim);
  spec.storageClassName = storage_class_of(claim);
  auto& source = spec.csi.emplace();
  source.driver = driver_name;
  source.volumeHandle = name;
  source.fsType = "ext4";
  auto& term = spec.nodeAffinity.emplace().required.emplace().nodeSelectorTerms.emplace_back();
  auto& requirement = term.matchExpressions.emplace_back();
  requirement.key = writer_label;
  requirement.operator_ = "In";
  requirement.values = {"true"};
  return volume;
}

}  // namespace shoal::controllers
