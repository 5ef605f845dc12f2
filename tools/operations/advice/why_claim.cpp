// Diagnoses a PersistentVolumeClaim that is not bound, or whose data is out of reach.

#include "actors/api/writes/obstacles/obstacles.hpp"
#include "actors/cluster/backup/rules/volume_names.hpp"
#include "actors/controllers/persistent_volume/local_path.hpp"
#include "schema/kinds/storage/storage.hpp"
#include "tools/operations/advice/why_parts.hpp"

namespace shoal::advice {
namespace {

using Claim = core::PersistentVolumeClaim;

objects::Typed<core::Pod> user_of(const objects::View& view, const Claim& claim) {
  for (const auto& pod : view.list<core::Pod>(claim.metadata.namespace_))
    if (!controllers::is_finished(*pod) && std::ranges::count(claims_of(*pod), claim.metadata.name))
      return pod;
  return {};
}

bool is_folder_missing(const objects::View& view, const Claim& claim, const std::string& folder) {
  for (const auto& pod : view.list<core::Pod>(claim.metadata.namespace_))
    for (const auto* statuses :
         {&pod->status.initContainerStatuses, &pod->status.containerStatuses})
      for (const auto& status : *statuses) {
        const auto& waiting = status.state.waiting;
        if (!waiting || !std::ranges::count(claims_of(*pod), claim.metadata.name)) continue;
        const std::string error = waiting->message.empty()
                                      ? last_event(view, pod->metadata, "FailedMount")
                                      : waiting->message;
        if (mentions(error, folder + " does not exist")) return true;
      }
  return false;
}

// Finds nothing unless the view has the nodes and the volumes.
std::optional<Diagnosis> local_volume_problem(const objects::View& view, const Claim& claim) {
  const auto volume = view.get<core::PersistentVolume>("", claim.spec.volumeName);
  const auto folder = volume ? controllers::local_folder_of(*volume) : std::nullopt;
  if (!folder) return std::nullopt;
  const std::string data = "the data of claim " + claim.metadata.name;
  const std::string restore = "Restore it from a backup: " + restore_command(claim);
  const auto node = view.get<core::Node>("", folder->node);
  if (!node)
    return Diagnosis{"VolumeLost",
                     data + " was on node " + folder->node + ", which is gone for good",
                     {restore}};
  const auto is_ready = [](const auto& one) { return one.type == "Ready" && one.status == "True"; };
  if (std::ranges::none_of(node->status.conditions, is_ready))
    return Diagnosis{"VolumeUnavailable",
                     data + " is only on node " + folder->node + ", which is not ready",
                     {"Start the node.", "If it is gone for good, remove it, and then run: " +
                                             restore_command(claim)}};
  if (volume->metadata.annotations.contains(backup::restore_annotation))
    return Diagnosis{"Starting", data + " is being restored on node " + folder->node};
  if (is_folder_missing(view, claim, folder->name))
    return Diagnosis{"VolumeLost",
                     data + " is missing on node " + folder->node,
                     {"If its disk is not mounted, mount it.", restore}};
  return std::nullopt;
}

// Returns nothing if the claim is usable, or only waits until a pod that uses it has a node.
std::optional<Diagnosis> problem_of(const objects::View& view, const Claim& claim) {
  const auto& metadata = claim.metadata;
  if (controllers::is_terminating(metadata)) {
    const auto user = user_of(view, claim);
    if (!user) return why_terminating(metadata);
    return Diagnosis{
        "Terminating",
        "claim " + metadata.name + " is being deleted, but pod " + user->metadata.name + " uses it",
        {"Delete the pod."}};
  }
  if (claim.status.phase == "Bound") return local_volume_problem(view, claim);
  const auto unbound = [&](const std::string& because, std::string fix) {
    return Diagnosis{"VolumeUnbound",
                     "claim " + metadata.name + " is not bound: " + because,
                     {std::move(fix)},
                     {last_event(view, metadata, "ProvisioningFailed"),
                      last_event(view, metadata, "VolumeMismatch")}};
  };
  const auto& volume = claim.spec.volumeName;
  if (claim.status.phase == "Lost")
    return unbound("its volume " + volume + " is lost",
                   "Create the claim again, or restore the volume: " + restore_command(claim));
  if (const auto findings = api::examine_claim(view, claim, ""); !findings.obstacles.empty()) {
    auto diagnosis = diagnosis_of("VolumeUnbound", findings.obstacles);
    diagnosis.summary = "claim " + metadata.name + " is not bound: " + diagnosis.summary;
    diagnosis.fixes.push_back("To change the claim, delete it and create it again.");
    diagnosis.needs_nodes = view.list<core::Node>("").empty();  // the volumes come with them
    return diagnosis;
  }
  if (!volume.empty())
    return unbound("volume " + volume + " is in use or does not match",
                   "Compare it with the claim: kubectl describe pv " + volume);
  const std::string name = claim.spec.storageClassName.value_or("");
  const auto storage = view.get<storage::StorageClass>("", name);
  if (storage && storage->volumeBindingMode == "WaitForFirstConsumer" &&
      !metadata.annotations.get("volume.kubernetes.io/selected-node"))
    return std::nullopt;
  if (!storage || storage->provisioner == "kubernetes.io/no-provisioner")
    return unbound("no volume matches it, and none is provisioned",
                   "Create a PersistentVolume with its class, size and access modes.");
  return unbound("the provisioner " + storage->provisioner + " has not created a volume",
                 "Check that the provisioner runs, and read its log.");
}

}  // namespace

std::vector<std::string> claims_of(const core::Pod& pod) {
  std::vector<std::string> names;
  for (const auto& volume : pod.spec.volumes) {
    if (volume.persistentVolumeClaim) names.push_back(volume.persistentVolumeClaim->claimName);
    if (volume.ephemeral) names.push_back(pod.metadata.name + "-" + volume.name);
  }
  return names;
}

std::string restore_command(const Claim& claim) {
  return "shoal volume restore " + claim.metadata.namespace_ + "/" + claim.metadata.name;
}

std::optional<Diagnosis> why_claims_block(const objects::View& view, const core::Pod& pod) {
  for (const auto& name : claims_of(pod)) {
    const auto claim = view.get<Claim>(pod.metadata.namespace_, name);
    if (!claim)
      return Diagnosis{"VolumeUnbound",
                       "claim " + name + " was not found",
                       {"Create the PersistentVolumeClaim, or correct claimName."}};
    if (auto problem = problem_of(view, *claim))
      return found_in("persistentvolumeclaim/" + name, std::move(*problem));
  }
  return std::nullopt;
}

Diagnosis why(const objects::View& view, const Claim& claim) {
  if (auto problem = problem_of(view, claim)) return *problem;
  if (claim.status.phase == "Bound")
    return {.cause = std::string(no_problem),
            .summary = "it is bound to volume " + claim.spec.volumeName,
            .needs_nodes = view.list<core::Node>("").empty()};
  const auto user = user_of(view, claim);
  if (!user)
    return {"VolumeUnbound",
            "it waits for the first pod that uses it",
            {"Create a pod that uses the claim."}};
  if (!user->spec.nodeName.empty())
    return {"VolumeUnbound",
            "pod " + user->metadata.name + " has bypassed the scheduler, which binds this claim",
            {"Use spec.nodeSelector instead of spec.nodeName."}};
  auto diagnosis = found_in("pod/" + user->metadata.name, why_unscheduled(view, *user));
  diagnosis.summary = "it waits for pod " + user->metadata.name + ": " + diagnosis.summary;
  return diagnosis;
}

}  // namespace shoal::advice
