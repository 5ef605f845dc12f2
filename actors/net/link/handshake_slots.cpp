#include "actors/net/link/handshake_slots.hpp"

#include <algorithm>
#include <tuple>

namespace shoal::link {

std::optional<size_t> choose_displaced(std::span<const Handshake> open, std::string_view source) {
  if (open.empty()) return std::nullopt;
  std::map<std::string_view, size_t> counts;
  for (const auto& each : open) ++counts[each.source];
  const auto worst = std::ranges::max_element(open, {}, [&](const Handshake& each) {
    return std::tuple(counts[each.source], each.silent, each.age);
  });
  const bool exceeds_share = counts[worst->source] > counts[source] + 1;
  if (!exceeds_share && !worst->silent && worst->age < handshake_grace) return std::nullopt;
  return worst - open.begin();
}

bool HandshakeRates::take(const std::string& source, bool is_member, MonoTime now) {
  if (sweeps_.once_per(now, 1s))
    std::erase_if(by_source_, [&](const auto& each) { return each.second.used(now) == 0s; });
  const Duration cost = Duration(1s) / int64_t{handshakes_of_strangers_max};
  // Half of the burst is reserved for the first connection of each address.
  const Duration burst = by_source_.contains(source) ? 500ms : 1000ms;
  if (!is_member && of_strangers_.used(now) + cost > burst) return false;
  if (!by_source_[source].per_second(now, handshakes_of_source_max)) return false;
  if (!is_member) of_strangers_.charge(now, cost);
  return true;
}

}  // namespace shoal::link
