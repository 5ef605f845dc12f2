#pragma once
// Manages the cgroup of a pod and those above it. `folder` is a result of cgroup_folder(); if it is
// empty, nothing happens. Slices are changed through systemd, which would otherwise overwrite their
// limits. Calls block, for at most 10 seconds for each request to systemd. Thread safe.

#include "node/runtime/shim/protocol/cgroup_layout.hpp"
#include "schema/base/status.hpp"

namespace shoal::runtime {

// Creates the cgroup if necessary. Limits that are 0 stay as they are. Errors: internal.
Status ensure_cgroup(const shim::CgroupLayout& layout, const std::string& folder,
                     const Resources& limits);
// The cgroup must have no containers. Errors: internal, if systemd has not stopped a slice.
Status remove_pod_cgroup(const shim::CgroupLayout& layout, const std::string& folder);

}  // namespace shoal::runtime
