#include "actors/controllers/framework/fact_times.hpp"

#include <algorithm>

namespace shoal::controllers {
namespace {

std::string key_of(const std::string& fact, WallTime stamp) {
  return fact + " " + std::to_string(to_unix_ns(stamp));
}

}  // namespace

void FactTimes::begin_reconcile(WallTime now, MonoTime mono, bool first_reconcile) {
  now_ = now;
  mono_ = mono;
  first_reconcile_ = first_reconcile;
  if (now_known_.empty()) return;
  known_ = std::move(now_known_);
  now_known_.clear();
}

WallTime FactTimes::seen(const std::string& fact) {
  return time_of(fact, {});
}

WallTime FactTimes::began(const std::string& fact, WallTime stamp) {
  return time_of(key_of(fact, stamp), first_reconcile_ ? age_of(stamp) : Duration());
}

WallTime FactTimes::stamped(const std::string& fact, WallTime stamp) {
  return time_of(key_of(fact, stamp), age_of(stamp));
}

std::optional<WallTime> FactTimes::known(const std::string& fact) {
  if (!now_known_.contains(fact) && !known_.contains(fact)) return std::nullopt;
  return seen(fact);
}

void FactTimes::forget(const std::string& fact) {
  known_.erase(fact);
  now_known_.erase(fact);
}

std::vector<std::string> FactTimes::starting_with(const std::string& prefix) const {
  std::vector<std::string> facts;
  for (auto at = known_.lower_bound(prefix); at != known_.end() && at->first.starts_with(prefix);
       ++at)
    facts.push_back(at->first);
  return facts;
}

WallTime FactTimes::time_of(const std::string& fact, Duration age_at_first_sight) {
  auto [at, fresh] = now_known_.try_emplace(fact);
  if (fresh) {
    auto before = known_.find(fact);
    at->second = before == known_.end() ? mono_ - age_at_first_sight : before->second;
  }
  return now_ - (mono_ - at->second);
}

Duration FactTimes::age_of(WallTime stamp) const {
  return std::max(now_ - stamp, Duration());
}

}  // namespace shoal::controllers
