#include "actors/cluster/usage/usage.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <sstream>

namespace shoal::usage {
namespace {

// No container uses this much. The limit keeps the counters of a faulty node from overflowing.
constexpr double amount_max = 1e15;

int64_t bounded(double amount) {
  return std::llround(std::min(amount, amount_max));
}

std::optional<PodUsage> between(const PodSample& earlier, const PodSample& later) {
  if (later.read <= earlier.read || later.containers.empty()) return std::nullopt;
  PodUsage pod{later.read - earlier.read, {}};
  for (const auto& [name, now] : later.containers) {
    const auto before = earlier.containers.find(name);
    if (before == earlier.containers.end() || before->second.cpu_ns > now.cpu_ns)
      return std::nullopt;
    const double cores = double(now.cpu_ns - before->second.cpu_ns) / double(pod.window.count());
    pod.containers[name] = {bounded(cores * 1000), bounded(double(now.memory_bytes))};
  }
  return pod;
}

}  // namespace

std::map<Uid, PodUsage> rates(std::span<const Samples> rounds) {
  std::map<Uid, PodUsage> pods;
  if (rounds.empty()) return pods;
  for (const auto& [uid, newest] : rounds.back()) {
    for (size_t i = rounds.size() - 1; i-- > 0;) {
      const auto earlier = rounds[i].find(uid);
      if (earlier == rounds[i].end()) continue;
      auto pod = between(earlier->second, newest);
      if (!pod) break;
      pods[uid] = std::move(*pod);
    }
  }
  return pods;
}

Status check_time(const PodSample& sample) {
  if (sample.read < MonoTime()) return {Code::bad_request, "a sample has a negative time"};
  return {};
}

std::optional<Counters> machine_counters(const std::string& stat, const std::string& meminfo) {
  constexpr uint64_t tick_ns = 10'000'000;  // USER_HZ is 100
  const auto after = [](const std::string& text, std::string_view label) {
    const size_t at = text.find(label);
    return std::istringstream(at == std::string::npos ? "" : text.substr(at + label.size()));
  };
  uint64_t user = 0, nice = 0, kernel = 0, idle = 0, iowait = 0, irq = 0, softirq = 0;
  uint64_t total_kib = 0, available_kib = 0;
  const bool complete =
      after(stat, "cpu ") >> user >> nice >> kernel >> idle >> iowait >> irq >> softirq &&
      after(meminfo, "MemTotal:") >> total_kib && after(meminfo, "MemAvailable:") >> available_kib;
  if (!complete || available_kib > total_kib) return std::nullopt;
  return Counters{(user + nice + kernel + irq + softirq) * tick_ns,
                  (total_kib - available_kib) * 1024};
}

}  // namespace shoal::usage
