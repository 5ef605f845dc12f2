#pragma once
// A node cannot see by itself that its clock is wrong, that its disk is slow, or that a firewall
// blocks its ports. These functions find that out by comparing members. None of them blames a
// member for a fault that all have, because its duties would have no better place. Pure.

#include <map>
#include <optional>
#include <vector>

#include "actors/cluster/rules/member.hpp"
#include "actors/cluster/rules/peers.capnp.hpp"

namespace shoal::cluster {

// Tokens allow for clocks that differ by this much.
inline constexpr Duration clock_difference_max = std::chrono::minutes(1);
// A reading of another clock may be this old when it arrives.
inline constexpr Duration clock_reading_error = std::chrono::seconds(5);

// The clocks of the replicas and witnesses. Workers are not trusted, so theirs do not count.
class GroupClocks {
 public:
  // `times` are readings of the same moment. `group_size` also counts the members without one.
  GroupClocks(std::vector<WallTime> times, size_t group_size);

  // The time with which a majority of the group agrees, if there is one.
  const std::optional<WallTime>& agreed() const { return agreed_; }
  // Returns nothing if too few clocks are known, or if `time` is too close to the limit to tell.
  std::optional<ClockVerdict> judge(WallTime time, bool of_worker = false) const;

 private:
  std::vector<WallTime> times_;  // sorted
  std::optional<WallTime> agreed_;
};

// A disk is much slower than another one if it exceeds both of these limits.
inline constexpr Duration slow_save_min = std::chrono::milliseconds(50);
inline constexpr int slow_save_factor = 5;

// Returns the members whose writes to the log are much faster than `own`, the fastest first.
std::vector<NodeName> much_faster(Duration own, const std::map<NodeName, Duration>& save_times);

// Returns the ports of `node` that fail for all of their testers, although the same port of another
// node serves. `tests` are those of all replicas.
std::vector<PortTest> failing_ports(const NodeName& node, const std::vector<PortTest>& tests);

}  // namespace shoal::cluster
