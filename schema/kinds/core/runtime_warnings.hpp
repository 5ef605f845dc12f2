#pragma once
// Warnings about fields of pods that a runtime does not support. Pure.

#include <string>
#include <vector>

#include "schema/kinds/core/pod_runtime.hpp"
#include "schema/model/descriptor/box.hpp"

namespace shoal {

// Adds warnings about unsupported fields if `object` is a pod or has a pod template.
void warn_of_runtime(PodRuntime runtime, const schema::Box& object,
                     std::vector<std::string>& warnings);

}  // namespace shoal
