#include "actors/controllers/framework/churn_backoff.hpp"

#include <algorithm>

#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "schema/base/backoff.hpp"

namespace shoal::controllers {
namespace {

// Beyond this number of young pods, only the first pod of each reconcile is followed.
constexpr size_t followed_pods_max = 64;

Duration delay_after(int failures) {
  if (failures < 2) return {};
  return exponential_backoff(churn_backoff_first, churn_backoff_max, failures - 1);
}

// Splits "PREFIXword place" into the word and the place.
std::pair<std::string, std::string> split(const std::string& fact, const std::string& prefix) {
  const size_t space = fact.find(' ', prefix.size());
  return {fact.substr(prefix.size(), space - prefix.size()), fact.substr(space + 1)};
}

bool was_disrupted(const core::Pod& pod) {
  const auto* target = condition_of(pod, "DisruptionTarget");
  return target && target->status == "True" && target->reason != "EvictionByEvictionAPI";
}

}  // namespace

ChurnBackoff::ChurnBackoff(int64_t generation, const std::vector<objects::Typed<core::Pod>>& pods,
                           const Inputs& inputs, objects::Plan& plan, Counts counts)
    : inputs_(inputs),
      plan_(plan),
      counts_(counts),
      prefix_("churn " + std::to_string(generation) + " ") {
  FactTimes& times = *inputs.times;
  for (const auto& fact : times.starting_with(prefix_ + "failures ")) {
    const auto [count, place] = split(fact, prefix_ + "failures ");
    const Failures failures{std::stoi(count), times.seen(fact)};
    if (inputs.now - failures.last > churn_backoff_max + young_pod_age_max)
      times.forget(fact);
    else
      failures_[place] = failures;
  }
  const auto facts = times.starting_with(prefix_ + "pod ");
  if (facts.empty()) return;
  std::map<std::string, const core::Pod*> by_name;  // the few pods that are followed
  for (const auto& fact : facts) by_name[split(fact, prefix_ + "pod ").first] = nullptr;
  for (const auto& pod : pods)
    if (const auto at = by_name.find(pod->metadata.name); at != by_name.end()) at->second = &*pod;
  for (const auto& fact : facts) {
    const auto [name, place] = split(fact, prefix_ + "pod ");
    check_pod(fact, name, place, by_name[name]);
  }
}

void ChurnBackoff::check_pod(const std::string& fact, const std::string& name,
                             const std::string& place, const core::Pod* pod) {
  FactTimes& times = *inputs_.times;
  const WallTime created = times.seen(fact);
  const bool young = inputs_.now - created < young_pod_age_max;
  const std::string ready = prefix_ + "ready " + name;
  const bool was_ready = times.known(ready).has_value();
  if (young && pod && is_active(*pod)) {
    ++followed_;
    young_.insert(name);
    if (!is_ready(*pod)) return;
    times.seen(ready);
    return requeue_at(created + young_pod_age_max);  // to free the memory of these facts
  }
  times.forget(fact);
  times.forget(ready);
  if (young && ended_badly(pod, was_ready)) count_failure(place, created);
}

bool ChurnBackoff::ended_badly(const core::Pod* pod, bool was_ready) const {
  // After a refusal, the pod may never have existed.
  if (!pod) return counts_ == Counts::all_ends && !was_ready && inputs_.last.refused == 0;
  if (!is_terminating(pod->metadata))
    return counts_ == Counts::all_ends && pod->status.phase == "Failed";
  return was_disrupted(*pod) || (pod->status.phase == "Failed" && !was_ready);
}

// Pods that were created before the last failure belong to the same attempt, and count as one.
void ChurnBackoff::count_failure(const std::string& place, WallTime created) {
  Failures& failures = failures_[place];
  if (failures.raised || created < failures.last) return;
  inputs_.times->forget(failures_fact(place, failures.count));
  ++failures.count;
  failures.last = inputs_.times->seen(failures_fact(place, failures.count));
  failures.raised = true;
}

std::string ChurnBackoff::failures_fact(const std::string& place, int count) const {
  return prefix_ + "failures " + std::to_string(count) + " " + place;
}

bool ChurnBackoff::may_create(const std::string& place) {
  const auto found = failures_.find(place);
  if (found == failures_.end()) return true;
  const WallTime until = found->second.last + delay_after(found->second.count);
  if (until <= inputs_.now) return true;
  requeue_at(until);
  if (!reported_) {
    reported_ = true;
    plan_.reports.push_back({true, "BackOff",
                             "Back-off creating pods: the last ones were rejected, evicted or "
                             "preempted soon after their creation. See their Events."});
  }
  return false;
}

void ChurnBackoff::note_created(const core::Pod& pod, const std::string& place) {
  if (created_ && followed_ >= followed_pods_max) return;
  created_ = true;
  ++followed_;
  inputs_.times->seen(prefix_ + "pod " + pod.metadata.name + " " + place);
}

void ChurnBackoff::requeue_at(WallTime when) {
  const Duration left = when - inputs_.now;
  plan_.requeue_after = std::min(plan_.requeue_after.value_or(left), left);
}

Duration replacement_delay(const core::Pod* pod, const std::string& place, const Inputs& inputs) {
  const std::string failures = "failures in " + place;
  if (pod && (has_run(*pod) || is_ready(*pod) || pod->status.phase == "Succeeded")) {
    inputs.times->forget(failures);
    return {};
  }
  if (!pod || pod->status.phase != "Failed") {
    (void)inputs.times->known(failures);  // keeps it until a pod runs or fails
    return {};
  }
  const WallTime first = inputs.times->seen(failures);
  const WallTime last = inputs.times->seen("failure of " + pod->metadata.uid);
  const auto delay =
      std::clamp<Duration>(last - first, replacement_delay_first, replacement_delay_max);
  return std::max<Duration>(last + delay - inputs.now, {});
}

}  // namespace shoal::controllers
