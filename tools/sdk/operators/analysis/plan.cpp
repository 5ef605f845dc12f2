#include "tools/sdk/operators/analysis/plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "schema/base/text.hpp"

namespace shoal::operators {
namespace {

struct PlanForm {
  std::string_view name;
  std::vector<std::string_view> keys;
};

// In the order of Fault.
const std::vector<PlanForm>& plan_forms() {
  static const std::vector<PlanForm> forms = {
      {"kill-after", {"step", "verb", "kind", "nth"}},
      {"kill-before", {"step", "verb", "kind", "nth"}},
      {"lose-answer", {"step", "verb", "kind", "nth"}},
      {"down", {"step"}},
      {"delay", {"step", "kind"}},
      {"merge", {"step", "from", "kind"}},
      {"stale", {"step", "from", "kind", "nth"}},
  };
  return forms;
}

const PlanForm& form_of(Fault fault) {
  return plan_forms()[static_cast<size_t>(fault)];
}

bool read_value(std::string_view key, std::string_view value, Plan& plan) {
  if (key == "verb") plan.verb = value;
  if (key == "kind") plan.kind = value == "all" && plan.fault == Fault::stale ? "" : value;
  if (key == "verb")
    return value == "create" || value == "update" || value == "patch" || value == "delete";
  if (key == "kind") return !value.empty();
  size_t& number = key == "step" ? plan.step : key == "from" ? plan.from : plan.nth;
  const auto parsed = std::from_chars(value.data(), value.data() + value.size(), number);
  return parsed.ec == std::errc() && parsed.ptr == value.data() + value.size();
}

std::string ordinal(size_t n) {
  const size_t last = n / 10 % 10 == 1 ? 0 : n % 10;
  return fmt::format("{}{}", n, last == 1 ? "st" : last == 2 ? "nd" : last == 3 ? "rd" : "th");
}

}  // namespace

std::string_view name_of(Fault fault) {
  return form_of(fault).name;
}

Result<Fault> parse_fault(std::string_view name) {
  std::vector<std::string_view> names;
  for (const auto& form : plan_forms()) {
    if (form.name == name) return static_cast<Fault>(names.size());
    names.push_back(form.name);
  }
  return Status(Code::bad_request,
                fmt::format("'{}' is not a fault; choose from {}", name, fmt::join(names, ", ")));
}

std::string print_plan(const Plan& plan) {
  std::string text(name_of(plan.fault));
  for (const auto key : form_of(plan.fault).keys) {
    const size_t number = key == "step" ? plan.step : key == "from" ? plan.from : plan.nth;
    const std::string kind = plan.kind.empty() ? "all" : plan.kind;
    text += fmt::format(",{}={}", key,
                        key == "verb"   ? plan.verb
                        : key == "kind" ? kind
                                        : std::to_string(number));
  }
  return text;
}

Result<Plan> parse_plan(std::string_view text) {
  const auto parts = split_at(text, ',');
  Plan plan;
  SHOAL_ASSIGN(plan.fault, parse_fault(parts.front()));
  const auto& keys = form_of(plan.fault).keys;
  const auto wrong = [&](const std::string& why) {
    return Status(Code::bad_request, fmt::format("the plan '{}' {}", text, why));
  };
  const Status incomplete = wrong(fmt::format("needs exactly the keys {}", fmt::join(keys, ", ")));
  if (parts.size() != keys.size() + 1) return incomplete;
  for (const auto key : keys) {
    const auto part = std::ranges::find_if(
        parts, [&](std::string_view one) { return one.starts_with(fmt::format("{}=", key)); });
    if (part == parts.end()) return incomplete;
    if (!read_value(key, part->substr(key.size() + 1), plan))
      return wrong(fmt::format("has no valid value for {}", key));
  }
  if (plan.hits_write() && plan.nth == 0) return wrong("has nth=0, but writes count from 1");
  if (plan.from > plan.step) return wrong("begins after its step");
  return plan;
}

std::string describe(const Plan& plan) {
  const auto write =
      fmt::format("its {} {} of {} in step {}", ordinal(plan.nth), plan.verb, plan.kind, plan.step);
  switch (plan.fault) {
    case Fault::kill_after:
      return "The operator is killed after " + write + ".";
    case Fault::kill_before:
      return "The operator is killed before " + write + ".";
    case Fault::lose_answer:
      return "The operator gets a timeout for " + write + ", which has succeeded.";
    case Fault::down:
      return fmt::format("The operator is not running during step {}.", plan.step);
    case Fault::delay:
      return fmt::format("From its first write in step {} on, the operator sees {} late.",
                         plan.step, plan.kind);
    case Fault::merge:
      return fmt::format("The operator sees only the last state of {} from {}.", plan.kind,
                         plan.from == plan.step
                             ? fmt::format("step {}", plan.step)
                             : fmt::format("steps {} to {}", plan.from, plan.step));
    case Fault::stale:
      break;
  }
  return fmt::format(
      "The operator restarts after step {}, and at first sees {} as they were {} step {}.",
      plan.step, plan.kind.empty() ? "all objects" : plan.kind,
      plan.nth == 0 ? "before" : "after their " + ordinal(plan.nth) + " change in", plan.from);
}

std::optional<uint64_t> stale_revision(const Plan& plan, const Trace& run) {
  const auto stage = std::ranges::find(run.stages, plan.from, &Stage::step);
  if (stage == run.stages.end()) return std::nullopt;
  if (plan.nth == 0) return stage->begin;
  const auto changes = run.changes_in(static_cast<size_t>(stage - run.stages.begin()), plan.kind);
  if (changes.size() < plan.nth) return std::nullopt;
  return changes[plan.nth - 1]->revision;
}

}  // namespace shoal::operators
