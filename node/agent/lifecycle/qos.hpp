#pragma once
// Converts the requests, limits and QoS class of a pod to settings of the kernel. Pure.

#include "node/agent/lifecycle/pod_input.hpp"

namespace shoal::agent {

// The cgroups of the QoS classes. Guaranteed pods are directly below the cgroup of all pods.
inline constexpr const char* burstable_cgroup = "/burstable";
inline constexpr const char* best_effort_cgroup = "/besteffort";
inline constexpr const char* lease_bound_cgroup = "/lease-bound";

// Returns the parent of the pod's cgroup. It is empty if `all_pods` is.
std::string cgroup_parent_of(const core::Pod& pod, const std::string& all_pods);

// Converts to the units of cgroups. A limit of zero means that there is none.
runtime::Resources cgroup_limits(const api::Quantity& cpu_request, const api::Quantity& cpu_limit,
                                 const api::Quantity& memory_limit);

api::Quantity amount_in(const api::StringMap<api::Quantity>& amounts, const std::string& resource);
// Return the highest total request or limit of the containers that run at the same time, plus the
// pod's overhead.
api::Quantity pod_request(const core::PodSpec& spec, const std::string& resource);
api::Quantity pod_limit(const core::PodSpec& spec, const std::string& resource);

// Returns the settings of the pod's cgroup, or nothing if they must stay as they are. During a
// resize, they leave room for both the old and the new size.
std::optional<runtime::Resources> sandbox_limits(const PodInput& input);

int32_t oom_score_of(const core::Pod& pod, const core::Container& container,
                     int64_t node_memory_bytes);

}  // namespace shoal::agent
