#pragma once
// Computes the string that identifies a PodClass. Pure.

#include <string>

#include "actors/scheduler/model/pod_class.hpp"

namespace shoal::scheduler {

// `cheap` is a class without selectors, tolerations, affinities and spread constraints, which are
// expensive to compute. These are read from the pod.
std::string class_key(const core::Pod& pod, const PodClass& cheap);

}  // namespace shoal::scheduler
