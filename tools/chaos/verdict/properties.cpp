#include "tools/chaos/verdict/properties.hpp"

#include "tools/chaos/verdict/wording.hpp"

namespace shoal::chaos {

void add_finding(Verdict& verdict, Finding finding) {
  ++verdict.violations;
  if (finding.at) verdict.times.push_back(*finding.at);
  if (verdict.findings.size() < findings_max) verdict.findings.push_back(std::move(finding));
}

void add_results(Verdict& verdict, const Violations& violations, std::string_view prefix) {
  const auto [checks, found] = violations.total(prefix);
  const uint64_t before = verdict.violations;
  for (const Violation& violation : violations.all())
    if (violation.checker.starts_with(prefix))
      add_finding(verdict, {violation.at, violation.what, violation.witness});
  verdict.checks += checks;
  verdict.violations = before + found;
}

Verdict unless_overloaded(Verdict verdict, const Run& run) {
  const auto excused = [&](Duration at) { return was_overloaded(run, {at, at}); };
  if (verdict.outcome != Outcome::violated || verdict.times.empty() ||
      !std::ranges::all_of(verdict.times, excused))
    return verdict;
  verdict.outcome = Outcome::inconclusive;
  verdict.detail = "the machine was overloaded when " + verdict.findings.front().summary;
  return verdict;
}

Verdict concluded(Verdict verdict, std::string checked, std::string otherwise) {
  verdict.outcome = verdict.violations ? Outcome::violated
                    : verdict.checks   ? Outcome::held
                                       : Outcome::never_exercised;
  verdict.detail = verdict.outcome == Outcome::never_exercised ? otherwise : checked;
  if (verdict.unchecked) verdict.detail += "; " + grouped_digits(verdict.unchecked) + " unchecked";
  return verdict;
}

}  // namespace shoal::chaos
