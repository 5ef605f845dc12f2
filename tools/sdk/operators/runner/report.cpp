#include "tools/sdk/operators/runner/report.hpp"

#include <fmt/format.h>

namespace shoal::operators {
namespace {

constexpr size_t shown_lines_max = 8;

std::string counted(size_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

std::string write_text(const Write& write) {
  return fmt::format("step {}: {} {}{}", write.step, write.verb, write.key.title(),
                     write.subresource.empty() ? "" : " (" + write.subresource + ")");
}

template <class T, class Text>
std::string section(const std::string& title, const std::vector<T>& items, Text text) {
  std::string lines = items.empty() ? "" : "  " + title + ":\n";
  for (size_t i = 0; i < std::min(items.size(), shown_lines_max); ++i)
    lines += "    " + text(items[i]) + "\n";
  if (items.size() > shown_lines_max)
    lines += fmt::format("    and {} more\n", items.size() - shown_lines_max);
  return lines;
}

template <class T, class Convert>
json::Value json_list(const std::vector<T>& items, Convert convert) {
  json::Array list;
  for (const auto& item : items) list.emplace_back(convert(item));
  return list;
}

json::Value whole_seconds(Duration duration) {
  return static_cast<int64_t>(duration / 1s);
}

}  // namespace

int Report::exit_code() const {
  if (!findings.empty()) return 1;
  return interrupted || !errors.empty() || tried == without_effect.size() ? 3 : 0;
}

std::string report_text(const Report& report, const RepeatCommand& repeat) {
  std::string text;
  size_t number = 0;
  for (const auto& finding : report.findings) {
    text += fmt::format("Difference {}: {}\n", ++number, describe(finding.plan));
    text += section(
        fmt::format("After step {}, compared with the runs without faults", finding.step),
        finding.differences, [](const Difference& one) { return one.object + ": " + one.text; });
    text +=
        section("The operator's writes after the fault", finding.writes_after_fault, write_text);
    text += section("Plans with the same result", finding.similar, print_plan);
    text += fmt::format("  Logs:   {}\n  Repeat: {}\n\n", finding.logs, repeat(finding.plan));
  }
  text += fmt::format(
      "{} in {} of {}, in {} s.\n",
      report.findings.empty() ? "No difference" : counted(report.findings.size(), "difference"),
      report.tried, counted(report.plans.size(), "plan"), report.duration / 1s);
  if (!report.ended_early.empty())
    text += "The other plans were not tried: " + report.ended_early + ".\n";
  if (!report.without_effect.empty())
    text += fmt::format("The fault had no effect in {}, because its moment did not come.\n",
                        counted(report.without_effect.size(), "plan"));
  text += section("Differences that did not repeat, or also appeared without a fault",
                  report.unconfirmed, print_plan);
  return text + section("Runs that failed", report.errors, [](const auto& error) { return error; });
}

json::Value report_json(const Report& report, const RepeatCommand& repeat) {
  const auto difference = [](const Difference& one) {
    return json::Members{{"object", one.object}, {"aspect", one.aspect}, {"message", one.text}};
  };
  const auto finding = [&](const Finding& one) {
    return json::Members{{"plan", print_plan(one.plan)},
                         {"fault", name_of(one.plan.fault)},
                         {"description", describe(one.plan)},
                         {"step", static_cast<int64_t>(one.step)},
                         {"differences", json_list(one.differences, difference)},
                         {"writesAfterFault", json_list(one.writes_after_fault, write_text)},
                         {"similarPlans", json_list(one.similar, print_plan)},
                         {"logs", one.logs},
                         {"repeat", repeat(one.plan)},
                         {"foundAfterSeconds", whole_seconds(one.found_after)}};
  };
  const int code = report.exit_code();
  return json::Members{
      {"result", code == 0   ? "passed"
                 : code == 1 ? "failed"
                             : "inconclusive"},
      {"findings", json_list(report.findings, finding)},
      {"plans", json_list(report.plans, print_plan)},
      {"tried", static_cast<int64_t>(report.tried)},
      {"withoutEffect", json_list(report.without_effect, print_plan)},
      {"unconfirmed", json_list(report.unconfirmed, print_plan)},
      {"errors", json_list(report.errors, [](const auto& error) { return error; })},
      {"endedEarly", report.ended_early},
      {"seconds", whole_seconds(report.duration)}};
}

}  // namespace shoal::operators
