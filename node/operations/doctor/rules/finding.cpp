#include "node/operations/doctor/rules/finding.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::doctor {

std::string_view name_of(Finding::Level level) {
  constexpr std::string_view names[] = {"ok", "note", "warning", "error"};
  return names[static_cast<size_t>(level)];
}

bool has_error(const Findings& findings) {
  return std::ranges::count(findings, Finding::Level::error, &Finding::level) > 0;
}

void append(Findings& to, const Findings& more) {
  to.insert(to.end(), more.begin(), more.end());
}

std::string to_text(const Findings& findings) {
  std::string text;
  for (const auto& [check, level, message, fix] : findings) {
    text += fmt::format("{:<8}{:<12}{}\n", name_of(level), check, message);
    if (!fix.empty()) text += fmt::format("{:<20}Fix: {}\n", "", fix);
  }
  return text;
}

ConditionText condition_of(const Findings& findings, const Findings& remarks) {
  constexpr size_t errors_max = 4;
  if (!has_error(findings)) {
    std::string text;
    for (const Finding& each : remarks)
      text += fmt::format("{}{}. Fix: {}.", text.empty() ? "" : " ", each.message, each.fix);
    return {false, "NoProblemFound", text.empty() ? std::string(no_problem_message) : text};
  }
  ConditionText condition{.holds = true};
  size_t count = 0;
  for (const auto& [check, level, message, fix] : findings) {
    if (level != Finding::Level::error || ++count > errors_max) continue;
    if (count == 1) condition.reason = char(std::toupper(check[0])) + check.substr(1) + "Problem";
    condition.message += fmt::format("{}{}. Fix: {}.", count == 1 ? "" : " ", message, fix);
  }
  if (count > errors_max) condition.message += fmt::format(" {} more.", count - errors_max);
  return condition;
}

}  // namespace shoal::doctor
