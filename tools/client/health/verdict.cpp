#include "tools/client/health/verdict.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"

namespace shoal::health {
namespace {

constexpr size_t area_count = std::size(cluster::area_names);
// The table cuts longer lists, after the worst entries. The JSON has all.
constexpr size_t lines_of_area_max = 8, nodes_of_line_max = 5;

// The user gets no result for a pending check either.
std::string shown_name(CheckState state) {
  if (state == CheckState::pending) state = CheckState::unknown;
  return std::string(cluster::check_state_names[size_t(state)]);
}

CheckState worst_of(const std::vector<Finding>& findings,
                    const std::function<bool(const Finding&)>& counts) {
  CheckState worst = CheckState::unused;
  for (const Finding& finding : findings)
    if (counts(finding)) worst = std::max(worst, finding.check.state);
  return worst;
}

std::string with_nodes(const std::set<std::string>& nodes, const std::string& message) {
  if (nodes.contains("")) return message;
  if (nodes.size() <= nodes_of_line_max)
    return fmt::format("{}: {}", fmt::join(nodes, ", "), message);
  return fmt::format("{} and {} other nodes: {}", *nodes.begin(), nodes.size() - 1, message);
}

// Returns the problems of an area with the worst first, or else what was seen to work.
std::vector<std::string> lines_of(const Verdict& verdict, Area area) {
  const CheckState least = std::min(verdict.state_of(area), CheckState::warning);
  std::map<std::pair<CheckState, std::string>, std::set<std::string>, std::greater<>>
      nodes_by_problem;
  for (const auto& [node, check] : verdict.findings)
    if (check.area == area && check.state >= least && !check.message.empty())
      nodes_by_problem[{check.state, check.message}].insert(node);
  std::vector<std::string> lines;
  for (const auto& [problem, nodes] : nodes_by_problem) {
    if (lines.size() == lines_of_area_max) {
      lines.push_back("`shoal status -o json` lists more.");
      break;
    }
    lines.push_back(with_nodes(nodes, problem.second));
    std::ranges::replace(lines.back(), '\n', ' ');
  }
  return lines;
}

}  // namespace

void Verdict::add(Area area, CheckState state, std::string message, std::string node) {
  findings.push_back({std::move(node), {area, state, "", std::move(message)}});
}

void Verdict::add_missing_areas(const std::string& reason) {
  for (size_t i = 0; i < area_count; ++i)
    if (std::ranges::none_of(findings, [&](auto& each) { return each.check.area == Area(i); }))
      add(Area(i), CheckState::unknown, reason);
}

CheckState Verdict::state() const {
  return worst_of(findings, [](const Finding&) { return true; });
}

CheckState Verdict::state_of(Area area) const {
  return worst_of(findings, [&](const Finding& each) { return each.check.area == area; });
}

CheckState Verdict::state_of_node(const std::string& node) const {
  return worst_of(findings, [&](const Finding& each) {
    return each.node == node && each.check.area != Area::credentials;
  });
}

bool Verdict::is_pending(Area area) const {
  return std::ranges::any_of(findings, [&](const Finding& each) {
    return each.check.area == area && each.check.state == CheckState::pending;
  });
}

std::set<std::string> Verdict::isolated_nodes() const {
  std::set<std::string> nodes;
  for (const auto& [node, check] : findings)
    if (check.part == cluster::pod_isolation_part && check.state == CheckState::failed)
      nodes.insert(node);
  return nodes;
}

std::string Verdict::summary() const {
  std::vector<std::string_view> areas;
  for (size_t i = 0; i < area_count; ++i)
    if (shown_name(state_of(Area(i))) == shown_name(state()))
      areas.push_back(cluster::area_names[i]);
  if (state() <= CheckState::ok) return "The cluster works.";
  const char* text = state() == CheckState::warning  ? "The cluster works, but needs attention"
                     : state() == CheckState::failed ? "The cluster has problems"
                                                     : "The state of the cluster is unknown";
  return fmt::format("{}: {}.", text, fmt::join(areas, ", "));
}

std::string Verdict::to_text() const {
  std::vector<TableRow> rows = {{"CHECK", "RESULT", "DETAILS"}};
  for (size_t i = 0; i < area_count; ++i) {
    std::string name(cluster::area_names[i]), result = shown_name(state_of(Area(i)));
    for (const auto& line : lines_of(*this, Area(i)))
      rows.push_back({std::exchange(name, ""), std::exchange(result, ""), line});
  }
  return format_table(rows) + "\n" + summary() + "\n";
}

json::Value Verdict::to_json() const {
  json::Value areas = json::Members{};
  for (size_t i = 0; i < area_count; ++i)
    areas.set(std::string(cluster::area_names[i]), shown_name(state_of(Area(i))));
  json::Array all;
  for (const auto& [node, check] : findings)
    all.push_back(json::Members{{"area", cluster::area_names[size_t(check.area)]},
                                {"state", cluster::check_state_names[size_t(check.state)]},
                                {"node", node},
                                {"part", check.part},
                                {"message", check.message}});
  return json::Members{{"healthy", is_healthy()}, {"areas", areas}, {"findings", all}};
}

Verdict Verdict::from_json(const json::Value& verdict) {
  Verdict parsed;
  for (const auto& each : json::list_at(verdict, "findings"))
    parsed.findings.push_back({json::text_at(each, "node"), client::parse_check(each)});
  return parsed;
}

}  // namespace shoal::health
