#include "tools/chaos/workload/trackers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <ranges>

#include "schema/base/invariant.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "tools/chaos/workload/manifests.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t ready_counts_max = 20'000;  // of one workload
// The Event that says why a container was stopped may arrive after the status of its pod.
constexpr Duration event_lag_max = 5s;
constexpr int64_t long_backoff_restarts = 3;  // the next restart waits 40 s
// Larger values in the spec of a pod could overflow a Duration.
constexpr int64_t pod_setting_max = 3600;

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

// Returns for example "Deployment shop/web", or "Pod shop/solo" for a pod without an owner.
std::string workload_of_pod(const json::Value& metadata) {
  std::string kind = "Pod";
  std::string name = json::text_at(metadata, "name");
  if (const json::Value& owner = main_owner(metadata); owner.is_object()) {
    kind = json::text_at(owner, "kind");
    // A custom kind may have the name of a built-in one.
    const std::string version = json::text_at(owner, "apiVersion");
    if (version.find('.') != version.npos) kind += "." + version.substr(0, version.find('/'));
    name = json::text_at(owner, "name");
  }

  // A Deployment names its ReplicaSets after itself and the hash of their template.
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
      return std::min<int64_t>(json::integer_at(container, {"readinessProbe", name}),
                               pod_setting_max);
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
  const int64_t grace_s = json::integer_at(pod, {"spec", "terminationGracePeriodSeconds"});
  for (const auto& container : json::list_at(pod, {"spec", "containers"}))
    if (json::text_at(container, "name") == name && container.find("livenessProbe"))
      return 1s * std::min(grace_s, pod_setting_max);
  return 0s;
}

// The ends of one container, according to its status.
struct ContainerEnds {
  std::string container;
  int64_t count = 0;      // how often it has ended
  int64_t exit_code = 0;  // of the last end, like `cause`
  DeathCause cause = DeathCause::other;
};

ContainerEnds ends_of_container(const json::Value& status) {
  const json::Value& state = json::at(status, "state");
  const char* newest = state.find("terminated") ? "state" : "lastState";
  const json::Value& last_end = json::at(status, {newest, "terminated"});
  // The restart count includes an end only when the next container runs.
  const bool awaits_restart = last_end.is_object() && !state.find("running");
  return {.container = json::text_at(status, "name"),
          .count = json::integer_at(status, "restartCount") + (awaits_restart ? 1 : 0),
          .exit_code = json::integer_at(last_end, "exitCode"),
          .cause = cause_of_exit(last_end)};
}

// Returns the last end of a container of this pod, which has become visible `now`.
DeathRecord container_death(const json::Value& pod, const ContainerEnds& ends, Duration now) {
  const Duration delay = ends.cause == DeathCause::killed ? kill_delay_of(pod, ends.container) : 0s;
  const std::string lease_bound =
      json::text_at(pod, {"metadata", "annotations", "shoal.dev/lease-bound"});
  return {.kind = DeathKind::container,
          .name = ends.container,
          .node = json::text_at(pod, {"spec", "nodeName"}),
          .reason = ends.cause == DeathCause::out_of_memory
                        ? "out of memory"
                        : fmt::format("exit code {}", ends.exit_code),
          .within = {now - std::min(now, delay), now},
          .lease_bound = lease_bound == "true",
          .cause = ends.cause};
}

// Returns, by the name of a pod, when the last KillPod that had an effect on it was requested.
std::map<std::string_view, Duration> last_kills(const std::vector<FaultRecord>& faults) {
  std::map<std::string_view, Duration> kills;
  for (const FaultRecord& fault : faults)
    if (fault.type == "KillPod" && fault.had_effect) kills[fault.target] = fault.requested;
  return kills;
}

}  // namespace

void CrashTracker::update(const json::Value& peers, Period read, Deaths& deaths) {
  for (const auto& peer : json::list_at(peers, "items")) update_member(peer, read, deaths);
  deaths.nodes = members_.size();
}

