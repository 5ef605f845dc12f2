#include "storage/raft/distance.hpp"

#include <algorithm>

namespace shoal::raft {

// TCP delivers nothing while it repeats a lost packet. Its timeout is a round trip and 200 ms, and
// doubles, so a packet that is lost twice costs three of them. The shortest election timeout and
// the allowance together outlast that and the 50 ms between two heartbeats.
Duration allowance_for(Duration round_trip) {
  if (round_trip < distant_round_trip_min) return {};
  const Duration two_losses = 450ms + 3 * round_trip;
  // The allowance begins gradually, because a busy machine on a local network is a little late too.
  const Duration gradual = 15 * round_trip;
  return std::min({two_losses, gradual, allowance_max});
}

Duration election_round_trip(const Membership& group, MemberId self, MemberId leader,
                             const std::function<Duration(MemberId)>& round_trip_to) {
  const Duration to_leader = leader && leader != self ? round_trip_to(leader) : Duration();
  std::vector<Duration> to_voters;
  for (const MemberId voter : group.voters)
    to_voters.push_back(voter == self ? Duration() : round_trip_to(voter));
  if (to_voters.empty()) return to_leader;

  std::ranges::sort(to_voters);
  const size_t majority = to_voters.size() / 2 + 1;
  const size_t needed = std::min(majority + 1, to_voters.size());
  return std::max(to_leader, to_voters[needed - 1]);
}

}  // namespace shoal::raft
