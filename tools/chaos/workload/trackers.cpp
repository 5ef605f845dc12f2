#include "tools/chaos/workload/trackers.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "tools/chaos/workload/manifests.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t ready_counts_max = 20'000;  // of one workload
constexpr int64_t killed_exit_code = 137;
constexpr int64_t long_backoff_restarts = 3;  // the next restart waits 40 s

void add_death(DeathRecord death, Deaths& deaths) {
  if (deaths.all.size() < death_records_max)
    deaths.all.push_back(std::move(death));
  else
    ++deaths.missed;
}

std::string workload_of_pod(const json::Value& metadata) {
  std::string kind = "Pod", name = json::text_at(metadata, "name");
  for (const auto& owner : json::list_at(metadata, "ownerReferences")) {
    if (!json::is_true_at(owner, {"controller"}) || json::text_at(owner, "kind") == "Node")
      continue;
    kind = json::text_at(owner, "kind");
    name = json::text_at(owner, "name");
  }
  const std::string hash = "-" + json::text_at(metadata, {"labels", "pod-template-hash"});
  if (kind == "ReplicaSet" && name.ends_with(hash)) {
    kind = "Deployment";
    name.resize(name.size() - hash.size());
  }
  return fmt::format("{} {}/{}", kind, json::text_at(metadata, "namespace"), name);
}

Duration readiness_lag_of(const json::Value& pod) {
  int64_t seconds = 0;
  for (const auto& container : json::list_at(pod, {"spec", "containers"})) {
    const auto field = [&](const char* name) {
      return std::min<int64_t>(json::integer_at(container, {"readinessProbe", name}), 3600);
    };
    seconds = std::max(
        seconds, field("periodSeconds") * field("failureThreshold") + field("timeoutSeconds"));
  }
  return 1s * seconds;
}

bool has_writable_host_path(const json::Value& pod) {
  std::set<std::string> writable;
  for (const auto& container : json::list_at(pod, {"spec", "containers"}))
    for (const auto& mount : json::list_at(container, "volumeMounts"))
      if (!json::is_true_at(mount, {"readOnly"})) writable.insert(json::text_at(mount, "name"));
  return std::ranges::any_of(
      json::list_at(pod, {"spec", "volumes"}), [&](const json::Value& volume) {
        return volume.find("hostPath") && writable.contains(json::text_at(volume, "name"));
      });
}

// A program may exit while its volume or its network fails. Its next start decides.
bool was_disturbed(const std::string& pod, Duration at, const std::vector<FaultRecord>& faults) {
  return std::ranges::any_of(faults, [&](const FaultRecord& fault) {
    return fault.target == pod && fault.type != "KillPod" && fault.requested <= at &&
           at <= fault.ended.value_or(fault.requested) + steady_after;
  });
}

// A container that has failed its liveness probe is killed only after its grace period.
Duration kill_delay_of(const json::Value& pod, const std::string& name) {
  for (const auto& container : json::list_at(pod, {"spec", "containers"}))
    if (json::text_at(container, "name") == name && container.find("livenessProbe"))
      return 1s * std::min<int64_t>(
                      json::integer_at(pod, {"spec", "terminationGracePeriodSeconds"}), 3600);
  return 0s;
}

}  // namespace

void CrashTracker::update(const json::Value& peers, Period read, Deaths& deaths) {
  for (const auto& peer : json::list_at(peers, "items")) {
    const std::string node = json::text_at(peer, {"metadata", "name"});
    const std::string started = json::text_at(peer, {"status", "startedAt"});
    if (started.empty()) continue;
    Member& member = members_[node];
    const bool first = member.numbers.empty();
    bool vanished = !first && !member.numbers.contains(started);
    int64_t& last = member.numbers[started];
    const Period within{std::min(member.asked, read.from), read.to};
    for (const auto& crash : json::list_at(peer, {"status", "crashes"})) {
      const int64_t number = json::integer_at(crash, "number");
      const int64_t before = std::exchange(last, std::max(last, number));
      if (first || number <= before) continue;
      deaths.missed += number - before - 1;
      const std::string name = json::text_at(crash, "name");
      vanished &= name != "shoald" && name != "guard";
      add_death({name.starts_with(node + "/") ? DeathKind::actor : DeathKind::process, name, node,
                 json::text_at(crash, "reason"), within},
                deaths);
    }
    if (vanished) add_death({DeathKind::process, "shoald", node, vanished_reason, within}, deaths);
    member.asked = std::max(member.asked, read.from);
  }
  deaths.nodes = members_.size();
}

