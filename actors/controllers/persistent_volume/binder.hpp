#pragma once
// VolumeBinder binds claims to volumes and maintains the phases of both. It sets the references of
// both sides in one transaction. If no volume fits, it asks the provisioner of the claim's class
// for one, with the annotations that Kubernetes uses. Provisioners delete their own volumes. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/storage/storage.hpp"

namespace shoal::controllers {

struct VolumeBinder {
  static constexpr std::string_view name = "persistent-volume";
  struct Observed {
    bool of_volume = false;  // which of the two objects is reconciled
    objects::Typed<core::PersistentVolumeClaim> claim;
    objects::Typed<core::PersistentVolume> volume;  // for a claim without one: the best match
    // The class of an unbound claim, or the default class if it names none.
    objects::Typed<storage::StorageClass> storage_class;
  };
  static std::vector<const schema::Kind*> primaries();
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

inline objects::Plan plan_with(objects::Unit unit) {
  objects::Plan plan;
  plan.units.push_back(std::move(unit));
  return plan;
}

// A Watch::Enqueues that adds all claims that are not bound.
void enqueue_unbound_claims(const ObjectChange& seen, const objects::View& view,
                            std::vector<ObjectName>& out);

}  // namespace shoal::controllers