void CrashTracker::update_member(const json::Value& peer, Period read, Deaths& deaths) {
  const std::string node = json::text_at(peer, {"metadata", "name"});
  const std::string incarnation = json::text_at(peer, {"status", "startedAt"});
  if (incarnation.empty()) return;

  Member& member = members_[node];
  const bool is_first_answer = member.last_crashes.empty();
  const bool has_restarted = !is_first_answer && !member.last_crashes.contains(incarnation);
  const Period within{std::min(member.asked, read.from), read.to};
  member.asked = std::max(member.asked, read.from);

  int64_t& last_crash = member.last_crashes[incarnation];
  bool restart_is_explained = false;
  for (const auto& crash : json::list_at(peer, {"status", "crashes"})) {
    const int64_t number = json::integer_at(crash, "number");
    if (number <= last_crash) continue;
    const int64_t skipped = number - last_crash - 1;  // a Peer lists only its latest crashes
    last_crash = number;
    if (is_first_answer) continue;

    const std::string name = json::text_at(crash, "name");
    const std::string reason = json::text_at(crash, "reason");
    if (name == "shoald" || name == "guard") restart_is_explained = true;
    deaths.missed += skipped;
    add_death({.kind = name.starts_with(node + "/") ? DeathKind::actor : DeathKind::process,
               .name = name,
               .node = node,
               .reason = reason,
               .within = within,
               .cause = cause_of_crash(reason)},
              deaths);
  }

  if (has_restarted && !restart_is_explained)
    add_death({.kind = DeathKind::process,
               .name = "shoald",
               .node = node,
               .reason = "it vanished without a report",
               .within = within,
               .cause = DeathCause::killed},
              deaths);
}

void LateWriteTracker::update(const std::string& node, std::string_view metrics, Duration now,
                              Run& run) {
  const auto committed = metric_in(metrics, "shoal_late_commits");
  if (!committed) return;  // it is a worker
  const uint64_t refused =
      metric_in(metrics, R"(shoal_transactions_refused_total{refusal="shard epoch"})").value_or(0);
  const Reading current{now, refused, *committed};

  last_readings_.try_emplace(node, current);
  const Reading last = last_readings_[node];
  last_readings_[node] = current;

  // The count of refusals begins at 0 when shoald starts.
  const bool has_restarted = current.refused < last.refused;
  const LateWrites late{
      .within = {last.at, now},
      .node = node,
      .refused = has_restarted ? current.refused : current.refused - last.refused,
      .committed = current.committed - std::min(current.committed, last.committed)};
  if (late.refused > 0 || late.committed > 0) run.late_writes.push_back(late);
}

void PodTracker::replace(const json::Value& list, Duration now, Run& run) {
  std::set<Uid> gone;
  for (const auto& [uid, pod] : pods_) gone.insert(uid);
  for (const auto& pod : json::list_at(list, "items")) {
    gone.erase(json::text_at(pod, {"metadata", "uid"}));
    update(pod, /*gone=*/false, now, run);
  }
  for (const Uid& uid : gone) remove(uid, now, run);
}

bool PodTracker::belongs_to_application(const std::string& namespace_,
                                        const std::string& workload) const {
  if (namespace_.starts_with(workload_namespace_prefix)) return false;  // of an earlier run
  if (!application_namespace_.empty() && namespace_ != application_namespace_) return false;
  if (workload.starts_with("Job ")) return false;  // its pods are meant to end
  return !has_baseline_ || groups_.contains(workload);
}

