// The report as text for a terminal.

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "tools/chaos/verdict/wording.hpp"

namespace shoal::chaos {
namespace {

constexpr std::string_view ansi_green = "32", ansi_red = "1;31", ansi_yellow = "33", ansi_dim = "2";
constexpr size_t summary_findings_max = 2;
constexpr size_t summary_faults_max = 20;

std::string painted(std::string_view text, std::string_view color, bool colors) {
  return colors ? fmt::format("\x1b[{}m{}\x1b[0m", color, text) : std::string(text);
}

std::string verdict_lines(const Report& report, bool of_application, bool colors) {
  size_t width = 0;
  for (const Verdict& verdict : report.verdicts) width = std::max(width, verdict.title.size());
  std::string text;
  for (const Verdict& verdict : report.verdicts) {
    if (verdict.of_application != of_application) continue;
    const auto [word, color] =
        verdict.outcome == Outcome::held           ? std::pair("held           ", ansi_green)
        : verdict.outcome == Outcome::inconclusive ? std::pair("inconclusive   ", ansi_yellow)
        : verdict.outcome == Outcome::violated
            ? std::pair("VIOLATED       ", ansi_red)
            : std::pair("never exercised", verdict.expected ? ansi_yellow : ansi_dim);
    text += "  " + painted(word, color, colors) +
            printable_text(fmt::format("  {:{}}  {}\n", verdict.title, std::min<size_t>(width, 40),
                                       verdict.detail));
  }
  if (text.empty()) return text;
  return fmt::format("\nProperties of {}:\n{}", of_application ? "the application" : "shoal", text);
}

std::string gap_cell(Duration gap) {
  return gap > 0s ? short_duration(gap) : "-";
}

std::string availability_lines(const std::vector<AvailabilityRow>& rows) {
  std::vector<TableRow> cells = {
      {"", "PROBE OR WORKLOAD", "BASELINE", "AVAILABILITY", "LONGEST GAP", "UNOBSERVED"}};
  for (const AvailabilityRow& row : rows)
    cells.push_back({"", row.name, row.baseline, fmt::format("{:.2f}%", 100 * row.share),
                     gap_cell(row.longest_gap), gap_cell(row.unobserved)});
  return "\nApplication:\n" + format_table(cells);
}

// Of many faults, it lists those with the slowest recovery.
std::string impact_lines(const Run& run, const std::vector<ApplicationImpact>& impacts) {
  std::vector<size_t> shown;
  for (size_t i = 0; i < impacts.size(); ++i)
    if (run.faults[i].began) shown.push_back(i);
  std::ranges::stable_sort(shown, std::greater(),
                           [&](size_t i) { return impacts[i].recovery.value_or(Duration::max()); });
  const size_t omitted = shown.size() - std::min(shown.size(), summary_faults_max);
  shown.resize(shown.size() - omitted);
  std::ranges::sort(shown);
  std::vector<TableRow> cells = {{"", "FAULT", "RECOVERED AFTER", "LONGEST GAP", "ERRORS"}};
  for (const size_t i : shown) {
    const auto& [recovery, gap, errors] = impacts[i];
    cells.push_back({"", fault_label(run.faults[i]),
                     !recovery                  ? "not seen"
                     : *recovery > 0s           ? short_duration(*recovery)
                     : run.faults[i].had_effect ? "unaffected"
                                                : "no effect",
                     gap_cell(gap), grouped_digits(errors)});
  }
  return "\n" + format_table(cells) +
         (omitted ? "  and " + count_of(omitted, "fault") + " with a faster recovery\n" : "");
}

std::string finding_lines(const Verdict& verdict) {
  std::string text =
      fmt::format("\n{}: {}\n", verdict.title, count_of(verdict.violations, "violation"));
  for (size_t i = 0; i < std::min(verdict.findings.size(), summary_findings_max); ++i) {
    text += "  " + verdict.findings[i].summary + "\n";
    for (const WitnessLine& line : verdict.findings[i].witness)
      text += "    " + witness_text(line) + "\n";
  }
  return text;
}

std::string spread_cell(const std::optional<DurationStats>& spread) {
  return spread ? short_duration(spread->p50) + " / " + short_duration(spread->worst) : "-";
}

std::string recovery_lines(const std::vector<RecoveryRow>& rows) {
  // The empty column indents the table.
  std::vector<TableRow> cells = {
      {"", "FAULT", "TARGET", "COUNT", "DETECT", "RESTART", "USEFUL WORK", "CLIENT ERRORS"}};
  for (const RecoveryRow& row : rows)
    cells.push_back({"", row.fault, row.target, grouped_digits(row.count), spread_cell(row.detect),
                     spread_cell(row.restart), spread_cell(row.useful),
                     grouped_digits(row.client_errors)});
  return "\nRecovery (median / worst):\n" + format_table(cells);
}

std::string coverage_lines(const json::Value& coverage) {
  std::string text = fmt::format("\nCoverage: {} had an effect, {} of them during another one\n",
                                 count_of(json::integer_at(coverage, "effectiveFaults"), "fault"),
                                 json::integer_at(coverage, "overlappingFaults"));
  for (const auto& [key, noun] :
       {std::pair("actorKinds", "kinds of actors"), std::pair("faultTypes", "types of faults")}) {
    const size_t reached = json::list_at(coverage, {key, "reached"}).size();
    const auto missed = json::texts_at(coverage, {key, "missed"});
    text += fmt::format("  {} of {} {}{}{}\n", reached, reached + missed.size(), noun,
                        missed.empty() ? "" : "; not reached: ", fmt::join(missed, ", "));
  }
  for (const auto& refusal : json::texts_at(coverage, {"refusals"}))
    text += "    " + refusal + "\n";
  return text;
}

}  // namespace

std::string report_text(const Run& run, const Report& report, bool colors) {
  std::string text = printable_text(
      fmt::format("Run {} with seed {}: {} on {} in {}, {} ({} failed)", run.name, run.seed,
                  count_of(run.faults.size(), "fault"), count_of(run.nodes.size(), "node"),
                  short_duration(run.elapsed), count_of(run.calls.size(), "call"),
                  grouped_digits(report.failed_calls)));
  const ApplicationReport& application = report.application;
  if (application.attempts)
    text += fmt::format(", {} ({} failed)", count_of(application.attempts, "probe attempt"),
                        grouped_digits(application.failed_attempts));
  text += "\n";
  for (const std::string& line : application.depths) text += printable_text(line) + "\n";
  if (!application.rows.empty())
    text += printable_text(availability_lines(application.rows) +
                           impact_lines(run, application.faults));
  for (const bool of_application : {true, false})
    text += verdict_lines(report, of_application, colors);
  if (!report.recovery.empty()) text += printable_text(recovery_lines(report.recovery));
  if (const auto* coverage = run.plan.find("coverage"))
    text += printable_text(coverage_lines(*coverage));
  for (const Verdict& verdict : report.verdicts)
    if (verdict.outcome == Outcome::violated) text += printable_text(finding_lines(verdict));

  const auto [word, color] = report.result == RunResult::held ? std::pair("HELD", ansi_green)
                             : report.result == RunResult::violated
                                 ? std::pair("VIOLATED", ansi_red)
                                 : std::pair("INCONCLUSIVE", ansi_yellow);
  text += "\n" + painted(word, color, colors) + ": " + report.headline + "\n";
  for (const std::string& reason : report.reasons) text += "  " + printable_text(reason) + "\n";
  return text;
}

}  // namespace shoal::chaos
