// The lanes of the report's timeline.

#include <algorithm>

#include "tools/chaos/verdict/properties.hpp"
#include "tools/chaos/verdict/wording.hpp"

namespace shoal::chaos {
namespace {

using json::Members;

constexpr size_t node_lanes_max = 16;
constexpr size_t probe_lanes_max = 32;
constexpr size_t lane_spans_max = 1000;
constexpr size_t lane_faults_max = 1500;
constexpr size_t fault_deaths_max = 8;

// A period in which a lane shows one state.
struct LaneSpan {
  Duration from{0}, to{0};
  std::string state;  // of a node, or the name of the leader
  uint64_t term = 0;  // only in the lane of the leader
};
using Lane = std::vector<LaneSpan>;

void extend(Lane& lane, LaneSpan span) {
  if (!lane.empty() && lane.back().state == span.state && lane.back().term == span.term)
    lane.back().to = span.to;
  else
    lane.push_back(std::move(span));
}

// Each sample lasts until the next one. If there are too many spans, the shortest are left out.
Lane lane_of(const Run& run, auto&& span_of) {
  Lane lane;
  for (size_t i = 0; i < run.samples.size(); ++i) {
    LaneSpan span = span_of(run.samples[i]);
    span.from = run.samples[i].asked;
    span.to =
        std::max(span.from, i + 1 < run.samples.size() ? run.samples[i + 1].asked : run.elapsed);
    extend(lane, std::move(span));
  }

  for (Duration shortest = 500ms; lane.size() > lane_spans_max; shortest *= 2) {
    Lane coarser;
    for (LaneSpan& span : lane) {
      if (!coarser.empty() && span.to - span.from < shortest)
        coarser.back().to = span.to;
      else
        extend(coarser, std::move(span));
    }
    lane = std::move(coarser);
  }
  return lane;
}

const char* lane_state(const Sample& sample, const std::string& node) {
  const auto state = std::ranges::find(sample.nodes, node, &NodeState::name);
  if (state == sample.nodes.end()) return "unknown";
  if (sample.current && state->health == "Dead") return "dead";
  if (sample.current && state->health == "Stalled") return "stalled";
  if (!state->responds) return "unresponsive";
  if (!sample.current) return "unknown";
  return state->ready ? "healthy" : "not-ready";
}

json::Array node_lanes(const Run& run) {
  std::vector<RunNode> nodes = run.nodes;
  // In a large cluster, the voters and the nodes with faults come first.
  if (nodes.size() > node_lanes_max) {
    std::ranges::stable_partition(nodes, [&](const RunNode& node) {
      return node.voter || std::ranges::count(run.faults, node.name, &FaultRecord::node) > 0;
    });
    nodes.resize(node_lanes_max);
  }

  json::Array lanes;
  for (const RunNode& node : nodes) {
    const auto span_of = [&](const Sample& s) {
      return LaneSpan{.state = lane_state(s, node.name)};
    };
    json::Array spans;
    for (const LaneSpan& span : lane_of(run, span_of))
      spans.emplace_back(Members{
          {"fromMs", json_ms(span.from)}, {"toMs", json_ms(span.to)}, {"state", span.state}});
    lanes.emplace_back(Members{{"name", node.name}, {"spans", std::move(spans)}});
  }
  return lanes;
}

json::Array leader_lane(const Run& run) {
  const auto span_of = [](const Sample& sample) {
    return LaneSpan{.state = sample.leader, .term = sample.leader.empty() ? 0 : sample.term};
  };
  json::Array spans;
  for (const LaneSpan& span : lane_of(run, span_of))
    spans.emplace_back(Members{{"fromMs", json_ms(span.from)},
                               {"toMs", json_ms(span.to)},
                               {"node", span.state},
                               {"term", json_count(span.term)}});
  return spans;
}

json::Value fault_json(const FaultRecord& fault, const FaultRecovery& recovery, const Run& run) {
  Members counters;
  for (const auto& [name, value] : fault.counters) counters.push_back({name, value});
  const Duration from = fault.began.value_or(fault.requested);
  const bool active = !fault.ended && fault.refusal.empty();
  return Members{
      {"name", fault.name},
      {"type", fault.type},
      {"family", lane_family(fault)},
      {"node", fault.node},
      {"target", fault.target},
      {"description", fault_label(fault)},
      {"fromMs", json_ms(from)},
      {"toMs", json_ms(std::max(from, active ? run.elapsed : fault.ended.value_or(from)))},
      {"active", active},
      {"hadEffect", fault.had_effect},
      {"evidence", fault.evidence},
      {"counters", std::move(counters)},
      {"refusal", fault.refusal},
      {"endedBy", fault.ended_by},
      {"detectMs", json_ms(recovery.detect)},
      {"restartMs", json_ms(recovery.restart)},
      {"usefulMs", json_ms(recovery.useful)},
      {"clientErrors", json_count(recovery.client_errors)}};
}

json::Value probe_lane(const ProbeRecord& probe, const Report& report) {
  const auto buckets = static_cast<int64_t>(report.calls.size());
  std::vector<int64_t> ok(buckets), failed(buckets);
  for (const ProbeResult& result : probe.results) {
    const int64_t bucket = std::clamp<int64_t>(result.asked / report.bucket, 0, buckets - 1);
    if (result.ok)
      ++ok[bucket];
    else
      ++failed[bucket];
  }
  return Members{{"name", probe.name},
                 {"ok", json::Array(ok.begin(), ok.end())},
                 {"failed", json::Array(failed.begin(), failed.end())}};
}

json::Value request_lane(const Report& report) {
  json::Array ok, failed, p50, worst;
  for (const CallBucket& bucket : report.calls) {
    ok.push_back(json_count(bucket.ok));
    failed.push_back(json_count(bucket.failed));
    p50.push_back(json_ms(bucket.latency ? Moment(bucket.latency->p50) : std::nullopt));
    worst.push_back(json_ms(bucket.latency ? Moment(bucket.latency->worst) : std::nullopt));
  }
  return Members{{"ok", ok}, {"failed", failed}, {"p50Ms", p50}, {"worstMs", worst}};
}

// Returns the faults without the first `omitted` ones, each with the deaths that it explains.
json::Array fault_lane(const Run& run, const Report& report, size_t omitted) {
  std::map<const FaultRecord*, json::Array> deaths;
  for (const DeathRecord& death : run.deaths.all) {
    json::Array& texts = deaths[cause_of_death(death, run)];
    if (texts.size() < fault_deaths_max) texts.emplace_back(death_text(death));
  }

  json::Array faults;
  for (size_t i = omitted; i < run.faults.size(); ++i) {
    json::Value& fault = faults.emplace_back(fault_json(run.faults[i], report.faults[i], run));
    const ApplicationImpact& impact = report.application.faults[i];
    fault.set("deaths", std::move(deaths[&run.faults[i]]));
    fault.set("application", Members{{"recoveryMs", json_ms(impact.recovery)},
                                     {"longestGapMs", json_ms(impact.longest_gap)},
                                     {"errors", json_count(impact.errors)}});
  }
  return faults;
}

}  // namespace

json::Value timeline_json(const Run& run, const Report& report) {
  const size_t omitted = run.faults.size() - std::min(run.faults.size(), lane_faults_max);
  json::Array faults = fault_lane(run, report, omitted);

  json::Array probes, violations;
  for (const ProbeRecord& probe : run.probes)
    if (probes.size() < probe_lanes_max) probes.push_back(probe_lane(probe, report));
  for (const Verdict& verdict : report.verdicts)
    for (const Finding& finding : verdict.findings)
      if (finding.at)
        violations.emplace_back(Members{{"atMs", json_ms(finding.at)}, {"property", verdict.id}});
  return Members{{"durationMs", json_ms(run.elapsed)}, {"bucketMs", json_ms(report.bucket)},
                 {"nodes", node_lanes(run)},           {"leader", leader_lane(run)},
                 {"faults", std::move(faults)},        {"faultsOmitted", json_count(omitted)},
                 {"probes", std::move(probes)},        {"requests", request_lane(report)},
                 {"violations", std::move(violations)}};
}

}  // namespace shoal::chaos