void PodTracker::update(const json::Value& object, bool gone, Duration now, Run& run) {
  const json::Value& metadata = json::at(object, "metadata");
  const std::string uid = json::text_at(metadata, "uid");
  const std::string namespace_ = json::text_at(metadata, "namespace");
  const std::string workload = workload_of_pod(metadata);
  const bool ready = has_condition(object, "Ready");
  const bool succeeded = json::text_at(object, {"status", "phase"}) == "Succeeded";

  if (uid.empty() || gone || metadata.find("deletionTimestamp") || succeeded) {
    // Nothing replaces a pod without an owner. It is a loss only if a fault may have ended it.
    const bool deleted_by_user = ready && !has_condition(object, "DisruptionTarget");
    if (workload.starts_with("Pod ") && (succeeded || deleted_by_user))
      scaled_to(workload, /*replicas=*/0, now, run);
    remove(uid, now, run);
    return;
  }

  const bool is_own = namespace_ == own_namespace_;
  if (!pods_.contains(uid)) {
    if (!is_own && !belongs_to_application(namespace_, workload)) return;
    pods_[uid] = {.name = namespace_ + "/" + json::text_at(metadata, "name"), .workload = workload};
    if (!is_own) groups_[workload].pods.insert(uid);
  }

  Pod& pod = pods_.at(uid);
  pod.node = json::text_at(object, {"spec", "nodeName"});
  pod.trouble = pod_trouble(object);
  pod.starting = !is_own && !ready && pod.trouble.empty();
  note_ends(object, pod, now, run);
  set_ready(pod, ready, now, run);
  if (is_own) return;

  pod.readiness_lag = readiness_lag_of(object);
  if (!workload.starts_with("DaemonSet ") && has_writable_host_path(object))
    run.host_paths[pod.node] = pod.name;
}

void PodTracker::note_volumes(const json::Value& list, Run& run) const {
  for (const auto& volume : json::list_at(list, "items")) {
    const json::Value& spec = json::at(volume, "spec");
    const std::string namespace_ = json::text_at(spec, {"claimRef", "namespace"});
    if (namespace_.empty()) continue;  // it is not bound
    if (!application_namespace_.empty() && namespace_ != application_namespace_) continue;

    const bool is_folder = spec.find("hostPath") || spec.find("local");
    const json::Value& annotations = json::at(volume, {"metadata", "annotations"});
    if (is_folder && !annotations.find("pv.kubernetes.io/provisioned-by"))
      run.host_paths[""] = namespace_ + "/" + json::text_at(spec, {"claimRef", "name"});
  }
}

void PodTracker::note_ends(const json::Value& object, Pod& pod, Duration now, Run& run) const {
  const std::string restart_policy = json::text_at(object, {"spec", "restartPolicy"});
  pod.has_long_backoff = false;
  pod.has_long_backoff_after_kill = false;

  const auto note_container = [&](const json::Value& status, bool may_complete) {
    const ContainerEnds ends = ends_of_container(status);
    const bool killed = ends.cause == DeathCause::killed;
    if (ends.count > long_backoff_restarts) {
      pod.has_long_backoff = true;
      if (killed) pod.has_long_backoff_after_kill = true;
    }
    if (json::text_at(status, "containerID").starts_with("simulated:")) pod.simulated = true;
    if (ends.count <= pod.ends[ends.container]) return;

    pod.ends[ends.container] = ends.count;
    pod.last_end = now;
    pod.changed = now;
    const bool completed = may_complete && ends.exit_code == 0;
    if (!has_baseline_ || pod.was_broken || pod.simulated || completed) return;

    pod.has_failed = !killed || restart_policy == "Never";
    DeathRecord death = container_death(object, ends, now);
    death.pod = pod.name;
    death.failed_probe = pod.failed_probes[ends.container];
    pod.failed_probes.erase(ends.container);
    add_death(std::move(death), run.deaths);
  };

  for (const auto& status : json::list_at(object, {"status", "initContainerStatuses"}))
    note_container(status, /*may_complete=*/true);
  for (const auto& status : json::list_at(object, {"status", "containerStatuses"}))
    note_container(status, /*may_complete=*/restart_policy != "Always");
}

void PodTracker::note_stop(const json::Value& event, Duration now, Run& run) {
  const auto found = pods_.find(json::text_at(event, {"involvedObject", "uid"}));
  if (found == pods_.end()) return;
  Pod& pod = found->second;

  // The wording is that of Kubernetes: "Container NAME failed liveness probe, will be restarted".
  const std::string sentence = json::text_at(event, "message");
  const auto words = split_at(sentence, ' ');
  if (words.size() < 5 || words[2] != "failed" || words[4] != "probe,") return;
  const std::string container(words[1]);
  const std::string_view probe = words[3];

  // The death may be recorded already. Otherwise the pod keeps the probe until it is.
  for (DeathRecord& death : run.deaths.all | std::views::reverse) {
    if (now - death.within.to > event_lag_max) break;
    if (death.pod != pod.name || death.name != container) continue;
    if (!death.failed_probe.empty() || death.cause == DeathCause::crashed) continue;
    death.failed_probe = probe;
    return;
  }
  pod.failed_probes[container] = probe;
}

