#include "actors/cluster/rules/stall.hpp"

#include <algorithm>

#include "schema/base/backoff.hpp"
#include "storage/planted/marks.hpp"
#include "storage/planted/planted.hpp"

namespace shoal::cluster {

void StallDetector::note_committed(LogIndex index, MonoTime now) {
  commits_.try_emplace(index, now);
  const Duration kept = std::max(rules_.lag_max, rules_.worker_lag_max);
  while (commits_.size() > 1 && now - std::next(commits_.begin())->second >= kept)
    commits_.erase(commits_.begin());
}

void StallDetector::note_applied(const NodeName& member, LogIndex index, MonoTime now) {
  Position& position = position_of(member, now);
  // A worker that has restarted has no state yet.
  if (!index && position.asked_at) return;
  if (position.applied && index > *position.applied) position.advanced_at = now;
  position.applied = index;
}

StallDetector::Position& StallDetector::position_of(const NodeName& member, MonoTime now) {
  return positions_.try_emplace(member, Position{now}).first->second;
}

// A member that has just joined or returned is not blamed for the time before.
Duration StallDetector::lag_of(const Position& position, MonoTime now) const {
  const auto missing = commits_.upper_bound(position.applied.value_or(LogIndex{}));
  if (missing == commits_.end()) return {};
  return now - std::max(missing->second, position.tracked_since);
}

bool StallDetector::keeps_up(const Position& position, Duration lag_max, MonoTime now) const {
  if (!position.applied || commits_.empty()) return false;
  const auto missing = commits_.upper_bound(*position.applied);
  if (missing == commits_.end()) return true;
  return missing != commits_.begin() && now - missing->second < lag_max;
}

// A stalled worker is asked earlier, so that it can show that it keeps up without interruption.
bool StallDetector::should_ask(const Member& member, Position& position, Duration lag,
                               MonoTime now) const {
  if (!member.worker) return lag >= rules_.ask_lag;
  if (lag < (member.stalled ? rules_.ask_lag : rules_.worker_keeps_up_lag)) return false;
  if (position.asked_at && now - *position.asked_at < rules_.worker_ask_gap) return false;
  position.asked_at = now;
  return true;
}

void StallDetector::follow_record(const Member& member, Position& position, MonoTime now) const {
  if (position.recorded_stalled == member.stalled) return;
  position.recorded_stalled = member.stalled;
  if (!member.stalled)
    position.recovered_at = now;
  else if (position.recovered_at && now - *position.recovered_at < rules_.relapse)
    position.recovery = next_backoff(rules_.recovery_first, rules_.recovery_max, position.recovery);
  else
    position.recovery = rules_.recovery_first;
}

void StallDetector::judge(const Member& member, bool suspected, MonoTime now,
                          StallVerdict& verdict) {
  Position& position = position_of(member.name, now);
  follow_record(member, position, now);
  if (suspected) {
    position.advanced_at = now;  // it needs some time to catch up if it is heard again
    if (member.worker) position.tracked_since = now;
    position.keeps_up_since.reset();
    return;
  }
  const Duration lag = lag_of(position, now);
  if (member.worker && lag == Duration()) position.advanced_at = now;  // it had nothing to apply
  if (should_ask(member, position, lag, now)) verdict.ask.push_back(member.name);
  const auto allowance = allowances_.find(member.name);
  const Duration extra = allowance == allowances_.end() ? Duration() : 2 * allowance->second;
  const bool stands_still = std::min(lag, now - position.advanced_at) >= rules_.held_state + extra;
  if (member.worker ? lag >= rules_.worker_lag_max : lag >= rules_.lag_max + extra || stands_still)
    verdict.stalled.insert(member.name);
  const Duration lag_max = member.worker ? rules_.worker_keeps_up_lag : rules_.keeps_up_lag + extra;
  if (!keeps_up(position, lag_max, now)) return position.keeps_up_since.reset();
  if (!position.keeps_up_since) position.keeps_up_since = now;
  if (member.has_replica()) verdict.keeping_up.push_back(member.name);
  if (member.stalled && now - *position.keeps_up_since >= position.recovery)
    verdict.recovered.push_back(member.name);
}

// If most workers are late, the cause is an overload of the replicas. Verdicts would replace pods,
// for which there is no better place, and so add to that load.
void StallDetector::spare_workers_if_most_lag(const Members& members, MonoTime now,
                                              StallVerdict& verdict) {
  const auto has_feed = [](const Member& member) { return member.worker && !member.dead; };
  // A healthy worker is asked only at worker_keeps_up_lag, so known lags differ by that much.
  const Duration late_lag = rules_.worker_lag_max - rules_.worker_keeps_up_lag;
  size_t live = 0, late = 0;
  for (const auto& [name, member] : members) {
    // A worker that is declared stalled during an overload still counts as a sign of it.
    if (!has_feed(member) || (member.stalled && now >= spared_until_)) continue;
    ++live;
    late += lag_of(position_of(name, now), now) >= late_lag;
  }
  if (late >= rules_.late_workers_min && 2 * late > live)
    spared_until_ = now + rules_.worker_lag_max;  // the last ones need time to catch up, too
  if (now >= spared_until_) return;
  std::erase_if(verdict.stalled, [&](const NodeName& name) {
    return has_feed(members.at(name)) && !members.at(name).stalled &&
           now - position_of(name, now).advanced_at < rules_.spared_standstill_max;
  });
}

StallVerdict StallDetector::decide(const Members& members, const std::set<NodeName>& suspected,
                                   MonoTime now) {
  if (planted::on(planted::Bug::duties_kept_with_hung_disk)) return {};
  std::erase_if(positions_, [&](const auto& each) {
    const auto member = members.find(each.first);
    return member == members.end() || member->second.dead;
  });
  StallVerdict verdict;
  for (const auto& [name, member] : members)
    if (!member.dead && !member.witness) judge(member, suspected.contains(name), now, verdict);
  if (verdict.keeping_up.empty()) verdict.stalled.clear();
  spare_workers_if_most_lag(members, now, verdict);
  mark(planted::Mark::replica_stalls,
       std::ranges::any_of(verdict.stalled,
                           [&](const NodeName& name) { return !members.at(name).worker; }));
  mark(planted::Mark::stalled_node_recovers, !verdict.recovered.empty());
  // If no other replica can host the duties, a stalled one that keeps up recovers without delay.
  const bool has_host = std::ranges::any_of(members, [&](const auto& each) {
    const Member& member = each.second;
    return member.has_replica() && !member.dead && !member.stalled &&
           !verdict.stalled.contains(member.name);
  });
  if (!has_host) verdict.recovered = verdict.keeping_up;
  return verdict;
}

}  // namespace shoal::cluster
