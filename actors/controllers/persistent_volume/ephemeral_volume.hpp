#pragma once
// Creates a claim for each generic ephemeral volume of a pod. The pod owns the claim, so the
// garbage collector deletes it with the pod. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/persistent_volume/volume_claims.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::controllers {

struct EphemeralVolumeController {
  static constexpr std::string_view name = "ephemeral-volume";
  // Few pods have such volumes, so only those are reconciled. The controller looks through each
  // namespace when it starts.
  using Primary = core::Namespace;
  struct Missing {
    objects::Typed<core::Pod> pod;
    const core::Volume* volume = nullptr;  // in `pod`
    bool name_taken = false;               // by a claim that the pod does not own
  };
  using Observed = std::vector<Missing>;
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