void PodTracker::replace(const json::Value& list, Duration now, Run& run) {
  std::set<Uid> gone;
  for (const auto& [uid, pod] : pods_) gone.insert(uid);
  for (const auto& pod : json::list_at(list, "items")) {
    gone.erase(json::text_at(pod, {"metadata", "uid"}));
    update(pod, false, now, run);
  }
  for (const Uid& uid : gone) remove(uid, now, run);
}

void PodTracker::update(const json::Value& object, bool gone, Duration now, Run& run) {
  const json::Value& metadata = json::at(object, "metadata");
  const std::string uid = json::text_at(metadata, "uid"),
                    home = json::text_at(metadata, "namespace");
  const std::string phase = json::text_at(object, {"status", "phase"});
  const std::string workload = workload_of_pod(metadata);
  if (uid.empty() || gone || metadata.find("deletionTimestamp") || phase == "Succeeded") {
    const bool deleted_by_user =
        has_condition(object, "Ready") && !has_condition(object, "DisruptionTarget");
    if (workload.starts_with("Pod ") && (phase == "Succeeded" || deleted_by_user))
      scaled_to(workload, 0, now, run);
    return remove(uid, now, run);
  }
  if (home != own_ && !pods_.contains(uid)) {
    if (home.starts_with(workload_namespace_prefix) || (!only_.empty() && home != only_) ||
        workload.starts_with("Job ") || (has_baseline_ && !groups_.contains(workload)))
      return;
    groups_[workload].pods.insert(uid);
  }
  Pod& pod = pods_.try_emplace(uid, Pod{home + "/" + json::text_at(metadata, "name"), workload})
                 .first->second;
  pod.node = json::text_at(object, {"spec", "nodeName"});
  if (home != own_) pod.readiness_lag = readiness_lag_of(object);
  if (home != own_ && !workload.starts_with("DaemonSet ") && has_writable_host_path(object))
    run.host_paths[pod.node] = pod.name;
  note_ends(object, pod, now, run);
  set_ready(pod, has_condition(object, "Ready"), now, run);
  pod.trouble = pod_trouble(object);
  pod.starting = home != own_ && !pod.ready && pod.trouble.empty();
}

void PodTracker::note_volumes(const json::Value& list, Run& run) const {
  for (const auto& volume : json::list_at(list, "items")) {
    const json::Value& spec = json::at(volume, "spec");
    const std::string home = json::text_at(spec, {"claimRef", "namespace"});
    if ((spec.find("hostPath") || spec.find("local")) && !home.empty() &&
        (only_.empty() || home == only_) &&
        !json::at(volume, {"metadata", "annotations"}).find("pv.kubernetes.io/provisioned-by"))
      run.host_paths[""] = home + "/" + json::text_at(spec, {"claimRef", "name"});
  }
}

void PodTracker::note_ends(const json::Value& object, Pod& pod, Duration now, Run& run) const {
  const bool must_run = json::text_at(object, {"spec", "restartPolicy"}) == "Always";
  pod.backs_off = pod.awaits_late_restart = false;
  for (const std::string_view list : {"initContainerStatuses", "containerStatuses"})
    for (const auto& container : json::list_at(object, {"status", list})) {
      const json::Value& state = json::at(container, "state");
      const json::Value& end =
          json::at(container, {state.find("terminated") ? "state" : "lastState", "terminated"});
      const int64_t restarts = json::integer_at(container, "restartCount");
      const int64_t ends = restarts + (end.is_object() && !state.find("running"));
      const int64_t code = json::integer_at(end, "exitCode");
      const std::string name = json::text_at(container, "name");
      const bool oom = json::text_at(end, "reason") == "OOMKilled";
      const bool late = ends > long_backoff_restarts;
      pod.awaits_late_restart |= late;
      pod.backs_off |= late && code == killed_exit_code && !oom;
      pod.simulated |= json::text_at(container, "containerID").starts_with("simulated:");
      if (ends <= pod.ends[name]) continue;
      pod.ends[name] = ends;
      pod.changed = pod.last_end = now;
      const bool finished = code == 0 && !(must_run && list == "containerStatuses");
      if (!has_baseline_ || pod.was_broken || pod.simulated || finished) continue;
      pod.has_failed = code != killed_exit_code || oom ||
                       json::text_at(object, {"spec", "restartPolicy"}) == "Never";
      const Duration delay = code == killed_exit_code && !oom ? kill_delay_of(object, name) : 0s;
      add_death(
          {DeathKind::container,
           name,
           pod.node,
           oom ? "out of memory" : fmt::format("exit code {}", code),
           {now - std::min(now, delay), now},
           pod.name,
           json::text_at(object, {"metadata", "annotations", "shoal.dev/lease-bound"}) == "true"},
          run.deaths);
    }
}

