#pragma once
// DiskSpaceCheck: while the disks that count are low on space objects are not created, so that
// deletes, compactions and Raft's own records never meet a full disk. Pure.

#include "actors/api/rest/call.hpp"
#include "storage/objects/view.hpp"

namespace shoal::api {

// How long clients wait before they retry; they do so up to ten times.
inline constexpr int32_t disk_full_retry_s = 1;

// An update with a larger body may make its object much larger.
inline constexpr size_t small_update_bytes = 16u << 10;

// Creates, and updates with a large body. Small updates pass, since a finalizer must be removable
// from an object that is to be deleted; so do deletes, subresources (status, eviction, binding) and
// Leases, which are few.
bool needs_disk_space(const Call& call);

// too_many_requests, with the resource that has most objects. `shortage` says who is low on disk
// space, as disk_pressure::refusal takes it; empty: nobody.
[[nodiscard]] Status check_disk_space(const Call& call, const std::string& shortage,
                                      const objects::View& view);

}  // namespace shoal::api
