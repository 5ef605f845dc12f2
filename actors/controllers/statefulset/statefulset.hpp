#pragma once
// StatefulSetController runs the pods of a StatefulSet. Each pod has a fixed name, such as web-0,
// and its own volume claims. Two pods with the same name never exist at the same time: a pod is
// replaced only after its node has confirmed its end and the old object is gone. Like Kubernetes,
// it creates and deletes pods one after another, or all at once with the policy Parallel. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/revisions/history.hpp"
#include "actors/controllers/statefulset/claims.hpp"
#include "schema/kinds/apps/stateful_set.hpp"

namespace shoal::controllers {

struct StatefulSetController {
  static constexpr std::string_view name = "statefulset";
  using Primary = apps::StatefulSet;
  using Pods = std::vector<objects::Typed<core::Pod>>;

  struct Observed {
    objects::Typed<apps::StatefulSet> set;
    History history;
    Pods owned;     // its pods; most of them are outlines (objects/outline.hpp)
    Pods unowned;   // pods in its namespace without a controller
    Claims claims;  // existing volume claims of its pods
  };
  static Observed observe(const objects::View& view, const ObjectName& object,
                          KeptOutlines* kept = nullptr);
  static objects::Plan reconcile(Observed observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
