#include "tools/chaos/workload/trackers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <ranges>

#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "tools/chaos/workload/manifests.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t ready_counts_max = 20'000;  // of one workload
// The Event that says why a container was stopped may arrive after the status of its pod.
constexpr Duration event_lag_max = 5s;
constexpr int64_t long_backoff_restarts = 3;  // the next restart waits 40 s

void add_death(DeathRecord death, Deaths& deaths) {
  if (deaths.all.size() < death_records_max)
    deaths.all.push_back(std::move(death));
  else
    ++deaths.missed;
}

// The field status.crashes[].reason of a Peer; see docs/reference/logs.md.
DeathCause cause_of_crash(std::string_view reason) {
  if (reason == "SIGKILL" || reason.starts_with("killed")) return DeathCause::killed;
  if (reason == "spin") return DeathCause::hung;
  return reason.starts_with("exit code") ? DeathCause::exited : DeathCause::other;
}

// The exit code of a container that a signal has ended is 128 plus the signal.
DeathCause cause_of_exit(const json::Value& terminated) {
  if (json::text_at(terminated, "reason") == "OOMKilled") return DeathCause::out_of_memory;
  const int64_t signal = json::integer_at(terminated, "exitCode") - 128;
  if (signal == SIGKILL) return DeathCause::killed;
  if (signal == SIGABRT) return DeathCause::aborted;
  const bool crashed =
      signal == SIGSEGV || signal == SIGBUS || signal == SIGILL || signal == SIGFPE;
  return crashed ? DeathCause::crashed : DeathCause::exited;
}

std::string workload_of_pod(const json::Value& metadata) {
  std::string kind = "Pod", name = json::text_at(metadata, "name");
  if (const json::Value& owner = main_owner(metadata); owner.is_object()) {
    kind = json::text_at(owner, "kind");
    // A custom kind may have the name of a built-in one.
    const std::string version = json::text_at(owner, "apiVersion");
    if (version.find('.') != version.npos) kind += "." + version.substr(0, version.find('/'));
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
      const std::string reason = json::text_at(crash, "reason");
      const auto kind = name.starts_with(node + "/") ? DeathKind::actor : DeathKind::process;
      add_death({kind, name, node, reason, within, "", false, cause_of_crash(reason)}, deaths);
    }
    if (vanished)
      add_death({DeathKind::process, "shoald", node, "it vanished without a report", within, "",
                 false, DeathCause::killed},
                deaths);
    member.asked = std::max(member.asked, read.from);
  }
  deaths.nodes = members_.size();
}

void LateWriteTracker::update(const std::string& node, std::string_view metrics, Duration now,
                              Run& run) {
  const auto committed = metric_in(metrics, "shoal_late_commits");
  if (!committed) return;  // it is a worker
  const uint64_t refused =
      metric_in(metrics, R"(shoal_transactions_refused_total{refusal="shard epoch"})").value_or(0);
  const Look look{now, refused, *committed};
  const Look last = std::exchange(looks_.try_emplace(node, look).first->second, look);
  // The count of refusals begins at 0 when shoald starts.
  const LateWrites late{{last.at, now},
                        node,
                        refused < last.refused ? refused : refused - last.refused,
                        *committed - std::min(*committed, last.committed)};
  if (late.refused || late.committed) run.late_writes.push_back(late);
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
      const DeathCause cause = cause_of_exit(end);
      const bool killed = cause == DeathCause::killed;
      const bool late = ends > long_backoff_restarts;
      pod.awaits_late_restart |= late;
      pod.backs_off |= late && killed;
      pod.simulated |= json::text_at(container, "containerID").starts_with("simulated:");
      if (ends <= pod.ends[name]) continue;
      pod.ends[name] = ends;
      pod.changed = pod.last_end = now;
      const bool finished = code == 0 && !(must_run && list == "containerStatuses");
      if (!has_baseline_ || pod.was_broken || pod.simulated || finished) continue;
      pod.has_failed = !killed || json::text_at(object, {"spec", "restartPolicy"}) == "Never";
      const Duration delay = killed ? kill_delay_of(object, name) : 0s;
      add_death(
          {DeathKind::container,
           name,
           pod.node,
           cause == DeathCause::out_of_memory ? "out of memory" : fmt::format("exit code {}", code),
           {now - std::min(now, delay), now},
           pod.name,
           json::text_at(object, {"metadata", "annotations", "shoal.dev/lease-bound"}) == "true",
           cause,
           std::exchange(pod.failed_probes[name], "")},
          run.deaths);
    }
}

void PodTracker::note_stop(const json::Value& event, Duration now, Run& run) {
  const auto pod = pods_.find(json::text_at(event, {"involvedObject", "uid"}));
  // The wording is that of Kubernetes: "Container NAME failed liveness probe, will be restarted".
  const std::string sentence = json::text_at(event, "message");
  const auto words = split_at(sentence, ' ');
  if (pod == pods_.end() || words.size() < 5 || words[2] != "failed" || words[4] != "probe,")
    return;
  for (DeathRecord& death : run.deaths.all | std::views::reverse) {
    if (now - death.within.to > event_lag_max) break;
    if (death.pod != pod->second.name || death.name != words[1] || !death.failed_probe.empty() ||
        death.cause == DeathCause::crashed)
      continue;
    death.failed_probe = words[3];
    return;
  }
  pod->second.failed_probes[std::string(words[1])] = words[3];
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
    if (first) {
      group.record = run.workloads.size();
      run.workloads.push_back({name});
    }
    uint64_t steady = 0;
    for (const Uid& uid : group.pods) {
      Pod& pod = pods_.at(uid);
      run.deaths.simulated_pods += first && pod.simulated && pod.ready;
      steady += pod.is_steady(now);
      pod.was_broken = (first || pod.was_broken) && !pod.is_steady(now);
      pod.has_failed = false;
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
