#include "actors/net/link/handshake_slots.hpp"

#include <algorithm>
#include <map>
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

}  // namespace shoal::link
