#include "node/agent/resources/eviction/policy/policy.hpp"

#include <algorithm>

#include "schema/model/api/quantity.hpp"

namespace shoal::agent {
namespace {

// In the order of Signal.
constexpr std::string_view eviction_signal_names[] = {"memory.available",  "pid.available",
                                                      "nodefs.available",  "nodefs.inodesFree",
                                                      "imagefs.available", "imagefs.inodesFree"};

Result<api::Quantity> parse_amount(const std::string& text) {
  const auto amount = api::Quantity::parse(text);
  if (amount.ok() && amount->sign() >= 0 && text.find_first_of("0123456789") != text.npos)
    return amount;
  return Status(Code::invalid, "'" + text + "' is not an amount such as 100 or 500Mi");
}

}  // namespace

std::string_view name_of(Signal signal) {
  return eviction_signal_names[size_t(signal)];
}

Status parse_threshold(const std::string& entry, Thresholds& thresholds) {
  const size_t less = entry.find('<');
  const auto* name =
      std::ranges::find(eviction_signal_names, std::string_view(entry).substr(0, less));
  if (less == entry.npos || name == std::end(eviction_signal_names))
    return {Code::invalid, "'" + entry + "' is not a threshold such as memory.available<100Mi"};
  const bool relative = entry.ends_with('%');
  SHOAL_ASSIGN(auto amount,
               parse_amount(entry.substr(less + 1, entry.size() - less - 1 - relative)));
  if (relative && amount.milli_value() >= 100'000)
    return {Code::invalid, "'" + entry + "' would evict all pods; 0 disables a threshold"};
  thresholds[Signal(name - eviction_signal_names)] =
      relative ? Threshold{.percent = double(amount.milli_value()) / 1000}
               : Threshold{amount.value()};
  return {};
}

Status parse_reserved(const std::string& entry, Reserved& reserved) {
  const std::pair<std::string_view, int64_t*> targets[] = {
      {"cpu=", &reserved.cpu_milli},
      {"memory=", &reserved.memory_bytes},
      {"ephemeral-storage=", &reserved.storage_bytes},
      {"pid=", &reserved.pids}};
  for (const auto& [prefix, target] : targets) {
    if (!entry.starts_with(prefix)) continue;
    SHOAL_ASSIGN(const auto amount, parse_amount(entry.substr(prefix.size())));
    *target = target == &reserved.cpu_milli ? amount.milli_value() : amount.value();
    return {};
  }
  return {Code::invalid, "'" + entry + "' does not set cpu, memory, ephemeral-storage or pid"};
}

}  // namespace shoal::agent
