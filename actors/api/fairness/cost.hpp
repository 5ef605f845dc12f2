#pragma once
// Estimates the cost of a request before it starts, from the number and the size of the objects
// that it reads and from its body. Pure.

#include "actors/api/rest/call.hpp"
#include "storage/objects/view.hpp"

namespace shoal::fairness {

inline constexpr int64_t objects_per_seat = 100;
inline constexpr int64_t bytes_per_seat = 256 << 10;
inline constexpr int64_t request_seats_max = 10;

// Returns 1 for a *short* request, which needs a few milliseconds of CPU time at most. A *long*
// request has more seats.
int64_t seats_for(const objects::View& view, const api::Call& call);

}  // namespace shoal::fairness
