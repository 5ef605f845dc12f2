#include "tools/machines/upgrade/storage_gate.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/writer.hpp"
#include "tools/client/replicated/pool_overview.hpp"

namespace shoal::upgrade {
namespace {

constexpr Duration storage_report_gap = std::chrono::seconds(15);

bool has_storage(const ClusterState& state, const std::string& node) {
  return storage_nodes(state.pool).contains(node);
}

// `without` may be empty.
replicated::Redundancy redundancy_without(const ClusterState& state, const std::string& without) {
  auto down = storage_nodes(state.pool);
  std::erase_if(down, [&](const std::string& name) {
    return name != without && state.find(name) && state.find(name)->absence().empty();
  });
  return redundancy_of(state.pool, down, state.pool.status.health.checkedAt);
}

Status poll_pool(ClusterControl& cluster, Duration timeout,
                 const std::function<Status(const ClusterState&)>& check) {
  MonoTime next_report = cluster.now();
  return cluster.poll(timeout, [&]() -> Status {
    SHOAL_ASSIGN(const auto state, cluster.state());
    const Status status = check(state);
    if (status.ok() || cluster.now() < next_report) return status;
    next_report = cluster.now() + storage_report_gap;
    cluster.report("waiting, because " + status.message());
    return status;
  });
}

}  // namespace

Status check_storage_without(const ClusterState& state, const std::string& node) {
  if (!has_storage(state, node) || redundancy_without(state, node).serves()) return {};
  return {majority_needed, fmt::format("replicated volumes would not work without {} ({})", node,
                                       redundancy_without(state, "").text)};
}

// The clocks of two machines are never compared.
Status await_storage(ClusterControl& cluster, const std::string& node, Duration timeout) {
  std::optional<int64_t> first_s;
  return poll_pool(cluster, timeout, [&](const ClusterState& state) -> Status {
    const int64_t checked_s = state.pool.status.health.checkedAt;
    if (!first_s) first_s = checked_s;
    SHOAL_TRY(check_storage_without(state, node));
    if (!has_storage(state, node) || checked_s != first_s) return {};
    return {majority_needed, "the replicated storage has not been checked again yet"};
  });
}

Status check_storage_remains(const ClusterState& state, const std::string& node) {
  std::set<std::string> others;
  for (const auto& disk : state.pool.status.disks)
    if (disk.node != node && disk.up && state.find(disk.node) &&
        !std::ranges::count(state.pool.spec.excludedNodes, disk.node))
      others.insert(disk.node);
  if (!has_storage(state, node) || others.size() >= replicated::wanted_copies) return {};
  return {majority_needed,
          fmt::format("replicated volumes need three disks, and {} would work without {}; first "
                      "add a node with `shoal create --add --storage`",
                      others.size(), node)};
}

Status move_storage_away(ClusterControl& cluster, const std::string& node, Duration timeout) {
  SHOAL_TRY(set_excluded(cluster, node, true));
  const Status moved = poll_pool(cluster, timeout, [&](const ClusterState& state) -> Status {
    if (!has_storage(state, node)) return {};
    const auto now = redundancy_of(state.pool, {}, state.pool.status.health.checkedAt);
    return {Code::timeout, node + " still has a disk or a monitor (" + now.text + ")"};
  });
  if (moved.ok()) return {};
  return {moved.code(),
          fmt::format("{0}\nRepeat the command to wait longer. To keep {1}, remove it from "
                      "spec.excludedNodes with `kubectl edit storagepool`, and run `shoal node "
                      "maintenance {1} --end`.",
                      moved.message(), node)};
}

Status set_excluded(ClusterControl& cluster, const std::string& node, bool excluded) {
  SHOAL_ASSIGN(const auto state, cluster.state());
  auto names = state.pool.spec.excludedNodes;
  const bool was_excluded = std::erase(names, node) > 0;
  if (was_excluded == excluded || (excluded && !has_storage(state, node))) return {};
  if (excluded) names.push_back(node);
  const json::Members spec{{"excludedNodes", json::Array(names.begin(), names.end())}};
  return cluster.send("PATCH", replicated::pool_path, json::print(json::Members{{"spec", spec}}))
      .status();
}

}  // namespace shoal::upgrade
