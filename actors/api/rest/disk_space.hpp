#pragma once
// Refuses to create objects while the cluster is low on disk space, so that deletions, compactions
// and Raft's own records never run into a full disk. Pure.

#include "actors/api/rest/call.hpp"
#include "storage/objects/view.hpp"

namespace shoal::api {

// How long clients wait before they retry; they do so up to ten times.
inline constexpr int32_t disk_full_retry_s = 1;

// An update with a larger body may make its object much larger.
inline constexpr size_t small_update_bytes = 16u << 10;

// True for creates, and for updates with a large body. Small updates are allowed, because clients
// must be able to remove finalizers. Deletions, subresources (status, eviction, binding) and
// Leases, which are few, are allowed too.
bool needs_disk_space(const Call& call);

// Returns too_many_requests if the request needs space that is not there. The message names the
// resource with the most objects. `shortage` describes the node that is low on disk space (see
// disk_pressure::refusal); it is empty if no node is.
[[nodiscard]] Status check_disk_space(const Call& call, const std::string& shortage,
                                      const objects::View& view);

}  // namespace shoal::api
