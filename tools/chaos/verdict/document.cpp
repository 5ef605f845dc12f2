// The report as the JSON document that report.html and `shoal ui` render.

#include <algorithm>

#include "schema/base/json/writer.hpp"
#include "schema/model/api/time.hpp"
#include "tools/chaos/verdict/wording.hpp"

namespace shoal::chaos {
namespace {

constexpr int64_t document_version = 1;

json::Value run_json(const Run& run, const Report& report) {
  json::Value plan = run.plan;
  plan.erase("replay");
  json::Array nodes;
  for (const RunNode& node : run.nodes) nodes.emplace_back(node.name);
  return json::Members{{"name", run.name},
                       {"cluster", run.cluster},
                       {"shoalVersion", run.version},
                       {"seed", std::to_string(run.seed)},  // too large for JavaScript's numbers
                       {"started", api::Time::from_unix_ns(to_unix_ns(run.started)).to_string()},
                       {"plannedMs", json_ms(run.planned)},
                       {"elapsedMs", json_ms(run.elapsed)},
                       {"end", enum_names(run.end)[static_cast<size_t>(run.end)]},
                       {"endReason", run.end_reason},
                       {"nodes", std::move(nodes)},
                       {"calls", json_count(run.calls.size())},
                       {"failedCalls", json_count(report.failed_calls)},
                       {"probeAttempts", json_count(report.application.attempts)},
                       {"failedProbeAttempts", json_count(report.application.failed_attempts)},
                       {"faults", json_count(run.faults.size())},
                       {"plan", std::move(plan)}};
}

json::Value finding_json(const Finding& finding) {
  json::Array witness;
  for (const WitnessLine& line : finding.witness)
    witness.emplace_back(json::Members{{"atMs", json_ms(line.at)}, {"text", line.text}});
  return json::Members{
      {"atMs", json_ms(finding.at)}, {"summary", finding.summary}, {"witness", std::move(witness)}};
}

json::Value verdict_json(const Verdict& verdict) {
  json::Array findings;
  for (const Finding& finding : verdict.findings) findings.push_back(finding_json(finding));
  return json::Members{{"id", verdict.id},
                       {"title", verdict.title},
                       {"concerns", verdict.of_application ? "application" : "shoal"},
                       {"outcome", outcome_name(verdict.outcome)},
                       {"expected", verdict.expected},
                       {"checks", json_count(verdict.checks)},
                       {"unchecked", json_count(verdict.unchecked)},
                       {"violations", json_count(verdict.violations)},
                       {"detail", verdict.detail},
                       {"findings", std::move(findings)}};
}

json::Value spread_json(const std::optional<DurationStats>& spread) {
  if (!spread) return {};
  return json::Members{{"p50Ms", json_ms(spread->p50)}, {"worstMs", json_ms(spread->worst)}};
}

json::Value row_json(const RecoveryRow& row) {
  return json::Members{{"fault", row.fault},
                       {"target", row.target},
                       {"count", json_count(row.count)},
                       {"withoutEffect", json_count(row.without_effect)},
                       {"detect", spread_json(row.detect)},
                       {"restart", spread_json(row.restart)},
                       {"useful", spread_json(row.useful)},
                       {"clientErrors", json_count(row.client_errors)}};
}

}  // namespace

json::Value json_ms(std::optional<Duration> time) {
  if (!time) return {};
  const int64_t microseconds = *time / 1us;
  return static_cast<double>(microseconds) / 1000;
}

json::Value json_count(uint64_t count) {
  return static_cast<int64_t>(std::min<uint64_t>(count, INT64_MAX));
}

std::string report_json(const Run& run, const Report& report) {
  json::Array application, verdicts, recovery;
  for (const AvailabilityRow& row : report.application.rows)
    application.emplace_back(json::Members{{"name", row.name},
                                           {"baseline", row.baseline},
                                           {"availability", row.share},
                                           {"longestGapMs", json_ms(row.longest_gap)},
                                           {"unobservedMs", json_ms(row.unobserved)}});
  for (const Verdict& verdict : report.verdicts) verdicts.push_back(verdict_json(verdict));
  for (const RecoveryRow& row : report.recovery) recovery.push_back(row_json(row));

  const auto& depths = report.application.depths;
  const json::Value document =
      json::Members{{"version", document_version},
                    {"result", result_name(report.result)},
                    {"headline", report.headline},
                    {"reasons", json::Array(report.reasons.begin(), report.reasons.end())},
                    {"probeDepths", json::Array(depths.begin(), depths.end())},
                    {"run", run_json(run, report)},
                    {"application", std::move(application)},
                    {"verdicts", std::move(verdicts)},
                    {"recovery", std::move(recovery)},
                    {"timeline", timeline_json(run, report)}};
  return json::print(document) + "\n";
}

}  // namespace shoal::chaos
