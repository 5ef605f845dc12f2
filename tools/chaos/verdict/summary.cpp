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

constexpr size_t title_width_max = 40;

struct ColoredWord {
  std::string_view text;
  std::string_view color;  // the parameters of an ANSI escape sequence
};

std::string painted(ColoredWord word, bool colors) {
  return colors ? fmt::format("\x1b[{}m{}\x1b[0m", word.color, word.text) : std::string(word.text);
}

// All words have the same width.
ColoredWord outcome_word(const Verdict& verdict) {
  if (verdict.outcome == Outcome::held) return {"held           ", ansi_green};
  if (verdict.outcome == Outcome::inconclusive) return {"inconclusive   ", ansi_yellow};
  if (verdict.outcome == Outcome::violated) return {"VIOLATED       ", ansi_red};
  return {"never exercised", verdict.expected ? ansi_yellow : ansi_dim};
}

ColoredWord result_word(RunResult result) {
  if (result == RunResult::held) return {"HELD", ansi_green};
  if (result == RunResult::violated) return {"VIOLATED", ansi_red};
  return {"INCONCLUSIVE", ansi_yellow};
}

std::string verdict_lines(const Report& report, bool of_application, bool colors) {
  size_t width = 0;
  for (const Verdict& verdict : report.verdicts) width = std::max(width, verdict.title.size());
  width = std::min(width, title_width_max);

  std::string text;
  for (const Verdict& verdict : report.verdicts) {
    if (verdict.of_application != of_application) continue;
    text += "  " + painted(outcome_word(verdict), colors);
    text += printable_text(fmt::format("  {:{}}  {}\n", verdict.title, width, verdict.detail));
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

std::string recovery_cell(const FaultRecord& fault, const ApplicationImpact& impact) {
  if (!impact.recovery) return "not seen";
  if (*impact.recovery > 0s) return short_duration(*impact.recovery);
  return fault.had_effect ? "unaffected" : "no effect";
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
    const ApplicationImpact& impact = impacts[i];
    cells.push_back({"", fault_label(run.faults[i]), recovery_cell(run.faults[i], impact),
                     gap_cell(impact.longest_gap), grouped_digits(impact.errors)});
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
  const auto add_reach = [&](const char* key, const char* noun) {
    const size_t reached = json::list_at(coverage, {key, "reached"}).size();
    const auto missed = json::texts_at(coverage, {key, "missed"});
    text += fmt::format("  {} of {} {}{}{}\n", reached, reached + missed.size(), noun,
                        missed.empty() ? "" : "; not reached: ", fmt::join(missed, ", "));
  };
  add_reach("actorKinds", "kinds of actors");
  add_reach("faultTypes", "types of faults");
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

  text += "\n" + painted(result_word(report.result), colors) + ": " + report.headline + "\n";
  for (const std::string& reason : report.reasons) text += "  " + printable_text(reason) + "\n";
  return text;
}

}  // namespace shoal::chaos
