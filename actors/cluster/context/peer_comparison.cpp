#include "actors/cluster/context/peer_comparison.hpp"

#include <algorithm>

#include "actors/cluster/rules/majority_zone.hpp"
#include "actors/cluster/rules/placement.hpp"
#include "actors/runtime/services/skewed_clock.hpp"

namespace shoal::cluster {
namespace {

// The clock of a member still counts while its machine restarts.
constexpr Duration clock_report_life = 1h;
constexpr Duration other_report_life = 15s;
// After its start, a node may know only one other clock, and cannot tell which of them is wrong.
constexpr Duration first_reports_wait = 10s;
constexpr size_t compared_saves = 9;
// If all disks become slow at once, the others report that within this time.
constexpr Duration slow_for_min = 5s;

// A worker can report any time. Differences of the results do not overflow.
WallTime comparable(WallTime time) {
  return std::clamp(time, WallTime(1ns), WallTime(Duration::max() - 24h));
}

}  // namespace

PeerComparison::PeerComparison(NodeName self, const Clock& clock)
    : self_(std::move(self)), clock_(true_clock_of(clock)) {}

void PeerComparison::follow(const Members& members) {
  const Lock lock(mutex_);
  const MonoTime now = mono();
  group_size_ =
      std::ranges::count_if(members, [](const auto& each) { return !each.second.worker; });
  for (const bool worker : {false, true})
    std::erase_if(worker ? of_workers_ : of_group_, [&](const auto& each) {
      const auto member = members.find(each.first);
      return member == members.end() || member->second.worker != worker ||
             now - each.second.received > (worker ? other_report_life : clock_report_life);
    });
}

void PeerComparison::note_report(const Member& from, const NodeStatus& status) {
  Report report{mono(), {}, status.save_time, status.port_tests, status.prefers_zone};
  if (status.wall != WallTime()) report.wall = comparable(status.wall);
  const Lock lock(mutex_);
  (from.worker ? of_workers_ : of_group_)[from.name] = std::move(report);
}

void PeerComparison::note_save(Duration time) {
  const Lock lock(mutex_);
  last_saves_.push_back(time);
  if (last_saves_.size() > compared_saves) last_saves_.pop_front();
  // This runs for each write to the log, so a fast disk skips the comparison.
  if (std::ranges::max(last_saves_) < slow_save_min || faster_now().empty())
    slow_since_.reset();
  else if (!slow_since_)
    slow_since_ = mono();
  // After a short burst of slow saves, the median stays high for a few fast ones.
  slow_ =
      slow_since_ && (slow_ || (time >= slow_save_min && mono() - *slow_since_ >= slow_for_min));
}

void PeerComparison::note_port_tests(std::vector<PortTest> tests) {
  const Lock lock(mutex_);
  port_tests_ = std::move(tests);
  tested_at_ = mono();
}

void PeerComparison::describe(NodeStatus& own) const {
  const Lock lock(mutex_);
  own.wall = comparable(clock_.wall());
  own.save_time = save_time();
  own.prefers_zone = true;
  if (mono() - tested_at_ <= other_report_life) own.port_tests = port_tests_;
}

GroupClocks PeerComparison::group_clocks(WallTime own) const {
  std::vector<WallTime> times{own};
  for (const auto& [name, report] : of_group_)
    if (report.wall) times.push_back(time_of(report));
  return {std::move(times), std::max(group_size_, of_group_.size() + 1)};
}

WallTime PeerComparison::wall() const {
  const Lock lock(mutex_);
  const WallTime own = comparable(clock_.wall());
  const GroupClocks clocks = group_clocks(own);
  return clocks.judge(own) == ClockVerdict::wrong ? *clocks.agreed() : own;
}

Status PeerComparison::check_clock() const {
  const Lock lock(mutex_);
  const WallTime own = comparable(clock_.wall());
  const GroupClocks clocks = group_clocks(own);
  const auto verdict = clocks.judge(own);
  if (verdict == ClockVerdict::disputed && of_group_.size() + 1 < group_size_ &&
      mono() - started_ < first_reports_wait)
    return {Code::unavailable, self_ + " is still comparing its clock with others; try again"};
  if (verdict != ClockVerdict::wrong) return {};
  const auto ahead_s = std::chrono::round<std::chrono::seconds>(own - *clocks.agreed()).count();
  return {Code::unavailable,
          "the clock of " + self_ + " is " + std::to_string(std::abs(ahead_s)) +
              (ahead_s > 0 ? " s ahead of" : " s behind") +
              " the majority, so it issues no credentials; set that clock, or use another node"};
}

std::map<NodeName, ClockVerdict> PeerComparison::clock_verdicts() const {
  const Lock lock(mutex_);
  const WallTime own = comparable(clock_.wall());
  const GroupClocks clocks = group_clocks(own);
  std::map<NodeName, ClockVerdict> verdicts;
  if (const auto verdict = clocks.judge(own)) verdicts[self_] = *verdict;
  for (const bool worker : {false, true})
    for (const auto& [name, report] : worker ? of_workers_ : of_group_)
      if (const auto verdict = report.wall ? clocks.judge(time_of(report), worker) : std::nullopt)
        verdicts[name] = *verdict;
  return verdicts;
}

Duration PeerComparison::save_time() const {
  if (last_saves_.size() < compared_saves) return {};
  std::vector<Duration> sorted(last_saves_.begin(), last_saves_.end());
  std::ranges::sort(sorted);
  return sorted[sorted.size() / 2];
}

std::vector<NodeName> PeerComparison::faster_now() const {
  std::map<NodeName, Duration> save_times;
  for (const auto& [name, report] : of_group_)
    if (mono() - report.received <= other_report_life) save_times[name] = report.save_time;
  return much_faster(save_time(), save_times);
}

std::vector<NodeName> PeerComparison::much_faster_members() const {
  const Lock lock(mutex_);
  return slow_ ? faster_now() : std::vector<NodeName>();
}

bool PeerComparison::has_much_slower_disk(const NodeName& member) const {
  const Lock lock(mutex_);
  const auto report = of_group_.find(member);
  return report != of_group_.end() &&
         !much_faster(report->second.save_time, {{self_, save_time()}}).empty();
}

bool PeerComparison::ignores_zones(const NodeName& member) const {
  const Lock lock(mutex_);
  const auto report = of_group_.find(member);
  return report != of_group_.end() && !report->second.prefers_zone;
}

std::vector<NodeName> PeerComparison::controller_hosts(const Members& members) const {
  const auto is_old = [this](const NodeName& name) { return ignores_zones(name); };
  if (std::ranges::any_of(live_members(members), is_old)) return shard_hosts(members);
  return cluster::controller_hosts(members);
}

std::vector<PortTest> PeerComparison::failing_ports() const {
  const Lock lock(mutex_);
  std::vector<PortTest> tests = port_tests_;
  for (const auto& [name, report] : of_group_)
    if (mono() - report.received <= other_report_life)
      tests.insert(tests.end(), report.port_tests.begin(), report.port_tests.end());
  return cluster::failing_ports(self_, tests);
}

}  // namespace shoal::cluster
