#include "cluster-tests/sim/checkers/pod_lifetimes.hpp"

namespace shoal::sim {
namespace {

// A pod may end slightly before its toleration has passed: the clock of the node that evicts it may
// run 10% too fast, and this checker sees the start of an outage only at its next sample.
constexpr int tolerated_percent_min = 85;

}  // namespace

void PodLifetimes::node_is(const std::string& node, bool available, Duration now) {
  const auto outage = outages_.find(node);
  const bool was_available = outage == outages_.end() || outage->second.ended;
  if (available && !was_available) outage->second.ended = now;
  if (!available && was_available) outages_[node] = {now, std::nullopt};
}

void PodLifetimes::node_removed(const std::string& node) {
  for (auto& [uid, followed] : pods_) followed.lost_its_node |= followed.pod.node == node;
}

void PodLifetimes::node_started(const std::string& node) {
  for (auto& [uid, followed] : pods_) followed.restarts_allowed += followed.pod.node == node;
}

void PodLifetimes::created(const std::string& owner, Duration now) {
  auto& times = creations_[owner];
  times.push_back(now);
  while (now - times.front() >= std::chrono::minutes(1)) times.pop_front();
  if (times.size() <= pods_per_minute_max) return;
  violations_.add("pod_creation_is_bounded", owner + " created " + std::to_string(times.size()) +
                                                 " pods between " + seconds_text(times.front()) +
                                                 " and " + seconds_text(now));
  times.clear();
}

void PodLifetimes::runs(const ProtectedPod& pod) {
  auto& followed = pods_.try_emplace(pod.uid, Followed{pod, pod.restarts}).first->second;
  if (followed.lost_its_node || pod.restarts <= followed.restarts_allowed) return;
  followed.restarts_allowed = pod.restarts;
  violations_.add("pod_outlives_short_fault",
                  "the container of " + pod.name + " was restarted, but " + pod.node + " was not");
}

void PodLifetimes::ended(const Uid& uid, const std::string& how, Duration now) {
  const auto followed = pods_.extract(uid);
  if (!followed || followed.mapped().lost_its_node) return;
  const auto& pod = followed.mapped().pod;
  const auto outage = outages_.find(pod.node);
  const Duration lasted = outage == outages_.end()
                              ? Duration(0)
                              : outage->second.ended.value_or(now) - outage->second.began;
  if (lasted < pod.toleration * tolerated_percent_min / 100)
    violations_.add("pod_outlives_short_fault",
                    pod.name + " " + how + " at " + seconds_text(now) + "; it tolerates " +
                        seconds_text(pod.toleration) + ", and " + pod.node +
                        " was unavailable for " + seconds_text(lasted));
}

}  // namespace shoal::sim
