#include "node/agent/resources/eviction/pressure.hpp"

#include <utility>

namespace shoal::agent {
namespace {

// A deletion may go through many empty files before it frees any bytes.
bool is_receding(Signal signal, const Levels& before, const Levels& now) {
  constexpr int64_t many_files = 1000;
  const auto gain = [&](Signal of) {
    const bool known = before.of.contains(of) && now.of.contains(of);
    return known ? now.of.at(of).available - before.of.at(of).available : 0;
  };
  const Signal inodes = signal >= Signal::image_bytes ? Signal::image_inodes : Signal::node_inodes;
  return is_disk(signal) && (gain(signal) > 0 || gain(inodes) >= many_files);
}

}  // namespace

const char* condition_of(Signal signal) {
  if (is_disk(signal)) return "DiskPressure";
  return signal == Signal::memory ? "MemoryPressure" : "PIDPressure";
}

const char* resource_of(Signal signal) {
  if (signal == Signal::node_bytes || signal == Signal::image_bytes) return "ephemeral-storage";
  if (is_disk(signal)) return "inodes";
  return signal == Signal::memory ? "memory" : "pids";
}

std::optional<Shortage> PressureHistory::observe(const ResourcePolicy& policy, const Levels& levels,
                                                 MonoTime now) {
  std::erase_if(last_met_, [&](const auto& met) { return now - met.second >= policy.transition; });
  const Levels before = std::exchange(previous_, levels);
  const auto met = [&](const Thresholds& thresholds) {
    std::map<Signal, Shortage> found;
    for (const auto& [signal, threshold] : thresholds) {
      const auto level = levels.of.find(signal);
      if (level == levels.of.end()) continue;
      const auto [available, capacity] = level->second;
      if (available >= threshold.of(capacity)) continue;
      last_met_[condition_of(signal)] = now;
      found[signal] = {signal, threshold.of(capacity), available};
      found[signal].images = levels.images;
      found[signal].receding = is_receding(signal, before, levels);
    }
    return found;
  };
  const auto hard = met(policy.hard), soft = met(policy.soft);
  std::erase_if(soft_since_, [&](const auto& since) { return !soft.contains(since.first); });
  for (const auto& each : soft) soft_since_.try_emplace(each.first, now);
  if (!hard.empty()) return hard.begin()->second;
  for (auto [signal, shortage] : soft) {
    shortage.grace_max = policy.soft_grace_max;
    if (now - soft_since_[signal] >= policy.soft_delay) return shortage;
  }
  return std::nullopt;
}

Pressures PressureHistory::conditions() const {
  Pressures all;
  for (const auto& met : last_met_) all.insert(met.first);
  return all;
}

}  // namespace shoal::agent
