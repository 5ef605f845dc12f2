#pragma once
// The table of controllers. It is used by the node's supervision tree and by tests that apply to
// every controller. docs/how-to/adding-a-controller.md explains how to add one. Pure, thread safe.

#include <span>

#include "actors/controllers/framework/controller.hpp"

namespace shoal::controllers {

// In the order in which `shoal tree` prints them.
std::span<const ControllerRow> all_controllers();
// The same, but new pods of StatefulSets are lease-bound unless their template says otherwise.
std::span<const ControllerRow> controllers_with_lease_bound_sets();
// The controllers of an API without nodes: those that are part of the API server in Kubernetes, and
// the deletion of namespaces, without which tests could not clean up.
std::span<const ControllerRow> api_controllers();
// Returns null if there is no controller with this name.
const ControllerRow* find_controller(std::string_view name);

}  // namespace shoal::controllers
