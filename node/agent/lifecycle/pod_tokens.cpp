#include "node/agent/lifecycle/pod_tokens.hpp"

#include <algorithm>

namespace shoal::agent {
namespace {

constexpr Duration age_max = std::chrono::hours(24);
// If the clock is set back by more than this, a token that was issued before is not valid yet.
constexpr Duration clock_leeway = std::chrono::minutes(1);

}  // namespace

Duration PodTokens::CachedToken::until_renewal(WallTime now) const {
  if (now + clock_leeway < issued) return Duration::zero();
  return std::max(renew - now, Duration::zero());
}

Result<std::string> PodTokens::get(const std::string& audience, int64_t seconds, WallTime now,
                                   const Issue& issue) {
  const std::pair wanted(audience, seconds);
  const auto known = cached_.find(wanted);
  if (known != cached_.end() && known->second.until_renewal(now) > Duration::zero())
    return known->second.text;
  auto issued = issue();
  if (!issued.ok()) return issued.status();
  const Duration life = std::max(issued->expires - now, Duration::zero());
  const WallTime renew = now + std::min(life / 5 * 4, age_max);
  return cached_.insert_or_assign(wanted, CachedToken{std::move(issued->text), now, renew})
      .first->second.text;
}

std::optional<Duration> PodTokens::until_renewal(WallTime now) const {
  std::optional<Duration> first;
  for (const auto& [wanted, cached] : cached_) {
    const Duration left = cached.until_renewal(now);
    if (!first || left < *first) first = left;
  }
  return first;
}

}  // namespace shoal::agent
