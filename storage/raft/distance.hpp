#pragma once
// How timeouts follow the round trips between nodes (docs/internals/distance.md). Pure.

#include <functional>

#include "schema/base/time.hpp"
#include "storage/raft/types.hpp"

namespace shoal::raft {

// A path with a shorter round trip counts as a local network.
inline constexpr Duration distant_round_trip_min = std::chrono::milliseconds(5);
// With this allowance, an election still ends long before the leases of pods do.
inline constexpr Duration allowance_max = std::chrono::seconds(1);

// Returns the *allowance* of a path: how much longer than on a local network a node waits for it.
Duration allowance_for(Duration round_trip);

// Returns the round trip that the election timeout of the member `self` follows. It covers the
// leader, and a majority of the voters that remains if any other voter fails. So one slow voter of
// five, or a slow learner, delays nobody else. `leader` may be 0.
Duration election_round_trip(const Membership& group, MemberId self, MemberId leader,
                             const std::function<Duration(MemberId)>& round_trip_to);

}  // namespace shoal::raft
