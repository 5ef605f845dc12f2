#include "tools/chaos/verdict/properties.hpp"

#include <algorithm>

#include "schema/base/invariant.hpp"
#include "tools/chaos/verdict/wording.hpp"

namespace shoal::chaos {

void count_record(Verdict& verdict, bool checked) {
  if (checked)
    ++verdict.checks;
  else
    ++verdict.unchecked;
}

void add_finding(Verdict& verdict, Finding finding) {
  ++verdict.violations;
  if (finding.at) verdict.times.push_back(*finding.at);
  if (verdict.findings.size() < findings_max) verdict.findings.push_back(std::move(finding));
}

void add_results(Verdict& verdict, const Violations& violations, std::string_view prefix) {
  const uint64_t violations_before = verdict.violations;
  for (const Violation& violation : violations.all())
    if (violation.checker.starts_with(prefix))
      add_finding(verdict, {violation.at, violation.what, violation.witness});

  // The checkers count more violations than they keep.
  const Violations::Tally total = violations.total(prefix);
  verdict.checks += total.checks;
  verdict.violations = violations_before + total.found;
}

Verdict concluded(Verdict verdict, std::string checked, std::string otherwise) {
  if (verdict.violations > 0)
    verdict.outcome = Outcome::violated;
  else if (verdict.checks > 0)
    verdict.outcome = Outcome::held;
  else
    verdict.outcome = Outcome::never_exercised;

  verdict.detail = verdict.outcome == Outcome::never_exercised ? otherwise : checked;
  if (verdict.unchecked > 0)
    verdict.detail += "; " + grouped_digits(verdict.unchecked) + " unchecked";
  return verdict;
}

Verdict unless_overloaded(Verdict verdict, const Run& run) {
  if (verdict.outcome != Outcome::violated || verdict.times.empty()) return verdict;

  const auto is_excused = [&](Duration at) { return was_overloaded(run, {at, at}); };
  if (!std::ranges::all_of(verdict.times, is_excused)) return verdict;

  SHOAL_INVARIANT(!verdict.findings.empty(), "add_finding() keeps the first violation");
  verdict.outcome = Outcome::inconclusive;
  verdict.detail = "the machine was overloaded when " + verdict.findings.front().summary;
  return verdict;
}

WitnessLine fault_request_line(const FaultRecord& fault) {
  return {fault.requested, "fault: " + fault_label(fault)};
}

WitnessLine fault_beginning_line(const FaultRecord& fault) {
  return {fault.began.value_or(fault.requested), "fault: " + fault_label(fault)};
}

std::vector<WitnessLine> active_fault_lines(const Run& run, Duration from, Duration to) {
  std::vector<WitnessLine> lines;
  for (const FaultRecord& fault : run.faults)
    if (may_be_active(fault, from, to)) lines.push_back(fault_beginning_line(fault));
  return lines;
}

}  // namespace shoal::chaos