void PodTracker::set_ready(Pod& pod, bool ready, Duration now, Run& run) {
  if (pod.ready == ready) return;
  pod.ready = ready;
  pod.changed = now;

  const auto found = groups_.find(pod.workload);
  if (found == groups_.end()) return;  // it is one of the run's own pods
  Group& group = found->second;
  if (ready)
    ++group.ready;
  else
    --group.ready;
  record(group, now, run);
}

void PodTracker::record(const Group& group, Duration now, Run& run) const {
  if (!has_baseline_) return;
  SHOAL_INVARIANT(group.record < run.workloads.size(), "the baseline has recorded each workload");

  auto& counts = run.workloads[group.record].counts;
  const bool unchanged =
      !counts.empty() && counts.back().ready == group.ready && counts.back().wanted == group.wanted;
  if (unchanged) return;

  // A full list still ends with the current state.
  if (counts.size() == ready_counts_max) counts.pop_back();
  counts.push_back({now, group.ready, group.wanted});
}

void PodTracker::remove(const Uid& uid, Duration now, Run& run) {
  auto removed = pods_.extract(uid);
  if (!removed) return;
  Pod& pod = removed.mapped();
  set_ready(pod, /*ready=*/false, now, run);

  const auto group = groups_.find(pod.workload);
  if (group == groups_.end()) return;
  group->second.pods.erase(uid);
  if (!has_baseline_ && group->second.pods.empty()) groups_.erase(group);
}

bool PodTracker::has_starting_pods() const {
  return std::ranges::any_of(pods_, [](const auto& entry) { return entry.second.starting; });
}

void PodTracker::expect_steady_pods(Duration now, Run& run) {
  const bool is_baseline = !has_baseline_;
  has_baseline_ = true;

  for (auto& [name, group] : groups_) {
    if (is_baseline) {
      group.record = run.workloads.size();
      run.workloads.push_back({name});
    }

    uint64_t steady = 0;
    for (const Uid& uid : group.pods) {
      Pod& pod = pods_.at(uid);
      if (is_baseline && pod.simulated && pod.ready) ++run.deaths.simulated_pods;
      if (pod.is_steady(now)) {
        ++steady;
        pod.was_broken = false;
      } else if (is_baseline) {
        pod.was_broken = true;
      }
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
  const auto kills = last_kills(faults);

  std::vector<Shortage> found;
  for (const auto& [name, group] : groups_) {
    Shortage shortage{.workload = name, .lacks_pods = group.pods.size() < group.wanted};
    uint64_t steady = 0;
    std::string trouble;
    for (const Uid& uid : group.pods) {
      const Pod& pod = pods_.at(uid);
      const auto kill = kills.find(pod.name);
      const bool was_killed = kill != kills.end();
      const bool status_is_stale = was_killed && pod.changed < kill->second;
      if (pod.is_steady(now) && !status_is_stale) {
        ++steady;
        continue;
      }

      if (!pod.trouble.empty()) trouble = ": " + pod.trouble;
      const bool excused = pod.has_long_backoff && was_disturbed(pod.name, pod.last_end, faults);
      if (pod.has_failed && !excused) shortage.crashing = true;
      if (excused || (was_killed && pod.has_long_backoff_after_kill)) shortage.backs_off = true;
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
  for (const auto& [uid, pod] : pods_) {
    const Duration fault_ended = std::max(ends[pod.name], ends[pod.node]);
    if (pod.changed < fault_ended) known = std::max(known, fault_ended + pod.readiness_lag);
  }
  return known;
}

size_t PodTracker::missing_pods() const {
  size_t missing = 0;
  for (const auto& [name, group] : groups_)
    missing += group.wanted - std::min(group.wanted, group.ready);
  return missing;
}

}  // namespace shoal::chaos
