#include "actors/controllers/persistent_volume/binder.hpp"

#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/persistent_volume/volume_claims.hpp"

namespace shoal::controllers {
namespace {

using Claim = core::PersistentVolumeClaim;
using Volume = core::PersistentVolume;
using objects::Plan;
using objects::Typed;
using objects::View;

constexpr std::string_view bind_completed_key = "pv.kubernetes.io/bind-completed";
constexpr std::string_view bound_by_controller_key = "pv.kubernetes.io/bound-by-controller";

bool waits_for_consumer(const Typed<storage::StorageClass>& storage_class) {
  return storage_class && storage_class->volumeBindingMode == "WaitForFirstConsumer";
}

Typed<storage::StorageClass> default_class(const View& view) {
  Typed<storage::StorageClass> newest;
  for (auto& each : view.list<storage::StorageClass>("")) {
    const auto marks = [&](std::string_view annotation) {
      const auto* value = each->metadata.annotations.get(annotation);
      return value && *value == "true";
    };
    if (!marks("storageclass.kubernetes.io/is-default-class") &&
        !marks("storageclass.beta.kubernetes.io/is-default-class"))
      continue;
    if (!newest || each->metadata.creationTimestamp > newest->metadata.creationTimestamp)
      newest = each;
  }
  return newest;
}

// Prefers a volume that is reserved for the claim, then few access modes, then a small size.
Typed<Volume> best_volume(const View& view, const Claim& claim, bool only_reserved) {
  auto best = view.get<Volume>("", provisioned_name(claim));
  if (best && is_reserved_for(*best, claim) && volume_mismatch(*best, claim).empty()) return best;
  best = {};
  const auto selector =
      claim.spec.selector ? selector_of(claim.spec.selector) : schema::LabelSelector();
  auto rank = [](const Volume& v) {
    return std::pair(v.spec.accessModes.size(), storage_in(v.spec.capacity));
  };
  for (auto& volume : view.list<Volume>("")) {
    if (!volume_mismatch(*volume, claim).empty()) continue;
    if (is_reserved_for(*volume, claim)) return volume;
    if (only_reserved || volume->spec.claimRef || !has_same_class(*volume, claim)) continue;
    if (selector.matches(volume->metadata.labels) && (!best || rank(*volume) < rank(*best)))
      best = volume;
  }
  return best;
}

Plan report_only(bool warning, std::string reason, std::string message) {
  return {.reports = {{warning, std::move(reason), std::move(message)}}};
}

Plan set_phase(Volume volume, std::string phase, WallTime now, objects::Report failure = {}) {
  if (volume.status.phase == phase) return {};
  volume.status.phase = phase;
  volume.status.message = failure.message;
  volume.status.lastPhaseTransitionTime = api::Time::from_unix_ns(now.time_since_epoch().count());
  auto unit =
      objects::unit_of(objects::update_status_of(std::move(volume)), "the volume is " + phase);
  if (failure.warning) unit.reports.push_back(std::move(failure));
  return plan_with(std::move(unit));
}

Plan lose(Claim claim, std::string reason, std::string message) {
  if (claim.status.phase == "Lost") return {};
  claim.status.phase = "Lost";
  claim.status.accessModes.clear();
  claim.status.capacity.clear();
  auto unit = objects::unit_of(objects::update_status_of(std::move(claim)), "the claim is Lost");
  unit.reports.push_back({true, std::move(reason), std::move(message)});
  return plan_with(std::move(unit));
}

Plan report_bound(const Claim& claim, const Volume& volume, WallTime now) {
  Claim next = claim;
  next.status.phase = "Bound";
  next.status.accessModes = volume.spec.accessModes;
  if (claim.status.phase != "Bound") {  // afterwards, resizers own these fields
    next.status.capacity = volume.spec.capacity;
    next.status.currentVolumeAttributesClassName = volume.spec.volumeAttributesClassName;
  }
  Plan plan = set_phase(volume, "Bound", now);
  if (next.status == claim.status) return plan;
  if (plan.units.empty()) plan.units.push_back({.why = "the claim is Bound"});
  plan.units[0].operations.push_back(objects::update_status_of(std::move(next)));
  return plan;
}

Plan bind_together(const Claim& claim, const Volume& volume, WallTime now) {
  objects::Unit unit{.why = "bind " + claim.metadata.name + " to " + volume.metadata.name};
  if (!volume.spec.claimRef || volume.spec.claimRef->uid.empty()) {
    Volume next = volume;
    if (!next.spec.claimRef) next.metadata.annotations[bound_by_controller_key] = "yes";
    next.spec.claimRef.emplace() = reference_to(claim);
    unit.operations.push_back(objects::update_of(std::move(next)));
  }
  if (!claim.metadata.annotations.contains(bind_completed_key)) {
    Claim next = claim;
    if (next.spec.volumeName.empty()) next.metadata.annotations[bound_by_controller_key] = "yes";
    next.metadata.annotations[bind_completed_key] = "yes";
    next.spec.volumeName = volume.metadata.name;
    unit.operations.push_back(objects::update_of(std::move(next)));
  }
  return unit.operations.empty() ? report_bound(claim, volume, now) : plan_with(std::move(unit));
}

Plan ask_for_volume(Claim claim, const Typed<storage::StorageClass>& storage_class) {
  const std::string name = storage_class_of(claim);
  if (api::names_no_class(claim) && storage_class) {
    claim.spec.storageClassName = storage_class->metadata.name;
    return plan_with(
        objects::unit_of(objects::update_of(std::move(claim)), "use the default class"));
  }
  if (name.empty())
    return report_only(
        false, "FailedBinding",
        "no persistent volumes available for this claim and no storage class is set");
  if (!storage_class)
    return report_only(true, "ProvisioningFailed",
                       "storageclass.storage.k8s.io \"" + name + "\" not found");
  auto& annotations = claim.metadata.annotations;
  if (waits_for_consumer(storage_class) && !annotations.contains(selected_node_key))
    return report_only(false, "WaitForFirstConsumer",
                       "waiting for first consumer to be created before binding");
  const auto& provisioner = storage_class->provisioner;
  if (provisioner.starts_with("kubernetes.io/"))
    return report_only(true, "ProvisioningFailed", "no volume plugin matched name: " + provisioner);
  if (annotations[provisioner_key] == provisioner) return {};
  annotations[provisioner_key] = provisioner;
  annotations["volume.beta.kubernetes.io/storage-provisioner"] = provisioner;
  auto unit = objects::unit_of(objects::update_of(std::move(claim)), "ask for a new volume");
  unit.reports.push_back({false, "ExternalProvisioning",
                          "Waiting for the provisioner '" + provisioner + "' to create a volume"});
  return plan_with(std::move(unit));
}

// For a claim with a volumeName that its author has set.
Plan bind_requested(const Claim& claim, const Volume& volume, WallTime now) {
  const std::string name = "volume \"" + volume.metadata.name + "\"";
  if (is_reserved_for(volume, claim)) return bind_together(claim, volume, now);
  if (volume.spec.claimRef)
    return report_only(true, "FailedBinding", name + " already bound to a different claim.");
  const std::string why(has_same_class(volume, claim) ? volume_mismatch(volume, claim)
                                                      : "storageClassName does not match");
  if (why.empty()) return bind_together(claim, volume, now);
  return report_only(true, "VolumeMismatch", "Cannot bind to requested " + name + ": " + why);
}

Plan plan_claim(const VolumeBinder::Observed& observed, WallTime now) {
  const Claim& claim = *observed.claim;
  const auto& volume = observed.volume;
  if (!claim.metadata.annotations.contains(bind_completed_key)) {
    if (is_terminating(claim.metadata)) return {};
    if (!claim.spec.volumeName.empty())
      return volume ? bind_requested(claim, *volume, now) : Plan();
    return volume ? bind_together(claim, *volume, now)
                  : ask_for_volume(claim, observed.storage_class);
  }
  if (!volume || claim.spec.volumeName.empty())
    return lose(claim, "ClaimLost",
                "Bound claim has lost its PersistentVolume. Data on the volume is lost!");
  if (volume->spec.claimRef && !is_reserved_for(*volume, claim))
    return lose(claim, "ClaimMisbound",
                "Two claims are bound to the same volume, this one is bound incorrectly");
  return bind_together(claim, *volume, now);
}

Plan release(const Volume& volume, WallTime now) {
  const auto& policy = volume.spec.persistentVolumeReclaimPolicy;
  const bool has_provisioner =
      volume.spec.csi || volume.metadata.annotations.contains(provisioned_by_key);
  if (policy == "Recycle")
    return set_phase(
        volume, "Failed", now,
        {true, "VolumeFailedRecycle",
         "shoal does not recycle volumes. Empty the volume, then remove its spec.claimRef"});
  if (policy == "Delete" && !has_provisioner)
    return set_phase(
        volume, "Failed", now,
        {true, "VolumeFailedDelete",
         "The volume has no provisioner that could delete it. Delete it and its data by hand"});
  return set_phase(volume, "Released", now);
}

// The phase Bound is set together with that of the claim.
Plan plan_volume(const Volume& volume, const Typed<Claim>& claim, WallTime now) {
  if (!volume.spec.claimRef || volume.spec.claimRef->uid.empty())
    return set_phase(volume, "Available", now);
  if (!claim || !is_reserved_for(volume, *claim)) return release(volume, now);
  if (claim->spec.volumeName.empty() || claim->spec.volumeName == volume.metadata.name) return {};
  if (volume.metadata.annotations.contains(provisioned_by_key) &&
      volume.spec.persistentVolumeReclaimPolicy == "Delete")
    return release(volume, now);
  Volume next = volume;
  next.spec.claimRef->uid.clear();
  if (next.metadata.annotations.erase(bound_by_controller_key)) next.spec.claimRef.reset();
  return plan_with(
      objects::unit_of(objects::update_of(std::move(next)), "its claim has another volume"));
}

void enqueue_claims_of_volume(const ObjectChange& seen, const View& view,
                              std::vector<ObjectName>& out) {
  for (const auto& box : {seen.before, seen.after})
    if (const auto* volume = box ? &box->as<Volume>() : nullptr; volume && volume->spec.claimRef)
      out.push_back({&View::kind_of<Claim>(), volume->spec.claimRef->namespace_,
                     volume->spec.claimRef->name});
  if (seen.after && !seen.after->as<Volume>().spec.claimRef)
    enqueue_unbound_claims(seen, view, out);
}

void enqueue_volumes_of_claim(const ObjectChange& seen, const View& view,
                              std::vector<ObjectName>& out) {
  if (!seen.before) return;
  const auto& claim = seen.before->as<Claim>();
  if (!claim.spec.volumeName.empty())
    return out.push_back({&View::kind_of<Volume>(), "", claim.spec.volumeName});
  if (seen.after && seen.after->as<Claim>().spec.volumeName.empty()) return;
  for (const auto& volume : view.list<Volume>(""))
    if (is_reserved_for(*volume, claim))
      out.push_back({&View::kind_of<Volume>(), "", volume->metadata.name});
}

}  // namespace

void enqueue_unbound_claims(const ObjectChange&, const View& view, std::vector<ObjectName>& out) {
  for (const auto& claim : view.list<Claim>(""))
    if (claim->status.phase != "Bound")
      out.push_back({&View::kind_of<Claim>(), claim->metadata.namespace_, claim->metadata.name});
}

std::vector<const schema::Kind*> VolumeBinder::primaries() {
  return {&View::kind_of<Claim>(), &View::kind_of<Volume>()};
}

VolumeBinder::Observed VolumeBinder::observe(const View& view, const ObjectName& object) {
  Observed observed{.of_volume = !object.kind->namespaced};
  auto& [of_volume, claim, volume, storage_class] = observed;
  if (of_volume) {
    volume = view.get<Volume>("", object.name);
    if (volume && volume->spec.claimRef)
      claim = view.get<Claim>(volume->spec.claimRef->namespace_, volume->spec.claimRef->name);
    return observed;
  }
  claim = view.get<Claim>(object.namespace_, object.name);
  if (claim && !claim->spec.volumeName.empty()) {
    volume = view.get<Volume>("", claim->spec.volumeName);
  } else if (claim) {
    storage_class = view.get<storage::StorageClass>("", storage_class_of(*claim));
    // In this mode, the scheduler chooses among the free volumes.
    volume = best_volume(view, *claim, waits_for_consumer(storage_class));
    if (api::names_no_class(*claim)) storage_class = default_class(view);
  }
  return observed;
}

Plan VolumeBinder::reconcile(const Observed& observed, const Inputs& inputs) {
  if (!observed.of_volume) return observed.claim ? plan_claim(observed, inputs.now) : Plan();
  return observed.volume ? plan_volume(*observed.volume, observed.claim, inputs.now) : Plan();
}

std::vector<Watch> VolumeBinder::watches() {
  return {watch<Volume>(enqueue_claims_of_volume), watch<Claim>(enqueue_volumes_of_claim),
          watch<storage::StorageClass>(enqueue_unbound_claims)};
}

}  // namespace shoal::controllers