void PodTracker::set_ready(Pod& pod, bool ready, Duration now, Run& run) {
  if (std::exchange(pod.ready, ready) == ready) return;
  pod.changed = now;
  const auto group = groups_.find(pod.workload);
  if (group == groups_.end()) return;
  group->second.ready += ready ? 1 : -1;
  record(group->second, now, run);
}

void PodTracker::record(const Group& group, Duration now, Run& run) const {
  if (!has_baseline_) return;
  auto& counts = run.workloads[group.record].counts;
  if (!counts.empty() && counts.back().ready == group.ready && counts.back().wanted == group.wanted)
    return;
  if (counts.size() == ready_counts_max) counts.pop_back();
  counts.push_back({now, group.ready, group.wanted});
}

void PodTracker::remove(const Uid& uid, Duration now, Run& run) {
  auto pod = pods_.extract(uid);
  if (!pod) return;
  set_ready(pod.mapped(), false, now, run);
  const auto group = groups_.find(pod.mapped().workload);
  if (group == groups_.end()) return;
  group->second.pods.erase(uid);
  if (!has_baseline_ && group->second.pods.empty()) groups_.erase(group);
}

bool PodTracker::has_starting_pods() const {
  return std::ranges::any_of(pods_, [](const auto& entry) { return entry.second.starting; });
}

void PodTracker::expect_steady_pods(Duration now, Run& run) {
  const bool first = !std::exchange(has_baseline_, true);
  for (auto& [name, group] : groups_) {
    uint64_t steady = 0;
    for (const Uid& uid : group.pods) {
      Pod& pod = pods_.at(uid);
      steady += pod.is_steady(now);
      pod.was_broken = (first || pod.was_broken) && !pod.is_steady(now);
      pod.has_failed = false;
    }
    if (first) {
      group.record = run.workloads.size();
      run.workloads.push_back({name});
    }
    group.wanted = std::max(group.wanted, steady);
    record(group, now, run);
  }
}

void PodTracker::scaled_to(const std::string& workload, uint64_t replicas, Duration now, Run& run) {
  const auto group = groups_.find(workload);
  if (group == groups_.end()) return;
  group->second.wanted = std::min(group->second.wanted, replicas);
  record(group->second, now, run);
}

std::vector<Shortage> PodTracker::shortages(Duration now,
                                            const std::vector<FaultRecord>& faults) const {
  std::map<std::string_view, Duration> kills;
  for (const FaultRecord& fault : faults)
    if (fault.type == "KillPod" && fault.had_effect) kills[fault.target] = fault.requested;
  std::vector<Shortage> found;
  for (const auto& [name, group] : groups_) {
    Shortage shortage{name, "", group.pods.size() < group.wanted};
    uint64_t steady = 0;
    std::string trouble;
    for (const Uid& uid : group.pods) {
      const Pod& pod = pods_.at(uid);
      const auto kill = kills.find(pod.name);
      if (pod.is_steady(now) && (kill == kills.end() || kill->second <= pod.changed)) {
        ++steady;
        continue;
      }
      if (!pod.trouble.empty()) trouble = ": " + pod.trouble;
      const bool excused = pod.awaits_late_restart && was_disturbed(pod.name, pod.last_end, faults);
      shortage.crashing |= pod.has_failed && !excused;
      shortage.backs_off |= excused || (pod.backs_off && kill != kills.end());
    }
    if (steady >= group.wanted) continue;
    shortage.sentence =
        fmt::format("{} has {} of {} pods ready{}", name, steady, group.wanted, trouble);
    found.push_back(std::move(shortage));
  }
  return found;
}

Duration PodTracker::readiness_known_at(const std::vector<FaultRecord>& faults) const {
  std::map<std::string_view, Duration> ends;  // by the name of a pod or a node
  for (const FaultRecord& fault : faults)
    if (fault.ended) ends[fault.target.empty() ? fault.node : fault.target] = *fault.ended;
  Duration known{0};
  for (const auto& [uid, pod] : pods_)
    if (const Duration end = std::max(ends[pod.name], ends[pod.node]); pod.changed < end)
      known = std::max(known, end + pod.readiness_lag);
  return known;
}

size_t PodTracker::missing_pods() const {
  size_t missing = 0;
  for (const auto& [name, group] : groups_)
    missing += group.wanted - std::min(group.wanted, group.ready);
  return missing;
}

}  // namespace shoal::chaos
