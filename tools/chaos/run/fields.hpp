#pragma once
// Lists the fields of each record of a Run, with their names in run.json. fields(record, visit)
// calls visit(name, field) for each of them. All encodings of a Run are derived from these lists.

#include <array>
#include <concepts>
#include <string_view>
#include <type_traits>

#include "tools/chaos/run/run.hpp"

namespace shoal::chaos {

template <class Given, class Record>
concept MaybeConst = std::same_as<std::remove_const_t<Given>, Record>;

constexpr std::array<std::string_view, 7> enum_names(ApiVerb) {
  return {"get", "list", "create", "update", "patch", "delete", "deletecollection"};
}
constexpr std::array<std::string_view, 4> enum_names(WatchStepKind) {
  return {"listed", "withState", "event", "expired"};
}
constexpr std::array<std::string_view, 3> enum_names(DeathKind) {
  return {"process", "actor", "container"};
}
constexpr std::array<std::string_view, 7> enum_names(DeathCause) {
  return {"other", "killed", "exited", "hung", "outOfMemory", "aborted", "crashed"};
}
constexpr std::array<std::string_view, 4> enum_names(RunEnd) {
  return {"running", "completed", "interrupted", "aborted"};
}
constexpr std::array<std::string_view, 3> enum_names(DatabaseVerb) {
  return {"write", "read", "finalRead"};
}
constexpr std::array<std::string_view, 4> enum_names(CommandEnd) {
  return {"ok", "failed", "unanswered", "broken"};
}

void fields(MaybeConst<ApiObject> auto& record, auto&& visit) {
  visit("name", record.name);
  visit("uid", record.uid);
  visit("revision", record.revision);
  visit("color", record.color);
  visit("data", record.data);
}

void fields(MaybeConst<ApiRequest> auto& record, auto&& visit) {
  visit("verb", record.verb);
  visit("name", record.name);
  visit("color", record.color);
  visit("data", record.data);
  visit("expected", record.expected);
  visit("expectedUid", record.expected_uid);
  visit("dryRun", record.dry_run);
  visit("atLeast", record.at_least);
  visit("exactly", record.exactly);
  visit("limit", record.limit);
  visit("token", record.token);
  visit("after", record.after);
}

void fields(MaybeConst<ApiAnswer> auto& record, auto&& visit) {
  visit("status", record.status);
  visit("reason", record.reason);
  visit("object", record.object);
  visit("items", record.items);
  visit("revision", record.revision);
  visit("token", record.token);
}

void fields(MaybeConst<ApiEvent> auto& record, auto&& visit) {
  visit("type", record.type);
  visit("object", record.object);
  visit("initialEnd", record.initial_end);
}

void fields(MaybeConst<RunNode> auto& record, auto&& visit) {
  visit("name", record.name);
  visit("voter", record.voter);
}

void fields(MaybeConst<FaultRecord> auto& record, auto&& visit) {
  visit("name", record.name);
  visit("type", record.type);
  visit("node", record.node);
  visit("target", record.target);
  visit("container", record.container);
  visit("actorType", record.actor_type);
  visit("peers", record.peers);
  visit("partial", record.partial);
  visit("description", record.description);
  visit("requested", record.requested);
  visit("duration", record.duration);
  visit("refusal", record.refusal);
  visit("began", record.began);
  visit("ended", record.ended);
  visit("overrun", record.overrun);
  visit("seenActive", record.seen_active);
  visit("endedBy", record.ended_by);
  visit("hadEffect", record.had_effect);
  visit("evidence", record.evidence);
  visit("counters", record.counters);
  visit("detected", record.detected);
  visit("restarted", record.restarted);
  visit("useful", record.useful);
  visit("seenDown", record.seen_down);
}

void fields(MaybeConst<Call> auto& record, auto&& visit) {
  visit("id", record.id);
  visit("client", record.client);
  visit("node", record.node);
  visit("asked", record.asked);
  visit("answered", record.answered);
  visit("request", record.request);
  visit("answer", record.answer);
}

void fields(MaybeConst<Change> auto& record, auto&& visit) {
  visit("deleted", record.deleted);
  visit("object", record.object);
}

void fields(MaybeConst<HistorySpan> auto& record, auto&& visit) {
  visit("from", record.from);
  visit("state", record.state);
  visit("through", record.through);
}

void fields(MaybeConst<History> auto& record, auto&& visit) {
  visit("namespace", record.namespace_);
  visit("spans", record.spans);
  visit("changes", record.changes);
  visit("completeAt", record.complete_at);
}

void fields(MaybeConst<WatchStep> auto& record, auto&& visit) {
  visit("kind", record.kind);
  visit("at", record.at);
  visit("node", record.node);
  visit("event", record.event);
}

void fields(MaybeConst<WatchRecord> auto& record, auto&& visit) {
  visit("name", record.name);
  visit("color", record.color);
  visit("steps", record.steps);
}

void fields(MaybeConst<NodeState> auto& record, auto&& visit) {
  visit("name", record.name);
  visit("responds", record.responds);
  visit("health", record.health);
  visit("ready", record.ready);
  visit("serves", record.serves);
  visit("shards", record.shards);
}

void fields(MaybeConst<Sample> auto& record, auto&& visit) {
  visit("asked", record.asked);
  visit("answered", record.answered);
  visit("current", record.current);
  visit("leader", record.leader);
  visit("term", record.term);
  visit("nodes", record.nodes);
  visit("waiting", record.waiting);
  visit("workDone", record.work_done);
}

void fields(MaybeConst<NodeVerdict> auto& record, auto&& visit) {
  visit("seen", record.seen);
  visit("revision", record.revision);
  visit("node", record.node);
  visit("dead", record.dead);
}

void fields(MaybeConst<PodLifetime> auto& record, auto&& visit) {
  visit("pod", record.pod);
  visit("uid", record.uid);
  visit("node", record.node);
  visit("first", record.first);
  visit("last", record.last);
}

void fields(MaybeConst<ProbeResult> auto& record, auto&& visit) {
  visit("asked", record.asked);
  visit("answered", record.answered);
  visit("ok", record.ok);
  visit("node", record.node);
  visit("error", record.error);
}

void fields(MaybeConst<ProbeRecord> auto& record, auto&& visit) {
  visit("name", record.name);
  visit("builtIn", record.built_in);
  visit("gapMax", record.gap_max);
  visit("latencyMax", record.latency_max);
  visit("latencyShare", record.latency_share);
  visit("successMin", record.success_min);
  visit("results", record.results);
  visit("every", record.every);
  visit("depth", record.depth);
}

void fields(MaybeConst<Convergence> auto& record, auto&& visit) {
  visit("began", record.began);
  visit("ended", record.ended);
  visit("checks", record.checks);
  visit("remaining", record.remaining);
  visit("restarts", record.restarts);
  visit("application", record.application);
  visit("crashing", record.crashing);
  visit("overload", record.overload);
  visit("clusterWasLate", record.cluster_was_late);
  visit("applicationWasLate", record.application_was_late);
  visit("unasked", record.unasked);
}

void fields(MaybeConst<Period> auto& record, auto&& visit) {
  visit("from", record.from);
  visit("to", record.to);
}

void fields(MaybeConst<DeathRecord> auto& record, auto&& visit) {
  visit("kind", record.kind);
  visit("name", record.name);
  visit("node", record.node);
  visit("reason", record.reason);
  visit("within", record.within);
  visit("pod", record.pod);
  visit("leaseBound", record.lease_bound);
  visit("cause", record.cause);
  visit("failedProbe", record.failed_probe);
}

void fields(MaybeConst<Deaths> auto& record, auto&& visit) {
  visit("all", record.all);
  visit("missed", record.missed);
  visit("simulatedPods", record.simulated_pods);
  visit("nodes", record.nodes);
}

void fields(MaybeConst<ReadyCount> auto& record, auto&& visit) {
  visit("at", record.at);
  visit("ready", record.ready);
  visit("wanted", record.wanted);
}

void fields(MaybeConst<WorkloadRecord> auto& record, auto&& visit) {
  visit("name", record.name);
  visit("counts", record.counts);
}

void fields(MaybeConst<LateWrites> auto& record, auto&& visit) {
  visit("within", record.within);
  visit("node", record.node);
  visit("refused", record.refused);
  visit("committed", record.committed);
}

void fields(MaybeConst<Alert> auto& record, auto&& visit) {
  visit("at", record.at);
  visit("property", record.property);
  visit("summary", record.summary);
}

void fields(MaybeConst<DatabaseCall> auto& record, auto&& visit) {
  visit("verb", record.verb);
  visit("client", record.client);
  visit("key", record.key);
  visit("value", record.value);
  visit("asked", record.asked);
  visit("answered", record.answered);
  visit("end", record.end);
  visit("output", record.output);
}

void fields(MaybeConst<DatabaseHistory> auto& record, auto&& visit) {
  visit("keyPrefix", record.key_prefix);
  visit("problem", record.problem);
  visit("calls", record.calls);
}

void fields(MaybeConst<Run> auto& record, auto&& visit) {
  visit("name", record.name);
  visit("cluster", record.cluster);
  visit("shoalVersion", record.version);
  visit("seed", record.seed);
  visit("started", record.started);
  visit("planned", record.planned);
  visit("elapsed", record.elapsed);
  visit("end", record.end);
  visit("endReason", record.end_reason);
  visit("plan", record.plan);
  visit("nodes", record.nodes);
  visit("unavailable", record.unavailable);
  visit("doubts", record.doubts);
  visit("faults", record.faults);
  visit("convergences", record.convergences);
  visit("baseline", record.baseline);
  visit("workloads", record.workloads);
  visit("hostPaths", record.host_paths);
  visit("deaths", record.deaths);
  visit("lateWrites", record.late_writes);
  visit("overloads", record.overloads);
  visit("alerts", record.alerts);
  visit("verdicts", record.verdicts);
  visit("lifetimes", record.lifetimes);
  visit("samples", record.samples);
  visit("probes", record.probes);
  visit("calls", record.calls);
  visit("history", record.history);
  visit("watches", record.watches);
  visit("database", record.database);
}

struct IgnoreField {
  void operator()(std::string_view, const auto&) const {}
};
template <class T>
concept HasFields = requires(T& record) { fields(record, IgnoreField{}); };

}  // namespace shoal::chaos
