#include "actors/controllers/framework/backpressure.hpp"

#include <algorithm>

#include "actors/controllers/framework/slow_start.hpp"
#include "schema/base/invariant.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers {
namespace {

// The pods of a turn are not counted before they exist, so only few turns may overlap. A turn that
// takes longer, for example because of a webhook, does not delay the next one any more.
constexpr Duration turn_age_max = std::chrono::milliseconds(500);

// Whether the pod waits only for its turn in the default scheduler or in an agent. An unschedulable
// or gated pod has a false condition, and so has a pod whose agent pulls an image.
bool is_starting(const core::Pod& pod) {
  const auto is_binding = [](const core::PodCondition& condition) {
    return condition.type == "PodScheduled" && condition.status == "True";
  };
  return pod.status.phase == "Pending" && pod.metadata.deletionTimestamp.is_zero() &&
         std::ranges::all_of(pod.status.conditions, is_binding) &&
         (!pod.spec.nodeName.empty() || pod.spec.schedulerName == "default-scheduler");
}

}  // namespace

void Backpressure::see_pod(Revision created, const ObjectChange& change, MonoTime now) {
  if (!creates_pods_) return;
  const bool starts = change.after && is_starting(change.after->as<core::Pod>());
  if (starts && !change.before && !starting_.contains(created)) {
    forget_old(now);
    if (starting_.empty()) last_start_ = now;
    starting_.emplace(created, now);
  } else if (!starts && starting_.erase(created) > 0) {
    last_start_ = now;
  }
}

void Backpressure::forget_old(MonoTime now) {
  while (!starting_.empty() && now - starting_.begin()->second >= starting_age_max)
    starting_.erase(starting_.begin());
}

uint32_t Backpressure::begin(const ObjectName& name, MonoTime now) {
  if (const auto turn = turns_.find(name); turn != turns_.end()) {
    turn->second.begun = true;
    return turn->second.pods > small_plan_pods_max ? unlimited_pods : small_plan_pods_max;
  }
  forget_old(now);
  return small_.workloads.empty() && has_room(small_, now) ? small_plan_pods_max : 0;
}

void Backpressure::planned(const ObjectName& name, uint32_t pods, uint32_t pods_max) {
  creates_pods_ |= pods > 0;
  const auto turn = turns_.find(name);
  if (turn != turns_.end() && !turn->second.begun) return;  // it was given during this reconcile
  if (pods > pods_max)
    wait(name, pods);
  else if (turn != turns_.end())
    turn->second.was_full = pods >= pods_burst_max;
}

// After a full turn, the workload waits again at once. That saves the reconcile that would ask.
bool Backpressure::end(const ObjectName& name) {
  const auto turn = turns_.find(name);
  if (turn == turns_.end() || !turn->second.begun) return false;
  if (turn->second.was_full) wait(name, pods_burst_max);
  turns_.erase(turn);
  return true;
}

// A workload keeps its place if its plan changes. At worst, its turn costs a needless reconcile.
void Backpressure::wait(const ObjectName& name, uint32_t pods) {
  if (!waiting_.insert_or_assign(name, pods).second) return;
  WaitQueue& queue = pods > small_plan_pods_max ? large_ : small_;
  queue.workloads.push_back(name);
}

bool Backpressure::has_room(const WaitQueue& queue, MonoTime now) const {
  return now - last_start_ >= no_start_max ||
         starting_.size() < starting_pods_max + queue.extra_pods;
}

size_t Backpressure::pods_of_turns(MonoTime now) const {
  size_t pods = 0;
  for (const auto& [name, turn] : turns_)
    if (now - turn.given < turn_age_max) pods += turn.pods;
  return pods;
}

bool Backpressure::advance(WaitQueue& queue, MonoTime now, std::vector<ObjectName>& out) {
  if (queue.workloads.empty()) return false;
  const bool is_overdue = queue.advanced <= now - turn_period_max;
  if (!is_overdue && (!has_room(queue, now) || pods_of_turns(now) >= pods_burst_max)) return false;
  const ObjectName& name = out.emplace_back(std::move(queue.workloads.front()));
  queue.workloads.pop_front();
  SHOAL_INVARIANT(waiting_.contains(name), "only a waiting workload gets a turn");
  turns_[name] = {waiting_.extract(name).mapped(), now};
  queue.advanced = now;
  return true;
}

std::vector<ObjectName> Backpressure::take_turns(MonoTime now) {
  std::vector<ObjectName> names;
  forget_old(now);
  for (bool advanced = true; advanced;) {
    advanced = advance(small_, now, names);
    advanced |= advance(large_, now, names);
  }
  return names;
}

}  // namespace shoal::controllers
