// The report as JUnit XML: a test case for each property, and one for the evidence of the run.

#include <fmt/format.h>

#include <algorithm>

#include "schema/model/api/time.hpp"
#include "tools/chaos/verdict/wording.hpp"

namespace shoal::chaos {
namespace {

std::string xml_text(std::string_view text) {
  std::string clean = printable_text(text), out;
  // XML forbids U+FFFE and U+FFFF.
  for (const char* forbidden : {"\xef\xbf\xbe", "\xef\xbf\xbf"})
    for (size_t at = 0; (at = clean.find(forbidden, at)) != std::string::npos;)
      clean.replace(at, 3, "???");
  for (const char c : clean) {
    if (c == '<' || c == '>' || c == '&' || c == '"')
      out += fmt::format("&#{};", static_cast<int>(c));
    else
      out += c;
  }
  return out;
}

std::string junit_case(std::string_view name, const std::string& content,
                       bool of_application = false) {
  return fmt::format(
      "    <testcase classname=\"{}.chaos\" name=\"{}\">\n      {}\n"
      "    </testcase>\n",
      of_application ? "application" : "shoal", xml_text(name), content);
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

}  // namespace

std::string report_junit(const Run& run, const Report& report) {
  std::string cases, reasons = run.end == RunEnd::running ? "The run has not ended.\n" : "";
  for (const Verdict& verdict : report.verdicts)
    cases += junit_case(verdict.title, junit_result(verdict), verdict.of_application);
  for (const std::string& reason : report.reasons) reasons += reason + "\n";
  const std::string evidence =
      fmt::format("{} of {} had evidence of an effect",
                  std::ranges::count(run.faults, true, &FaultRecord::had_effect),
                  count_of(run.faults.size(), "fault"));
  cases += junit_case("The run is conclusive",
                      reasons.empty() ? "<system-out>" + evidence + "</system-out>"
                                      : "<error type=\"inconclusive\" message=\"inconclusive\">" +
                                            xml_text(reasons) + "</error>");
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
