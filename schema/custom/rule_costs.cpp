#include "schema/custom/rule_costs.hpp"

#include <algorithm>
#include <cstdio>

#include "schema/cel/cost_range.hpp"
#include "schema/custom/limits.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::custom {
namespace {

constexpr uint64_t rule_cost_max = 10'000'000;
constexpr uint64_t definition_cost_max = 100'000'000;
constexpr size_t expensive_max = 4;  // rules that are named if the sum is too high

std::string excess(std::string_view what, uint64_t cost, uint64_t limit) {
  const double factor = static_cast<double>(cost) / static_cast<double>(limit);
  char text[32] = "more than 100";
  if (factor <= 100) std::snprintf(text, sizeof text, factor < 1.5 ? "%f" : "%.1f", factor);
  return std::string(what) + " exceeds budget by factor of " + text +
         "x (try simplifying the rule, or adding maxItems, maxProperties, and maxLength where "
         "arrays, maps, and strings are declared)";
}

}  // namespace

Occurrences occurrences_inside(const Node& node, const Occurrences& times) {
  const bool is_map = node.type == Node::Type::object && (node.additional || node.allows_any);
  if (node.type != Node::Type::array && !is_map) return times;
  const auto limit = !node.limits ? std::nullopt
                     : is_map     ? node.limits->fields_max
                                  : node.limits->items_max;
  if (!times || !limit) return std::nullopt;
  return cel::CostRange::product(*times, static_cast<uint64_t>(std::max<int64_t>(*limit, 0)));
}

void RuleCosts::add_rule(uint64_t cost, const Node& node, const Occurrences& times,
                         std::string field, CheckResult& outcome) {
  // Without a limit, as many values as fit into a request.
  const uint64_t count = times.value_or(cel::request_max_bytes / (node.min_bytes + 1));
  add("estimated rule cost", cel::CostRange::product(cost, count), std::move(field), outcome);
}

void RuleCosts::add_message(uint64_t cost, std::string field, CheckResult& outcome) {
  add("estimated messageExpression cost", cost, std::move(field), outcome);
}

void RuleCosts::add(std::string_view what, uint64_t cost, std::string field, CheckResult& outcome) {
  if (cost > rule_cost_max)
    outcome.add(schema::forbidden(field, excess(what, cost, rule_cost_max)));
  total_ = cel::CostRange::sum(total_, cost);
  if (cost < definition_cost_max / 100) return;
  expensive_.push_back({std::move(field), cost});
  std::ranges::stable_sort(expensive_, std::greater<>(), &Row::cost);
  if (expensive_.size() > expensive_max) expensive_.pop_back();
}

void RuleCosts::finish(std::string field, CheckResult& outcome) const {
  if (total_ <= definition_cost_max) return;
  for (const Row& rule : expensive_)
    outcome.add(schema::forbidden(rule.field,
                                  "contributed to estimated rule cost total exceeding cost limit "
                                  "for entire OpenAPIv3 schema"));
  outcome.add(schema::forbidden(
      std::move(field),
      excess("x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema",
             total_, definition_cost_max)));
}

}  // namespace shoal::custom
