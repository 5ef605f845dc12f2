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

std::string painted(std::string_view text, std::string_view color, bool colors) {
  return colors ? fmt::format("\x1b[{}m{}\x1b[0m", color, text) : std::string(text);
}

std::string verdict_lines(const Report& report, bool colors) {
  size_t width = 0;
  for (const Verdict& verdict : report.verdicts) width = std::max(width, verdict.title.size());
  std::string text;
  for (const Verdict& verdict : report.verdicts) {
    const auto [word, color] =
        verdict.outcome == Outcome::held ? std::pair("held           ", ansi_green)
        : verdict.outcome == Outcome::violated
            ? std::pair("VIOLATED       ", ansi_red)
            : std::pair("never exercised", verdict.expected ? ansi_yellow : ansi_dim);
    text += "  " + painted(word, color, colors) +
            printable_text(fmt::format("  {:{}}  {}\n", verdict.title, std::min<size_t>(width, 40),
                                       verdict.detail));
  }
  return text;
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
      fmt::format("Run {} with seed {}: {} on {} in {}, {} ({} failed)\n\n", run.name, run.seed,
                  count_of(run.faults.size(), "fault"), count_of(run.nodes.size(), "node"),
                  short_duration(run.elapsed), count_of(run.calls.size(), "call"),
                  grouped_digits(report.failed_calls)));
  text += verdict_lines(report, colors);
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
