#pragma once
// The volume claims that a StatefulSet creates for its pods from spec.volumeClaimTemplates. A claim
// outlives its pod, and the next pod with the same name uses it again. With the retention policy
// Delete, the claim is owned by the StatefulSet, or by a pod that is to be removed, so that the
// garbage collector deletes it together with its owner. Pure.

#include <map>
#include <string>
#include <vector>

#include "schema/kinds/apps/stateful_set.hpp"
#include "storage/objects/plan.hpp"
#include "storage/objects/view.hpp"

namespace shoal::controllers {

using Claims = std::map<std::string, objects::Typed<core::PersistentVolumeClaim>>;  // by name

std::string claim_name(const apps::StatefulSet& set, const core::PersistentVolumeClaim& from,
                       int64_t ordinal);
// The StatefulSets that may have created a claim with this name.
std::vector<std::string> sets_of_claim(std::string_view claim);

// The volumes of a pod: those of the claims, then the other ones of the pod template.
std::vector<core::Volume> volumes_of(const apps::StatefulSet& set, int64_t ordinal,
                                     const std::vector<core::Volume>& others);

// Returns why no pod with this number can be created: a claim is being deleted, or is about to be
// deleted with an earlier pod. Empty if there is no reason.
std::string claims_in_the_way(const apps::StatefulSet& set, const Claims& claims, int64_t ordinal);

// Adds the operations that bring the claims of a pod to their desired state. `pod` is null if
// it does not exist yet. Missing claims are only created if `create` is set.
void write_claims(const apps::StatefulSet& set, const Claims& claims, int64_t ordinal,
                  const core::Pod* pod, bool create, objects::Unit& unit);

}  // namespace shoal::controllers
