#include "actors/cluster/rules/comparison.hpp"

#include <algorithm>
#include <set>

namespace shoal::cluster {
namespace {

bool clocks_differ(WallTime a, WallTime b) {
  return std::chrono::abs(a - b) > clock_difference_max + clock_reading_error;
}

}  // namespace

// If a majority agrees, the median is one of its clocks.
GroupClocks::GroupClocks(std::vector<WallTime> times, size_t group_size)
    : times_(std::move(times)) {
  if (times_.empty()) return;
  std::ranges::sort(times_);
  const WallTime median = times_[times_.size() / 2];
  const size_t agreeing =
      std::ranges::count_if(times_, [&](WallTime each) { return !clocks_differ(each, median); });
  if (2 * agreeing > group_size) agreed_ = median;
}

std::optional<ClockVerdict> GroupClocks::judge(WallTime time, bool of_worker) const {
  if (!agreed_) {
    if (!of_worker && std::ranges::any_of(times_, std::bind_front(clocks_differ, time)))
      return ClockVerdict::disputed;
    return std::nullopt;
  }
  // The clock of an only replica is no better than that of a worker.
  if (clocks_differ(time, *agreed_))
    return times_.size() > 1 ? ClockVerdict::wrong : ClockVerdict::disputed;
  if (std::chrono::abs(time - *agreed_) <= clock_difference_max) return ClockVerdict::agrees;
  return std::nullopt;
}

std::vector<NodeName> much_faster(Duration own, const std::map<NodeName, Duration>& save_times) {
  std::vector<NodeName> faster;
  for (const auto& [name, time] : save_times)
    if (own >= slow_save_min && time > Duration::zero() && time <= own / slow_save_factor)
      faster.push_back(name);
  std::ranges::stable_sort(faster, {}, [&](const NodeName& name) { return save_times.at(name); });
  return faster;
}

std::vector<PortTest> failing_ports(const NodeName& node, const std::vector<PortTest>& tests) {
  std::set<uint16_t> open_elsewhere;
  for (const PortTest& test : tests)
    if (test.error.empty()) open_elsewhere.insert(test.port);
  for (const PortTest& test : tests)
    if (test.error.empty() && test.node == node) open_elsewhere.erase(test.port);
  std::vector<PortTest> failing;
  for (const PortTest& test : tests)
    if (test.node == node && open_elsewhere.erase(test.port)) failing.push_back(test);
  return failing;
}

}  // namespace shoal::cluster
