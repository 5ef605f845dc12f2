#include "actors/controllers/statefulset/round.hpp"

#include <algorithm>
#include <set>

#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/controllers/framework/slow_start.hpp"
#include "actors/controllers/statefulset/identity.hpp"
#include "schema/base/invariant.hpp"

namespace shoal::controllers {
namespace {

Member member_of(const core::Pod& pod, int64_t ordinal, Round& round) {
  Member member{.ordinal = ordinal, .pod = &pod};
  member.terminating = is_terminating(pod.metadata);
  member.ready = pod.status.phase == "Running" && is_ready(pod);
  const WallTime at = available_at(pod, round.set.spec.minReadySeconds, *round.inputs.times);
  member.available = at <= round.inputs.now;
  if (at != not_ready && at > round.inputs.now) round.wait(at - round.inputs.now);
  return member;
}

}  // namespace

std::string_view Member::revision() const {
  const auto* name = pod ? pod->metadata.labels.get(revision_label) : nullptr;
  return name ? std::string_view(*name) : std::string_view();
}

bool Round::is_updated(int64_t ordinal) const {
  const auto& rolling = set.spec.updateStrategy.rollingUpdate;
  const int64_t partition = rolling ? rolling->partition.value_or(0) : 0;
  return ordinal >= wanted_ordinals(set).first + partition;
}

void Round::wait(Duration time) {
  time = std::max<Duration>(time, std::chrono::milliseconds(1));
  plan.requeue_after = std::min(plan.requeue_after.value_or(time), time);
}

std::vector<int64_t> missing_ordinals(const apps::StatefulSet& set,
                                      const StatefulSetController::Pods& pods) {
  const size_t max = is_ordered(set) ? 1 : pods_burst_max;
  std::set<int64_t> taken;
  for (const auto& pod : pods)
    if (const auto ordinal = ordinal_of(set, pod->metadata.name)) taken.insert(*ordinal);
  std::vector<int64_t> missing;
  const auto [first, end] = wanted_ordinals(set);
  for (int64_t ordinal = first; ordinal < end && missing.size() < max; ++ordinal)
    if (!taken.contains(ordinal)) missing.push_back(ordinal);
  return missing;
}

void add_members(const StatefulSetController::Pods& pods, Round& round) {
  const Ordinals range = wanted_ordinals(round.set);
  round.unavailable = range.end - range.first;
  follow_readiness(round.set.spec.minReadySeconds, *round.inputs.times);
  for (const auto& pod : pods) {
    const auto ordinal = ordinal_of(round.set, pod->metadata.name);
    if (!ordinal) continue;
    const Member member = member_of(*pod, *ordinal, round);
    const bool wanted = range.contain(*ordinal);
    (wanted ? round.wanted : round.surplus).push_back(member);
    round.unavailable -= wanted && member.works();
  }
  for (const int64_t ordinal : missing_ordinals(round.set, pods))
    round.wanted.push_back({.ordinal = ordinal});
  std::ranges::sort(round.wanted, std::less(), &Member::ordinal);
  std::ranges::sort(round.surplus, std::greater(), &Member::ordinal);
  SHOAL_INVARIANT(
      std::ranges::adjacent_find(round.wanted, {}, &Member::ordinal) == round.wanted.end(),
      "each ordinal has one member");
}

}  // namespace shoal::controllers
