#pragma once
// Volumes, volume claims and VolumeAttributesClasses are created with a finalizer that protects
// them while they are in use. These controllers remove it from objects that are being deleted: from
// a claim when no pod on a node uses it any more, from a volume when it is not bound to a claim,
// and from a class when no volume or claim refers to it. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/storage/storage.hpp"

namespace shoal::controllers {

struct ClaimProtectionController {
  static constexpr std::string_view name = "pvc-protection";
  using Primary = core::PersistentVolumeClaim;
  struct Observed {
    objects::Typed<core::PersistentVolumeClaim> claim;  // null unless it is being deleted
    bool used = false;
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

struct VolumeProtectionController {
  static constexpr std::string_view name = "pv-protection";
  using Primary = core::PersistentVolume;
  using Observed = objects::Typed<core::PersistentVolume>;
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches() { return {}; }
};

struct AttributesClassProtectionController {
  static constexpr std::string_view name = "volumeattributesclass-protection";
  using Primary = storage::VolumeAttributesClass;
  struct Observed {
    objects::Typed<storage::VolumeAttributesClass> attributes;  // null unless it is being deleted
    bool used = false;
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
