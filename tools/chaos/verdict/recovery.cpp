// Measures how long the cluster took to recover from each fault, and what clients saw of it.

#include <algorithm>
#include <map>

#include "tools/chaos/verdict/properties.hpp"

namespace shoal::chaos {
namespace {

constexpr int64_t buckets_max = 2000;
constexpr Duration bucket_min = 250ms;
// An error that begins this soon after a recovery still counts for the fault.
constexpr Duration errors_linger = 500ms;
// Useful work that begins later than this is not attributed to the recovery.
constexpr Duration useful_search_max = 5min;

std::optional<DurationStats> spread_of(std::vector<Duration> times) {
  if (times.empty()) return std::nullopt;
  std::ranges::sort(times);
  return DurationStats{times[(times.size() - 1) / 2], times.back()};
}

// The failed calls and probes.
class ClientErrors {
 public:
  ClientErrors(const Run& run, const CallIndex& calls) {
    for (const auto& entry : calls.entries())
      if (entry.failed) add(entry.asked, entry.answered);
    for (const ProbeRecord& probe : run.probes)
      for (const ProbeResult& result : probe.results)
        if (!result.ok) add(result.asked, result.answered);
    std::ranges::sort(asked_);
    std::ranges::sort(answered_);
  }

  // Counts the errors that overlap the period: those that began before its end, minus those that
  // were over before its beginning.
  uint64_t during(Duration from, Duration to) const {
    const auto begun = std::ranges::upper_bound(asked_, to) - asked_.begin();
    const auto over = std::ranges::lower_bound(answered_, from) - answered_.begin();
    return begun > over ? begun - over : 0;
  }

