// Diagnoses a PersistentVolumeClaim that is not bound.

#include "schema/kinds/storage/storage.hpp"
#include "tools/operations/advice/why_parts.hpp"

namespace shoal::advice {
namespace {

using Claim = core::PersistentVolumeClaim;

std::vector<std::string> claims_of(const core::Pod& pod) {
  std::vector<std::string> names;
  for (const auto& volume : pod.spec.volumes) {
    if (volume.persistentVolumeClaim) names.push_back(volume.persistentVolumeClaim->claimName);
    if (volume.ephemeral) names.push_back(pod.metadata.name + "-" + volume.name);
  }
  return names;
}

objects::Typed<core::Pod> user_of(const objects::View& view, const Claim& claim) {
  for (const auto& pod : view.list<core::Pod>(claim.metadata.namespace_))
    if (!controllers::is_finished(*pod) && std::ranges::count(claims_of(*pod), claim.metadata.name))
      return pod;
  return {};
}

// Returns nothing if the claim is bound, or only waits until a pod that uses it has a node.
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
  if (claim.status.phase == "Bound") return std::nullopt;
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
                   "Restore the volume, or create the claim again.");
  if (!volume.empty())
    return unbound("volume " + volume + " is missing, in use or does not match",
                   "Compare it with the claim: kubectl describe pv " + volume);
  const std::string name = claim.spec.storageClassName.value_or("");
  const auto storage = view.get<storage::StorageClass>("", name);
  if (!name.empty() && !storage)
    return unbound(
        "StorageClass " + name + " was not found",
        "Create the class, or create the claim again with one from: kubectl get storageclass");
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
    return healthy("it is bound to volume " + claim.spec.volumeName);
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
