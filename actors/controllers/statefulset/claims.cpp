#include "actors/controllers/statefulset/claims.hpp"

#include <algorithm>

#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/statefulset/identity.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

using Owners = std::vector<meta::OwnerReference>;

bool refers_to(const meta::OwnerReference& owner, const schema::Kind& kind,
               const std::string& name) {
  return owner.apiVersion == kind.api_version && owner.kind == kind.kind && owner.name == name;
}

struct Retention {
  bool deleted_with_set = false, deleted_with_replica = false;
};

Retention retention_of(const apps::StatefulSet& set) {
  const auto& policy = set.spec.persistentVolumeClaimRetentionPolicy;
  if (!policy) return {};
  return {policy->whenDeleted == "Delete", policy->whenScaled == "Delete"};
}

// The owner that the retention policy asks for, if any.
Owners owner_wanted(const apps::StatefulSet& set, int64_t ordinal, const core::Pod* pod) {
  const Retention retention = retention_of(set);
  if (retention.deleted_with_replica && !wanted_ordinals(set).contain(ordinal)) {
    if (!pod) return {};
    return {controller_reference(objects::View::kind_of<core::Pod>(), pod->metadata)};
  }
  if (!retention.deleted_with_set) return {};
  return {controller_reference(objects::View::kind_of<apps::StatefulSet>(), set.metadata)};
}

bool same_owners(const Owners& a, const Owners& b) {
  return std::ranges::equal(a, b, [](const auto& x, const auto& y) {
    return x.uid == y.uid && x.controller == y.controller;
  });
}

// Returns the owners that the claim should have. Reports a claim that another controller manages,
// because the retention policy does not apply to it.
Owners owners_of(const apps::StatefulSet& set, int64_t ordinal, const core::Pod* pod,
                 const core::PersistentVolumeClaim& claim, objects::Unit& unit) {
  const auto& all = claim.metadata.ownerReferences;
  const std::string pod_name = member_name(set, ordinal);
  Owners ours, others;
  for (const auto& owner : all) {
    const bool is_set =
        refers_to(owner, objects::View::kind_of<apps::StatefulSet>(), set.metadata.name);
    const bool is_pod = refers_to(owner, objects::View::kind_of<core::Pod>(), pod_name);
    // An earlier object with this name owns the claim. Only the garbage collector may act on it.
    if (is_set && owner.uid != set.metadata.uid) return all;
    if (is_pod && (!pod || owner.uid != pod->metadata.uid)) return all;
    (is_set || is_pod ? ours : others).push_back(owner);
  }
  Owners wanted = owner_wanted(set, ordinal, pod);
  const bool managed = std::ranges::any_of(
      others, [](const auto& owner) { return owner.controller.value_or(false); });
  if (managed && !wanted.empty()) {
    wanted.clear();
    if (!ours.empty())
      unit.reports.push_back(
          {true, "ConflictingController",
           "PersistentVolumeClaim " + claim.metadata.name +
               " has a conflicting OwnerReference that acts as a manging controller, the "
               "retention policy is ignored for this claim"});
  }
  if (same_owners(ours, wanted)) return all;
  others.insert(others.end(), wanted.begin(), wanted.end());
  return others;
}

core::PersistentVolumeClaim claim_from_template(const apps::StatefulSet& set,
                                                const core::PersistentVolumeClaim& from,
                                                int64_t ordinal) {
  core::PersistentVolumeClaim claim = from;
  claim.metadata.name = claim_name(set, from, ordinal);
  claim.metadata.namespace_ = set.metadata.namespace_;
  if (set.spec.selector)
    for (const auto& [key, value] : set.spec.selector->matchLabels)
      claim.metadata.labels[key] = value;
  return claim;
}

}  // namespace

std::string claim_name(const apps::StatefulSet& set, const core::PersistentVolumeClaim& from,
                       int64_t ordinal) {
  return from.metadata.name + "-" + member_name(set, ordinal);
}

std::vector<std::string> sets_of_claim(std::string_view claim) {
  std::vector<std::string> sets;
  claim = claim.substr(0, claim.rfind('-'));
  for (auto dash = claim.find('-'); dash != claim.npos; dash = claim.find('-', dash + 1))
    sets.emplace_back(claim.substr(dash + 1));
  return sets;
}

std::vector<core::Volume> volumes_of(const apps::StatefulSet& set, int64_t ordinal,
                                     const std::vector<core::Volume>& others) {
  std::vector<core::Volume> volumes;
  for (const auto& from : set.spec.volumeClaimTemplates) {
    auto& volume = volumes.emplace_back();
    volume.name = from.metadata.name;
    volume.persistentVolumeClaim.emplace().claimName = claim_name(set, from, ordinal);
  }
  const size_t claimed = volumes.size();
  for (const auto& volume : others) {
    const bool replaced =
        std::any_of(volumes.begin(), volumes.begin() + std::ptrdiff_t(claimed),
                    [&](const core::Volume& other) { return other.name == volume.name; });
    if (!replaced) volumes.push_back(volume);
  }
  return volumes;
}

std::string claims_in_the_way(const apps::StatefulSet& set, const Claims& claims, int64_t ordinal) {
  const std::string pod = member_name(set, ordinal);
  for (const auto& from : set.spec.volumeClaimTemplates) {
    const auto found = claims.find(claim_name(set, from, ordinal));
    if (found == claims.end()) continue;
    const auto& metadata = found->second->metadata;
    if (is_terminating(metadata)) return "pvc " + metadata.name + " is being deleted";
    const bool of_earlier_pod = std::ranges::any_of(metadata.ownerReferences, [&](const auto& o) {
      return refers_to(o, objects::View::kind_of<core::Pod>(), pod);
    });
    if (of_earlier_pod && retention_of(set).deleted_with_replica)
      return "pvc " + metadata.name + " belongs to an earlier pod and will be deleted";
  }
  return "";
}

void write_claims(const apps::StatefulSet& set, const Claims& claims, int64_t ordinal,
                  const core::Pod* pod, bool create, objects::Unit& unit) {
  for (const auto& from : set.spec.volumeClaimTemplates) {
    const auto found = claims.find(claim_name(set, from, ordinal));
    if (found == claims.end()) {
      if (!create) continue;
      auto claim = claim_from_template(set, from, ordinal);
      claim.metadata.ownerReferences = owner_wanted(set, ordinal, pod);
      unit.reports.push_back({false, "SuccessfulCreate",
                              "Create Claim " + claim.metadata.name + " Pod " +
                                  member_name(set, ordinal) + " in StatefulSet " +
                                  set.metadata.name + " success"});
      unit.operations.push_back(objects::create_of(std::move(claim)));
      continue;
    }
    const auto& claim = *found->second;
    auto owners = owners_of(set, ordinal, pod, claim, unit);
    if (owners == claim.metadata.ownerReferences || is_terminating(claim.metadata)) continue;
    core::PersistentVolumeClaim next = claim;
    next.metadata.ownerReferences = std::move(owners);
    unit.operations.push_back(objects::update_of(std::move(next)));
  }
}

}  // namespace shoal::controllers