 private:
  void add(Duration asked, Duration answered) {
    asked_.push_back(asked);
    answered_.push_back(answered);
  }
  std::vector<Duration> asked_, answered_;  // each is sorted by itself
};

// When the steps of a recovery happened, as in FaultRecord.
struct RecoveryMoments {
  Moment detected, restarted, useful;
};

enum class Serving : bool { no, yes };

// Returns when the cluster was first seen to regard the fault's node as dead or stalled.
Moment first_suspicion(const Run& run, const FaultRecord& fault) {
  const Duration until = fault.ended.value_or(run.elapsed);
  for (const NodeVerdict& verdict : run.verdicts)
    if (verdict.dead && verdict.node == fault.node && verdict.seen >= *fault.began &&
        verdict.seen <= until)
      return verdict.seen;
  auto sample = std::ranges::lower_bound(run.samples, *fault.began, {}, &Sample::asked);
  for (; sample != run.samples.end() && sample->asked <= until; ++sample)
    for (const NodeState& state : sample->nodes)
      if (sample->current && state.name == fault.node &&
          (state.health == "Dead" || state.health == "Stalled"))
        return sample->answered;
  return std::nullopt;
}

// Returns when the first write was acknowledged that was sent after this time, to this node or,
// if the name is empty, to any node.
Moment first_write_after(const Run& run, const CallIndex& calls, Duration time,
                         const std::string& node) {
  Moment first;
  for (auto entry = calls.sent_after(time); entry != calls.entries().end(); ++entry) {
    if (entry->asked >= first.value_or(time + useful_search_max)) break;
    if (!entry->wrote || (first && entry->answered >= *first)) continue;
    if (node.empty() || run.calls[entry->index].node == node) first = entry->answered;
  }
  return first;
}

// Returns when the first fault was requested that followed the end of this one.
Duration next_fault_after(const Run& run, const FaultRecord& fault) {
  Duration next = run.elapsed;
  for (const FaultRecord& other : run.faults)
    if (fault.ended && other.requested > *fault.ended) next = std::min(next, other.requested);
  return next;
}

// Returns when the first current sample of this period showed the node with, or without, a ready
// endpoint of the workload's Service.
Moment first_serving(const Run& run, const std::string& node, Serving serving, Duration from,
                     Duration to) {
  const bool serves = serving == Serving::yes;
  auto sample = std::ranges::lower_bound(run.samples, from, {}, &Sample::asked);
  for (; sample != run.samples.end() && sample->asked <= to; ++sample)
    for (const NodeState& state : sample->nodes)
      if (sample->current && state.name == node && state.serves == serves) return sample->answered;
  return std::nullopt;
}

// Only the workload's own pods are observed: web by its endpoints, the singleton by its reports.
void find_pod_times(const Run& run, const FaultRecord& fault, RecoveryMoments& moments) {
  if (moments.useful || !is_own_pod(fault.target, run)) return;
  const std::string name = fault.target.substr(run.history.namespace_.size() + 1);
  const Duration limit = *fault.began + useful_search_max;
  const Duration until = std::min(limit, next_fault_after(run, fault));

  for (const PodLifetime& pod : run.lifetimes) {
    const bool is_next = pod.first > *fault.began && pod.first <= moments.useful.value_or(until);
    if (pod.pod == name && is_next) moments.useful = pod.first;
  }
  if (!name.starts_with("web-")) return;

  const Moment left = first_serving(run, fault.node, Serving::no, *fault.began, until);
  if (left) moments.useful = first_serving(run, fault.node, Serving::yes, *left, limit);
  // Without a pod network, the node never serves, which is no detection.
  if (moments.useful && !moments.detected) moments.detected = left;
}

// Returns when the next container of a pod of the workload was first seen to run.
Moment first_restart(const Run& run, const FaultRecord& fault) {
  const Duration until = next_fault_after(run, fault);
  for (const Convergence& wait : run.convergences)
    for (const auto& [pod, seen] : wait.restarts)
      if (seen > *fault.began && seen <= until &&
          fault.target == run.history.namespace_ + "/" + pod)
        return seen;
  return std::nullopt;
}

// Completes the times of the fault's record from the other observations. The fault must have begun.
RecoveryMoments recovery_moments(const FaultRecord& fault, const Run& run, const CallIndex& calls) {
  RecoveryMoments moments{fault.detected, fault.restarted, fault.useful};
  auto& [detected, restarted, useful] = moments;
  const std::string_view family = lane_family(fault);
  if (family == "pods") {
    find_pod_times(run, fault, moments);
    if (!restarted) restarted = first_restart(run, fault);
    // The three times come from observers that look at different moments.
    if (restarted && useful) restarted = std::min(restarted, useful);
    if (restarted && detected) detected = std::min(detected, restarted);
  } else if (family != "actors") {
    if (!detected && !useful) detected = first_suspicion(run, fault);
    // The work of a node that is declared dead moves only then, also if writes never failed.
    const Duration from = std::max({fault.began, detected, restarted}).value();
    if (!useful) useful = first_write_after(run, calls, from, restarted ? fault.node : "");
  }
  return moments;
}

FaultRecovery recovery_of(const FaultRecord& fault, const Run& run, const CallIndex& calls,
                          const ClientErrors& errors) {
  if (!fault.began) return {};
  const auto [detected, restarted, useful] = recovery_moments(fault, run, calls);
  const auto since_beginning = [&](Moment time) -> std::optional<Duration> {
    if (!time) return std::nullopt;
    return std::max(*time - *fault.began, Duration(0));
  };

  // Errors count until the fault is over and work has resumed, and at least until the wait for
  // recovery ends or the next fault is requested.
  const Duration resumed = std::max(fault.ended.value_or(run.elapsed), useful.value_or(0s));
  const Duration waited = std::min(until_recovery(fault, run).to, next_fault_after(run, fault));
  const Duration errors_end = std::max(resumed + errors_linger, waited);
  return {since_beginning(detected), since_beginning(restarted), since_beginning(useful),
          errors.during(*fault.began, errors_end)};
}

std::string target_type_of(const FaultRecord& fault) {
  if (!fault.actor_type.empty()) return fault.actor_type;
  const std::string_view family = lane_family(fault);
  if (family == "pods") return "pod";
  return fault.target.empty() ? "node" : fault.target;
}

std::vector<RecoveryRow> recovery_table(const Run& run, const std::vector<FaultRecovery>& faults) {
  struct RowKey {
    std::string fault, target;
    auto operator<=>(const RowKey&) const = default;
  };
  std::map<RowKey, std::vector<size_t>> groups;  // the indexes in Run::faults
  for (size_t i = 0; i < run.faults.size(); ++i)
    if (run.faults[i].refusal.empty())
      groups[{run.faults[i].type, target_type_of(run.faults[i])}].push_back(i);

  std::vector<RecoveryRow> rows;
  for (const auto& [key, members] : groups) {
    RecoveryRow row{key.fault, key.target, members.size()};
    std::vector<Duration> detect, restart, useful;
    for (const size_t i : members) {
      row.client_errors += faults[i].client_errors;
      if (run.faults[i].ended && !run.faults[i].had_effect) ++row.without_effect;
      if (!run.faults[i].had_effect) continue;
      if (faults[i].detect) detect.push_back(*faults[i].detect);
      if (faults[i].restart) restart.push_back(*faults[i].restart);
      if (faults[i].useful) useful.push_back(*faults[i].useful);
    }
    row.detect = spread_of(detect);
    row.restart = spread_of(restart);
    row.useful = spread_of(useful);
    rows.push_back(std::move(row));
  }
  return rows;
}

void fill_buckets(const Run& run, const CallIndex& calls, Report& report) {
  const Duration elapsed = std::max(run.elapsed, Duration(0));
  report.bucket = bucket_min;
  while (elapsed / report.bucket >= buckets_max) report.bucket *= 2;
  report.calls.resize(elapsed / report.bucket + 1);

  auto entry = calls.entries().begin();
  for (size_t i = 0; i < report.calls.size(); ++i) {
    CallBucket& bucket = report.calls[i];
    const Duration end = i + 1 == report.calls.size() ? Duration::max()
                                                      : report.bucket * static_cast<int64_t>(i + 1);
    std::vector<Duration> latencies;
    for (; entry != calls.entries().end() && entry->asked < end; ++entry) {
      if (entry->failed)
        ++bucket.failed;
      else
        latencies.push_back(entry->answered - entry->asked);
    }
    bucket.ok = latencies.size();
    bucket.latency = spread_of(std::move(latencies));
    report.failed_calls += bucket.failed;
  }
}

}  // namespace

void measure_recovery(const Run& run, const CallIndex& calls, Report& report) {
  const ClientErrors errors(run, calls);
  for (const FaultRecord& fault : run.faults)
    report.faults.push_back(recovery_of(fault, run, calls, errors));
  report.recovery = recovery_table(run, report.faults);
  fill_buckets(run, calls, report);
}

}  // namespace shoal::chaos
