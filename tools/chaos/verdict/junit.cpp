// The report as JUnit XML: a test case for each property, and one for the evidence of the run.

#include <fmt/format.h>

#include <algorithm>

#include "schema/model/api/time.hpp"
#include "tools/chaos/verdict/fault_impact.hpp"
#include "tools/chaos/verdict/wording.hpp"

namespace shoal::chaos {
namespace {

std::string xml_text(std::string_view text) {
  std::string clean = printable_text(text);
  // XML forbids U+FFFE and U+FFFF.
  for (const std::string_view forbidden : {"\xef\xbf\xbe", "\xef\xbf\xbf"})
    for (size_t at = clean.find(forbidden); at != clean.npos; at = clean.find(forbidden, at))
      clean.replace(at, forbidden.size(), "???");

  std::string out;
  for (const char c : clean) {
    if (c == '<' || c == '>' || c == '&' || c == '"')
      out += fmt::format("&#{};", static_cast<int>(c));
    else
      out += c;
  }
  return out;
}

// `subject` is "shoal" or "application".
std::string junit_case(std::string_view subject, std::string_view name,
                       const std::string& content) {
  return fmt::format(
      "    <testcase classname=\"{}.chaos\" name=\"{}\">\n      {}\n"
      "    </testcase>\n",
      subject, xml_text(name), content);
}

std::string junit_result(const Verdict& verdict) {
  const std::string detail = xml_text(verdict.detail);
  if (verdict.outcome == Outcome::held) return "<system-out>" + detail + "</system-out>";
  if (verdict.outcome == Outcome::never_exercised)
    return "<skipped message=\"never exercised: " + detail + "\"/>";
  if (verdict.outcome == Outcome::inconclusive)
    return "<skipped message=\"inconclusive: " + detail + "\"/>";

  std::string text;
  for (const Finding& finding : verdict.findings) {
    text += finding.summary + "\n";
    for (const WitnessLine& line : finding.witness) text += witness_text(line) + "\n";
  }
  return fmt::format("<failure type=\"{}\" message=\"{}\">{}</failure>", verdict.id,
                     count_of(verdict.violations, "violation"), xml_text(text));
}

// Returns the content of the test case "The run is conclusive". `reasons` say why it is not.
std::string junit_evidence(const Run& run, const std::string& reasons) {
  if (!reasons.empty())
    return "<error type=\"inconclusive\" message=\"inconclusive\">" + xml_text(reasons) +
           "</error>";
  return fmt::format("<system-out>{} of {} had evidence of an effect</system-out>",
                     count_effective_faults(run), count_of(run.faults.size(), "fault"));
}

}  // namespace

std::string report_junit(const Run& run, const Report& report) {
  std::string reasons = run.end == RunEnd::running ? "The run has not ended.\n" : "";
  for (const std::string& reason : report.reasons) reasons += reason + "\n";

  std::string cases;
  for (const Verdict& verdict : report.verdicts)
    cases += junit_case(verdict.of_application ? "application" : "shoal", verdict.title,
                        junit_result(verdict));
  cases += junit_case("shoal", "The run is conclusive", junit_evidence(run, reasons));

  const auto count = [&](Outcome outcome) {
    return std::ranges::count(report.verdicts, outcome, &Verdict::outcome);
  };
  std::string started = api::Time::from_unix_ns(to_unix_ns(run.started)).to_string();
  if (started.ends_with('Z')) started.pop_back();  // the schema of JUnit has no time zone
  return fmt::format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n"
      "  <testsuite name=\"shoal chaos {}\" tests=\"{}\" failures=\"{}\" errors=\"{}\" "
      "skipped=\"{}\" time=\"{:.3f}\" timestamp=\"{}\">\n"
      "    <properties><property name=\"seed\" value=\"{}\"/></properties>\n"
      "{}  </testsuite>\n</testsuites>\n",
      xml_text(run.name), report.verdicts.size() + 1, count(Outcome::violated),
      reasons.empty() ? 0 : 1, count(Outcome::never_exercised) + count(Outcome::inconclusive),
      std::chrono::duration<double>(run.elapsed).count(), started, run.seed, cases);
}

}  // namespace shoal::chaos
