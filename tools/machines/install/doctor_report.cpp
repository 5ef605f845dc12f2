#include "tools/machines/install/doctor_report.hpp"

#include <fmt/format.h>

#include "node/operations/doctor/rules/ranges.hpp"
#include "schema/base/escaping.hpp"
#include "schema/base/json/lookup.hpp"

namespace shoal::install {
namespace {

constexpr const char* pod_range = "cluster-cidr";
constexpr const char* service_range = "service-cluster-ip-range";

bool is_true(const json::Value& object, std::string_view key) {
  return json::at(object, key) == json::Value(true);
}

}  // namespace

std::string doctor_script(const Settings& settings, const std::vector<std::string>& peers) {
  std::string replaced = "init|join|token-file", flags;
  for (const auto& setting : settings) replaced += "|" + setting.name;
  for (const std::string name : {pod_range, service_range})
    if (const auto value = value_of(settings, name); !value.empty())
      flags += " " + shell_quoted("--" + name + "=" + value);
  for (const auto& peer : peers) flags += " --peer=" + peer;
  return fmt::format(R"sh(file=$(mktemp -p /run); trap 'rm -f "$file"' EXIT
{{ grep -vE {} /etc/shoal/shoald.conf || true; printf %s {}; }} > "$file"
shoal doctor -o json --config "$file" --advertise {}{})sh",
                     shell_quoted("^ *(" + replaced + ") *="),
                     shell_quoted(with_settings("", settings)),
                     shell_quoted(value_of(settings, "advertise")), flags);
}

Result<DoctorReport> read_doctor_report(const remote::Finished& finished) {
  const json::Value tree = json::parse_or_null(finished.out);
  if (finished.exit_code > 1 || !tree.find("findings"))
    return Status(Code::internal, "cannot check the machine: " + finished.complaint());
  DoctorReport report;
  report.needs_vxlan = is_true(tree, "needsVxlan");
  for (const auto& network : json::list_at(tree, "networks"))
    if (const auto range = parse_ipv4_range(network.text_or_empty()))
      report.networks.push_back(*range);
  for (const auto& finding : json::list_at(tree, "findings")) {
    const bool of_containerd = json::text_at(finding, "check") == "containerd";
    const std::string level = json::text_at(finding, "level"), fix = json::text_at(finding, "fix");
    const std::string text = json::text_at(finding, "message") + (fix.empty() ? "" : "\n  " + fix);
    if (level == "error")
      (of_containerd ? report.containerd_errors : report.errors).push_back(text);
    report.misses_peer |= level == "error" && json::text_at(finding, "check") == "peers";
    if (level == "warning") report.warnings.push_back(text);
  }
  return report;
}

Status add_free_ranges(const std::vector<Ipv4Range>& networks, Settings& settings) {
  auto taken = networks;
  for (const char* name : {pod_range, service_range})
    if (const auto given = parse_ipv4_range(value_of(settings, name))) taken.push_back(*given);
  if (taken.size() == networks.size() + 2) return {};
  SHOAL_ASSIGN(const auto chosen, doctor::choose_ranges(taken));
  if (value_of(settings, pod_range).empty())
    settings.push_back({pod_range, chosen.pods.to_string()});
  if (value_of(settings, service_range).empty())
    settings.push_back({service_range, chosen.services.to_string()});
  return {};
}

}  // namespace shoal::install
