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
  if (resets_.once_per(now, 1s)) {
    by_source_.clear();
    of_strangers_ = 0;
  }
  // Half of the rate is reserved for the first connection of each address.
  const size_t shared_max = handshakes_of_strangers_max / (by_source_.contains(source) ? 2 : 1);
  if (!is_member && of_strangers_ >= shared_max) return false;
  if (++by_source_[source] > handshakes_of_source_max) return false;
  of_strangers_ += !is_member;
  return true;
}

}  // namespace shoal::link
