#include "tools/machines/upgrade/absence.hpp"

#include <fmt/format.h>

#include "actors/cluster/rules/planned_restart.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::upgrade {
namespace {

Status unless_missing(const Status& status) {
  return status.code() == Code::not_found ? Status() : status;
}

std::string stand_in_path(const std::string& node) {
  return fmt::format("{}/{}", stand_ins_path, stand_in_name(node));
}

// An empty value removes the annotation. `spec` continues the patch of a Node.
Status set_mark(ClusterControl& cluster, const std::string& node, std::string_view key,
                const std::string& value, const std::string& spec = "") {
  const auto annotations = fmt::format(R"("annotations":{{"{}":{}}})", key,
                                       value.empty() ? "null" : json::print(json::Value(value)));
  const auto patch = [&](const std::string& path, const std::string& rest) {
    return cluster.send("PATCH", path, fmt::format(R"({{"metadata":{{{}}}{}}})", annotations, rest))
        .status();
  };
  Status status = patch(node_path(node), spec);
  if (status.code() == Code::not_found) status = patch(stand_in_path(node), "");
  if (status.code() != Code::not_found || value.empty()) return unless_missing(status);
  const auto stand_in = fmt::format(
      R"({{"apiVersion":"v1","kind":"ConfigMap","metadata":{{"name":"{}","labels":{{"{}":"true"}},{}}}}})",
      stand_in_name(node), stand_in_label, annotations);
  return cluster.send("POST", std::string(stand_ins_path), stand_in).status();
}

}  // namespace

Status mark_maintenance(ClusterControl& cluster, const std::string& node, bool marked,
                        bool cordoned) {
  return set_mark(cluster, node, maintenance_annotation, marked ? "true" : "",
                  fmt::format(R"(,"spec":{{"unschedulable":{}}})", cordoned));
}

Status mark_restart(ClusterControl& cluster, const std::string& node, const std::string& plan) {
  return set_mark(cluster, node, cluster::planned_restart_annotation, plan);
}

Status delete_stand_in(ClusterControl& cluster, const std::string& node) {
  return unless_missing(cluster.send("DELETE", stand_in_path(node)).status());
}

Status mark_when_safe(ClusterControl& cluster, Duration timeout,
                      const std::function<Status(const ClusterState&)>& check,
                      const std::function<Status(bool marked)>& mark) {
  const auto check_now = [&] {
    const auto state = cluster.state();
    return state.ok() ? check(*state) : state.status();
  };
  return cluster.poll(timeout, [&]() -> Status {
    SHOAL_TRY(check_now());
    SHOAL_TRY(mark(true));
    const Status status = check_now();
    if (!status.ok()) SHOAL_TRY(mark(false));
    return status;
  });
}

}  // namespace shoal::upgrade
