#pragma once
// Creates pods from the template of a workload, such as a ReplicaSet or a Job. Pure.

#include <set>
#include <string>

#include "actors/controllers/framework/controller.hpp"
#include "schema/base/random.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers {

// Returns a pod with everything that the template contains. It has no name yet.
core::Pod pod_from(const core::PodTemplateSpec& from, const std::string& namespace_,
                   meta::OwnerReference owner);

// Gives the pod a name that begins with `prefix` and is not in `taken`, and adds it there.
void generate_name(core::Pod& pod, std::string prefix, Random& random,
                   std::set<std::string>& taken);

// The reason of a unit that creates pods starts with this.
inline constexpr std::string_view create_pod_why = "create pod ";
// Returns why pods could not be created. Ignores errors that only mean that another write was
// faster. Null if there is no other error.
const Refused* refused_creation(const LastPlan& last);

}  // namespace shoal::controllers
