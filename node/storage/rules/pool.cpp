#include "node/storage/rules/pool.hpp"

#include <algorithm>
#include <numeric>

#include "actors/cluster/rules/placement.hpp"
#include "schema/base/text.hpp"

namespace shoal::replicated {
namespace {

// Ceph warns when a disk is 85% full, and stops all writes at 95%.
constexpr double usable_part = 0.8;
constexpr int64_t metadata_bytes = 256 << 20;
// With more than three disks, chance gives some of them this much more than their share.
constexpr double imbalance = 1.3;

int64_t usable(int64_t disk_bytes) {
  return std::max<int64_t>(int64_t(double(disk_bytes) * usable_part) - metadata_bytes, 0);
}

bool takes_part(const PoolInput& input, const std::string& node) {
  return input.members.contains(node) && input.members.at(node).has_replica() &&
         !std::ranges::count(input.pool.spec.excludedNodes, node);
}

void add_problem(PoolHealth& health, const std::string& problem) {
  health.problem += (health.problem.empty() ? "" : "; ") + problem;
}

// Returns the nodes that could run another monitor.
std::vector<std::string> spare_nodes(const PoolInput& input, const StoragePoolStatus& status) {
  std::vector<std::string> spare;
  for (const PoolNode& node : status.nodes)
    if (takes_part(input, node.name) && !input.members.at(node.name).dead && !node.disk.empty() &&
        node.problem.empty() && !std::ranges::count(status.monitors, node.name, &PoolMonitor::node))
      spare.push_back(node.name);
  return spare;
}

void add_monitor(const PoolInput& input, const std::string& node, StoragePoolStatus& status) {
  PoolMonitor& monitor = status.monitors.emplace_back();
  monitor.name = node + "." + std::to_string(++status.lastMonitor);
  monitor.node = node;
  monitor.address = input.members.at(node).host;
}

// A monitor that is up leaves after its successor has joined. One that is down leaves first, so
// that the quorum never depends on a newcomer.
void decide_monitors(const PoolInput& input, const Observation& seen, PoolDecision& decision) {
  StoragePoolStatus& status = decision.status;
  const bool has_spare = !spare_nodes(input, status).empty();
  const auto leaves = [&](const PoolMonitor& each) {
    return !takes_part(input, each.node) || input.members.at(each.node).host != each.address ||
           (has_spare && input.long_down.contains(each.name));
  };
  const auto staying = [&] { return std::ranges::count_if(status.monitors, std::not_fn(leaves)); };
  for (PoolMonitor& joining : std::exchange(status.monitors, seen.monitors))
    if (!std::ranges::count(seen.monitors, joining.name, &PoolMonitor::name) && !joining.inQuorum &&
        !leaves(joining) && staying() < wanted_copies)
      status.monitors.push_back(std::move(joining));
  const auto in_quorum = std::ranges::count(seen.monitors, true, &PoolMonitor::inQuorum);
  for (const PoolMonitor& each : seen.monitors) {
    // After a restore of the cluster, Ceph can have newer monitors than the status.
    status.lastMonitor = std::max(
        status.lastMonitor, parse_integer<int32_t>(split_at(each.name, '.').back()).value_or(0));
    if ((leaves(each) || staying() > wanted_copies) &&
        (!each.inQuorum || in_quorum > wanted_copies))
      decision.changes.remove_monitor = each.name;
  }
  const auto spare = spare_nodes(input, status);
  if (decision.changes.remove_monitor.empty() && staying() < wanted_copies && !spare.empty() &&
      std::ssize(status.monitors) == in_quorum)
    add_monitor(input, spare.front(), status);
}

bool is_abandoned(const PoolInput& input, const PoolDisk& disk) {
  return !takes_part(input, disk.node) ||
         !std::ranges::count(input.pool.status.nodes, disk.uuid, &PoolNode::disk);
}

// Data moves only to disks that have room for all volumes at their full size.
void decide_disks(const PoolInput& input, PoolDecision& decision) {
  auto& [status, changes] = decision;
  std::vector<int64_t> sizes;  // of the disks that can take data
  for (const PoolDisk& disk : status.disks)
    if (disk.up && !disk.draining && !is_abandoned(input, disk)) sizes.push_back(disk.bytes);
  const bool has_room = expected_capacity(sizes) >= std::max<int64_t>(input.reserved_bytes, 1);
  for (const PoolDisk& disk : status.disks) {
    const bool abandoned = is_abandoned(input, disk);
    if (disk.draining && abandoned) {
      if (status.health.settled) changes.purge_disk = disk.uuid;
    } else if (disk.draining && disk.up) {
      if (sizes.size() >= wanted_copies || usable(disk.bytes) >= input.reserved_bytes)
        changes.weights[disk.uuid] = disk.bytes;
      else
        add_problem(status.health, "the disk of " + disk.node + " is too small for the volumes");
    } else if (!disk.draining && (abandoned || input.long_down.contains(disk.uuid))) {
      if (has_room)
        changes.weights[disk.uuid] = 0;
      else
        add_problem(status.health,
                    "no three other disks have room for the data of " + disk.node + "; add a node");
    }
  }
  if (!changes.weights.empty()) status.health.settled = false;
}

// The fullest disk limits the pool.
int64_t measured_capacity(const Observation& seen) {
  std::optional<int64_t> capacity;
  for (const PoolDisk& disk : seen.disks)
    if (const auto share = seen.shares.find(disk.uuid); share != seen.shares.end() && share->second)
      capacity = std::min(capacity.value_or(INT64_MAX),
                          int64_t(double(usable(disk.bytes)) / share->second));
  return capacity.value_or(0);
}

}  // namespace

int64_t expected_capacity(std::vector<int64_t> disk_bytes) {
  if (disk_bytes.size() < wanted_copies) return 0;
  std::ranges::transform(disk_bytes, disk_bytes.begin(), usable);
  std::ranges::sort(disk_bytes, std::greater());
  const int64_t sum = std::accumulate(disk_bytes.begin(), disk_bytes.end(), int64_t(0));
  // A disk holds at most one copy of anything, however large it is.
  const int64_t balanced =
      std::min({sum / 3, (sum - disk_bytes[0]) / 2, sum - disk_bytes[0] - disk_bytes[1]});
  return std::max(disk_bytes.back(), int64_t(double(balanced) / imbalance));
}

PoolDecision decide_pool(const PoolInput& input, const Observation& seen) {
  PoolDecision decision{input.pool.status};
  StoragePoolStatus& status = decision.status;
  std::erase_if(status.nodes, [&](const PoolNode& node) {
    return !input.members.contains(node.name) || !input.members.at(node.name).has_replica();
  });
  status.health = seen.health;
  if (const auto spare = spare_nodes(input, status);
      status.monitors.empty() && spare.size() >= wanted_copies)
    for (int i = 0; i < wanted_copies; ++i) add_monitor(input, spare[i], status);
  if (seen.monitors.empty()) {
    for (PoolMonitor& monitor : status.monitors) monitor.inQuorum = false;
    return decision;
  }
  status.formed = true;
  for (const PoolDisk& before : std::exchange(status.disks, seen.disks))
    for (PoolDisk& disk : status.disks)
      if (disk.uuid == before.uuid && disk.bytes == 0) disk.bytes = before.bytes;
  decide_monitors(input, seen, decision);
  decide_disks(input, decision);
  // While data moves, the pool promises no more than before.
  if (const int64_t capacity = measured_capacity(seen); capacity > 0)
    status.capacityBytes =
        status.health.settled ? capacity : std::min(capacity, status.capacityBytes);
  if (input.reserved_bytes > status.capacityBytes)
    add_problem(status.health, "the volumes could outgrow the disks; add a node");
  return decision;
}

std::string pool_host(const StoragePool& pool, const cluster::Members& members) {
  std::vector<NodeName> able, others;
  const auto live = cluster::shard_hosts(members);
  for (const PoolNode& node : pool.status.nodes)
    if (!node.disk.empty() && std::ranges::count(live, node.name))
      (node.problem.empty() ? able : others).push_back(node.name);
  return cluster::host_of(pool_name, able.empty() ? others : able);
}

}  // namespace shoal::replicated
