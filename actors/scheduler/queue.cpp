#include "actors/scheduler/queue.hpp"

#include "schema/base/backoff.hpp"
#include "schema/base/invariant.hpp"

namespace shoal::scheduler {

Duration backoff_after(uint32_t attempts) {
  return exponential_backoff(backoff_first, backoff_max, attempts);
}

void Queue::move(const std::string& key, Entry& entry, Where to, MonoTime due) {
  SHOAL_INVARIANT(entry.where != Where::parked || parked_.contains(key), "a parked pod is listed");
  switch (entry.where) {
    case Where::ready:
      ready_.erase(entry.rank);
      break;
    case Where::in_progress:
      in_progress_.erase(key);
      break;
    case Where::parked:
      parked_.erase(key);
      parked_dependent_.erase(key);
      parked_with_claims_.erase(key);
      [[fallthrough]];
    case Where::waiting:
      waiting_.erase({entry.due, key});
      break;
  }
  entry.where = to;
  entry.due = due;
  if (to == Where::ready) ready_.emplace(entry.rank, key);
  if (to == Where::in_progress) in_progress_.insert(key);
  if (to == Where::parked) {
    parked_.insert(key);
    if (entry.pod.cls->depends_on_other_pods()) parked_dependent_.insert(key);
    if (!entry.pod.cls->claims.empty() || !entry.pod.cls->resource_claims.empty())
      parked_with_claims_.insert(key);
  }
  if (to == Where::waiting || to == Where::parked) waiting_.emplace(due, key);
}

void Queue::put(PendingPod pod) {
  auto key = pod_key(pod.namespace_, pod.name);
  auto [found, added] = entries_.try_emplace(key);
  auto& entry = found->second;
  bool same = !added && entry.pod.uid == pod.uid && entry.pod.cls == pod.cls &&
              entry.pod.priority == pod.priority;
  entry.pod.nomination = pod.nomination;
  if (same) return;
  if (!added) members_.erase({entry.pod.cls->group, key});
  if (!pod.cls->group.empty()) members_.emplace(pod.cls->group, key);
  bool another = added || entry.pod.uid != pod.uid;
  if (!added)
    move(key, entry, Where::in_progress);  // removes it from the sets that are sorted by rank
  uint64_t arrival = another ? next_arrival_++ : std::get<2>(entry.rank);
  entry.rank = {-int64_t{pod.priority}, pod.created_unix_s, arrival};
  entry.pod = std::move(pod);
  if (another) entry.parked = {};
  move(key, entry, Where::ready);
}

void Queue::drop(const std::string& key) {
  auto found = entries_.find(key);
  if (found == entries_.end()) return;
  move(key, found->second, Where::in_progress);
  in_progress_.erase(key);
  members_.erase({found->second.pod.cls->group, key});
  entries_.erase(found);
}

void Queue::take_one(std::string key, std::vector<PendingPod>& out) {
  auto& entry = entries_.at(key);
  SHOAL_INVARIANT(entry.where != Where::in_progress, "a pod is in one batch at a time");
  out.push_back(entry.pod);
  move(key, entry, Where::in_progress);
  tried_.push_back(std::move(key));
}

// Ready members come first, so that each pod of a very large group gets its turn.
void Queue::take_group(const std::string& group, std::vector<PendingPod>& out) {
  for (const auto where : {Where::ready, Where::waiting, Where::parked})
    for (auto at = members_.lower_bound({group, ""});
         at != members_.end() && at->first == group && out.size() < group_pods_max; ++at)
      if (entries_.at(at->second).where == where) take_one(at->second, out);
}

std::vector<PendingPod> Queue::take_tried() {
  std::vector<PendingPod> out;
  for (const auto& key : tried_)
    if (const auto found = entries_.find(key); found != entries_.end())
      out.push_back(found->second.pod);
  tried_.clear();
  return out;
}

std::vector<PendingPod> Queue::take(MonoTime now, size_t max) {
  SHOAL_INVARIANT(ready_.size() + in_progress_.size() + waiting_.size() == entries_.size(),
                  "each pod is either ready, in progress or waiting");
  while (!waiting_.empty() && waiting_.begin()->first <= now) {
    std::string key = waiting_.begin()->second;
    move(key, entries_.at(key), Where::ready);
  }
  std::vector<PendingPod> out;
  take_ready(max, out);
  if (!out.empty()) return out;
  end_turns();
  take_ready(max, out);
  return out;
}

void Queue::take_ready(size_t max, std::vector<PendingPod>& out) {
  std::optional<int64_t> skipped_priority;
  for (auto at = ready_.begin(); at != ready_.end() && out.size() < max;) {
    const auto& [rank, key] = *at++;
    if (skipped_priority && std::get<0>(rank) != *skipped_priority) return;
    if (yielding_.contains(std::string_view(key).substr(0, key.find('/')))) {
      skipped_priority = std::get<0>(rank);
    } else if (const auto& group = entries_.at(key).pod.cls->group; !group.empty()) {
      if (out.empty()) take_group(group, out);
      return;
    } else {
      take_one(key, out);
    }
  }
}

void Queue::park(const std::string& key, MonoTime now) {
  auto found = entries_.find(key);
  if (found == entries_.end()) return;
  auto& parked = found->second.parked;
  parked.due = now + backoff_after(++parked.attempts);
  move(key, found->second, Where::parked, now + parked_max);
}

void Queue::give_back() {
  auto keys = in_progress_;
  for (const auto& key : keys) move(key, entries_.at(key), Where::ready);
}

void Queue::activate(MonoTime now, PodSet pods) {
  const auto keys = pods == PodSet::all           ? parked_
                    : pods == PodSet::with_claims ? parked_with_claims_
                                                  : parked_dependent_;
  for (const auto& key : keys) activate(now, key);
}

void Queue::activate(MonoTime now, const std::string& key) {
  if (!parked_.contains(key)) return;
  auto& entry = entries_.at(key);
  if (entry.parked.due <= now)
    move(key, entry, Where::ready);
  else
    move(key, entry, Where::waiting, entry.parked.due);
}

std::optional<MonoTime> Queue::next_due() const {
  if (waiting_.empty()) return std::nullopt;
  return waiting_.begin()->first;
}

const PendingPod* Queue::waiting_pod(const std::string& key) const {
  auto found = entries_.find(key);
  return found == entries_.end() ? nullptr : &found->second.pod;
}

}  // namespace shoal::scheduler
