#include "actors/cluster/usage/machine.hpp"

#include <sstream>

namespace shoal::usage {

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
