#pragma once
// The controllers of ResourceClaims. Neither has pods as its primary objects, so that pods without
// claims cost nothing. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/resource/resource.hpp"

namespace shoal::controllers {

// Creates a claim for each pod that refers to a template. One transaction creates the claim and
// records its name in the status of the pod, so no claim is created twice.
struct ResourceClaimTemplateController {
  static constexpr std::string_view name = "resource-claim-template";
  using Primary = resource::ResourceClaimTemplate;

  struct Observed {
    objects::Typed<Primary> template_;
    std::vector<objects::Typed<core::Pod>> pods;  // pods that lack a claim from the template
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

// Reserves an allocated claim for pods that bypassed the scheduler, and removes pods that have
// ended from its reservations. Without reservations, the devices are released, and a claim that was
// created for such a pod is deleted.
struct ResourceClaimController {
  static constexpr std::string_view name = "resource-claim";
  using Primary = resource::ResourceClaim;

  struct Observed {
    objects::Typed<Primary> claim;
    std::vector<resource::ResourceClaimConsumerReference> consumers;  // those that need it
    bool owner_ended = false;
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
