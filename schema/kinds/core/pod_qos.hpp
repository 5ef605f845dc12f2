#pragma once
// The quality of service class of a pod. Pure.

#include <string>

#include "schema/kinds/core/pod.hpp"

namespace shoal {

// Guaranteed, Burstable or BestEffort.
std::string qos_class(const core::PodSpec& spec);

}  // namespace shoal
