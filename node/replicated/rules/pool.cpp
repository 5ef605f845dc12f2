#include "node/replicated/rules/pool.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "actors/cluster/rules/placement.hpp"
#include "node/replicated/rules/sick_disks.hpp"
#include "schema/base/text.hpp"

namespace shoal::replicated {
namespace {

// Ceph warns when a disk is 85% full, and stops all writes at 95%.
constexpr double usable_part = 0.8;
constexpr int64_t metadata_bytes = 256 << 20;
// With more than three disks, chance gives some of them this much more than their share.
constexpr double imbalance = 1.3;
constexpr int placement_groups = 32;  // as in shoal_ceph/cluster.py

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

// Returns the nodes that could run another monitor. Those with the newest Ceph come first, because
// monitors refuse one that is older than all of them.
std::vector<std::string> spare_nodes(const PoolInput& input, const StoragePoolStatus& status) {
  std::vector<std::string> spare;
  auto nodes = status.nodes;
  std::ranges::stable_sort(nodes, std::greater(), &PoolNode::cephRelease);
  for (const PoolNode& node : nodes)
    if (takes_part(input, node.name) && !input.members.at(node.name).dead && !node.disk.empty() &&
        node.name != status.isolated && node.problem.empty() &&
        !std::ranges::count(status.monitors, node.name, &PoolMonitor::node))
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
// that the quorum never depends on a newcomer. Its own node can get the successor.
void decide_monitors(const PoolInput& input, const Observation& seen, PoolDecision& decision) {
  StoragePoolStatus& status = decision.status;
  const bool has_spare = !spare_nodes(input, status).empty();
  const auto leaves = [&](const PoolMonitor& each) {
    return !takes_part(input, each.node) || input.members.at(each.node).host != each.address ||
           (input.long_down.contains(each.name) &&
            (has_spare || !input.members.at(each.node).dead));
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

// By chance, a small disk can get several times its share of the placement groups.
bool is_large_enough(int64_t bytes, const std::vector<int64_t>& others, int64_t reserved_bytes) {
  if (others.size() < wanted_copies) return usable(bytes) >= reserved_bytes;
  const double groups = placement_groups * wanted_copies * double(bytes) /
                        std::accumulate(others.begin(), others.end(), double(bytes));
  const double share_max = std::min((groups + 3 * std::sqrt(groups) + 1) / placement_groups, 1.0);
  return std::ranges::count_if(others, [&](int64_t each) { return each > bytes; }) <
             wanted_copies ||
         double(usable(bytes)) >= share_max * double(reserved_bytes);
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
    } else if (disk.draining && disk.up && disk.bytes > 0) {
      if (is_large_enough(disk.bytes, sizes, input.reserved_bytes))
        changes.weights[disk.uuid] = disk.bytes;
      else
        add_problem(status.health, "the disk of " + disk.node +
                                       " is too small for the volumes; add the node to "
                                       "spec.excludedNodes of the StoragePool");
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

// Returns both ends of each broken link between running nodes.
std::multiset<std::string> ends_of_broken_links(const StoragePool& pool,
                                                const cluster::Members& members) {
  const auto runs = [&](const std::string& node) {
    return members.contains(node) && !members.at(node).dead;
  };
  std::multiset<std::string> ends;
  for (const PoolNode& node : pool.status.nodes)
    for (const std::string& other : node.unreachable)
      if (runs(node.name) && !members.at(node.name).stalled && runs(other))
        ends.insert({node.name, other});
  return ends;
}

// Ceph keeps both disks up while a third one reaches them, and then all volumes wait.
void decide_isolation(const PoolInput& input, StoragePoolStatus& status) {
  const auto ends = ends_of_broken_links(input.pool, input.members);
  if (ends.empty()) return status.isolated.clear();
  status.isolated = std::ranges::max(ends, {}, [&](const std::string& node) {
    const bool has_bad_disk = std::ranges::any_of(status.nodes, [&](const PoolNode& each) {
      return each.name == node && !each.problem.empty();
    });
    return std::tuple(ends.count(node), has_bad_disk, input.members.at(node).stalled,
                      node == status.isolated, -int64_t(input.writers.count(node)));
  });
  status.health.settled = false;
  add_problem(status.health,
              status.isolated +
                  " cannot reach all other disks, so its own is not "
                  "used, and the volumes of its pods wait; repair the network, or stop that node");
}

// Returns the best nodes that could be the host.
std::vector<NodeName> host_candidates(const StoragePool& pool, const cluster::Members& members) {
  std::map<int, std::vector<NodeName>> by_troubles;
  const auto live = cluster::shard_hosts(members);
  const auto ends = ends_of_broken_links(pool, members);
  for (const PoolNode& node : pool.status.nodes)
    if (!node.disk.empty() && std::ranges::count(live, node.name))
      by_troubles[!node.problem.empty() + ends.contains(node.name)].push_back(node.name);
  return by_troubles.empty() ? std::vector<NodeName>() : by_troubles.begin()->second;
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
  decide_isolation(input, status);
  status.host = input.host;
  if (seen.monitors.empty()) {
    const auto hosts = host_candidates(input.pool, input.members);
    if (const auto own = std::ranges::find(hosts, input.host);
        own != hosts.end() && !input.pool.status.monitors.empty())
      status.host = own + 1 == hosts.end() ? hosts.front() : own[1];
    for (PoolMonitor& monitor : status.monitors) monitor.inQuorum = false;
    for (const auto& part : sick_parts(status)) add_problem(status.health, part);
    return decision;
  }
  status.formed = true;
  for (const PoolDisk& before : std::exchange(status.disks, seen.disks))
    for (PoolDisk& disk : status.disks)
      if (disk.uuid == before.uuid && disk.bytes == 0) disk.bytes = before.bytes;
  judge_disks(input.pool.status.disks, status);
  for (const auto& part : sick_parts(status)) add_problem(status.health, part);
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
  const auto hosts = host_candidates(pool, members);
  if (std::ranges::count(hosts, pool.status.host)) return pool.status.host;
  return hosts.empty() ? "" : hosts.front();
}

}  // namespace shoal::replicated
