#pragma once
// DaemonSetController runs one pod on each node that the pod template allows. A pod gets a node
// affinity for its node, and the scheduler binds it, like any other pod. When the template changes,
// the pods are replaced on a few nodes at a time: by default the old pod stops first, with maxSurge
// the new one starts first. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/revisions/history.hpp"
#include "schema/kinds/apps/daemon_set.hpp"
#include "schema/kinds/core/node.hpp"

namespace shoal::controllers {

struct DaemonSetController {
  static constexpr std::string_view name = "daemonset";
  using Primary = apps::DaemonSet;
  using Pods = std::vector<objects::Typed<core::Pod>>;

  struct Observed {
    objects::Typed<apps::DaemonSet> set;
    History history;
    Pods owned;    // its pods; most of them are outlines (objects/outline.hpp)
    Pods unowned;  // pods in its namespace without a controller
    std::vector<objects::Typed<core::Node>> nodes;  // outlines
  };
  static Observed observe(const objects::View& view, const ObjectName& object,
                          KeptOutlines* kept = nullptr);
  static objects::Plan reconcile(Observed observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
