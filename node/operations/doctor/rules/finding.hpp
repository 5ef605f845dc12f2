#pragma once
// A Finding is the result of one check of a machine. Pure.

#include <string>
#include <vector>

namespace shoal::doctor {

// The condition of a Node that is True while a finding is an error.
inline constexpr std::string_view problem_condition = "MachineProblem";

struct Finding {
  enum class Level : uint8_t {
    ok,
    note,     // shoald handles it
    warning,  // a feature may not work
    error     // the node or its pods do not work
  };
  std::string check;  // such as "firewall"
  Level level = Level::ok;
  std::string message;  // without a final period
  std::string fix = {};
  bool operator==(const Finding&) const = default;
};
using Findings = std::vector<Finding>;

std::string_view name_of(Finding::Level level);
bool has_error(const Findings& findings);
void append(Findings& to, const Findings& more);
// One line for each finding, and one for each fix.
std::string to_text(const Findings& findings);

struct ConditionText {
  bool holds = false;
  std::string reason, message;
};
inline constexpr std::string_view no_problem_message = "shoald has found no problem";
// Describes the first errors with their fixes. Without errors, the condition does not hold, and its
// message describes the `remarks`.
ConditionText condition_of(const Findings& findings, const Findings& remarks = {});

}  // namespace shoal::doctor
