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
constexpr Duration peering_time_max = 60s;  // it normally takes about a second

int64_t usable(int64_t disk_bytes) {
  return std::max<int64_t>(int64_t(double(disk_bytes) * usable_part) - metadata_bytes, 0);
}

bool is_replica(const cluster::Members& members, const std::string& node) {
  return members.contains(node) && members.at(node).has_replica();
}

bool is_running(const cluster::Members& members, const std::string& node) {
  return members.contains(node) && !members.at(node).dead;
}

bool takes_part(const PoolInput& input, const std::string& node) {
  const bool is_excluded = std::ranges::count(input.pool.spec.excludedNodes, node) > 0;
  return is_replica(input.members, node) && !is_excluded;
}

void add_problem(PoolHealth& health, const std::string& problem) {
  if (!health.problem.empty()) health.problem += "; ";
  health.problem += problem;
}

void report_sick_parts(StoragePoolStatus& status) {
  for (const std::string& part : sick_parts(status)) add_problem(status.health, part);
}

// ---- Monitors

// Returns the nodes that could run another monitor. Those with the newest Ceph come first, because
// monitors refuse one that is older than all of them.
std::vector<std::string> spare_nodes(const PoolInput& input, const StoragePoolStatus& status) {
  auto nodes = status.nodes;
  std::ranges::stable_sort(nodes, std::greater(), &PoolNode::cephRelease);

  std::vector<std::string> spare;
  for (const PoolNode& node : nodes) {
    const bool is_available = takes_part(input, node.name) && is_running(input.members, node.name);
    const bool works = !node.disk.empty() && node.problem.empty() && node.name != status.isolated;
    const bool has_monitor = std::ranges::count(status.monitors, node.name, &PoolMonitor::node) > 0;
    if (is_available && works && !has_monitor) spare.push_back(node.name);
  }
  return spare;
}

void add_monitor(const PoolInput& input, const std::string& node, StoragePoolStatus& status) {
  ++status.lastMonitor;
  PoolMonitor& monitor = status.monitors.emplace_back();
  monitor.name = node + "." + std::to_string(status.lastMonitor);
  monitor.node = node;
  monitor.address = input.members.at(node).host;
}

void add_first_monitors(const PoolInput& input, StoragePoolStatus& status) {
  const auto spare = spare_nodes(input, status);
  if (spare.size() < wanted_copies) return;
  for (int index = 0; index < wanted_copies; ++index) add_monitor(input, spare[index], status);
}

// Says which monitors must leave.
struct Departures {
  const PoolInput& input;
  bool has_spare_node = false;

  bool leaves(const PoolMonitor& monitor) const {
    if (!takes_part(input, monitor.node)) return true;
    const cluster::Member& member = input.members.at(monitor.node);
    if (member.host != monitor.address) return true;
    // A monitor that is down on a running node is damaged, and that node can get its successor.
    return input.long_down.contains(monitor.name) && (has_spare_node || !member.dead);
  }

  int count_staying(const std::vector<PoolMonitor>& monitors) const {
    return int(std::ranges::count_if(monitors, [&](const auto& each) { return !leaves(each); }));
  }
};

// A monitor that is up leaves after its successor has joined. One that is down leaves first, so
// that the quorum never depends on a newcomer.
void decide_monitors(const PoolInput& input, const Observation& seen, PoolDecision& decision) {
  StoragePoolStatus& status = decision.status;
  const Departures departures{input, !spare_nodes(input, status).empty()};

  // The status lists the members of Ceph, and those that are still wanted but have not joined yet.
  const std::vector<PoolMonitor> listed = std::exchange(status.monitors, seen.monitors);
  for (const PoolMonitor& monitor : listed) {
    const bool is_member = std::ranges::count(seen.monitors, monitor.name, &PoolMonitor::name) > 0;
    const bool is_joining = !is_member && !monitor.inQuorum && !departures.leaves(monitor);
    if (is_joining && departures.count_staying(status.monitors) < wanted_copies)
      status.monitors.push_back(monitor);
  }

  // After a restore of the cluster, Ceph can have newer monitors than the status.
  for (const PoolMonitor& monitor : seen.monitors) {
    const auto number = parse_integer<int32_t>(split_at(monitor.name, '.').back());
    status.lastMonitor = std::max(status.lastMonitor, number.value_or(0));
  }

  const int staying = departures.count_staying(status.monitors);
  const auto in_quorum = std::ranges::count_if(seen.monitors, &PoolMonitor::inQuorum);
  for (const PoolMonitor& monitor : seen.monitors) {
    const bool is_unwanted = departures.leaves(monitor) || staying > wanted_copies;
    const bool is_dispensable = !monitor.inQuorum || in_quorum > wanted_copies;
    if (is_unwanted && is_dispensable) decision.changes.remove_monitor = monitor.name;
  }

  const auto spare = spare_nodes(input, status);
  const bool is_stable =
      decision.changes.remove_monitor.empty() && std::ssize(status.monitors) == in_quorum;
  if (is_stable && staying < wanted_copies && !spare.empty())
    add_monitor(input, spare.front(), status);
}

// ---- Disks

// Whether its node has left the pool, or has another disk by now.
bool is_abandoned(const PoolInput& input, const PoolDisk& disk) {
  const bool is_reported =
      std::ranges::count(input.pool.status.nodes, disk.uuid, &PoolNode::disk) > 0;
  return !takes_part(input, disk.node) || !is_reported;
}

// A purged disk is erased. A disk that is only down is never purged, because it may return.
bool may_purge(const PoolInput& input, const PoolDisk& disk, const PoolHealth& health) {
  return is_abandoned(input, disk) && disk.draining && health.settled;
}

// Whether a new disk can hold its share of the volumes beside the other disks.
bool is_large_enough(int64_t bytes, const std::vector<int64_t>& others, int64_t reserved_bytes) {
  if (others.size() < wanted_copies) return usable(bytes) >= reserved_bytes;
  const auto larger = std::ranges::count_if(others, [&](int64_t other) { return other > bytes; });
  if (larger < wanted_copies) return true;

  // By chance, a small disk can get several times its share of the placement groups. The bound is
  // three standard deviations above the mean.
  const double total_bytes = std::accumulate(others.begin(), others.end(), double(bytes));
  const double groups = placement_groups * wanted_copies * double(bytes) / total_bytes;
  const double share_max = std::min((groups + 3 * std::sqrt(groups) + 1) / placement_groups, 1.0);
  return double(usable(bytes)) >= share_max * double(reserved_bytes);
}

// Data moves only to disks that have room for all volumes at their full size.
void decide_disks(const PoolInput& input, PoolDecision& decision) {
  StoragePoolStatus& status = decision.status;
  PoolChanges& changes = decision.changes;
  std::vector<int64_t> sizes;  // of the disks that can take data
  for (const PoolDisk& disk : status.disks)
    if (disk.up && !disk.draining && !is_abandoned(input, disk)) sizes.push_back(disk.bytes);
  const bool has_room = expected_capacity(sizes) >= std::max<int64_t>(input.reserved_bytes, 1);

  for (const PoolDisk& disk : status.disks) {
    const bool abandoned = is_abandoned(input, disk);
    const bool awaits_data = disk.draining && !abandoned && disk.up && disk.bytes > 0;
    const bool must_drain = !disk.draining && (abandoned || input.long_down.contains(disk.uuid));
    if (may_purge(input, disk, status.health)) {
      changes.purge_disk = disk.uuid;
    } else if (awaits_data && is_large_enough(disk.bytes, sizes, input.reserved_bytes)) {
      changes.weights[disk.uuid] = disk.bytes;
    } else if (awaits_data) {
      add_problem(status.health, "the disk of " + disk.node +
                                     " is too small for the volumes; add the node to "
                                     "spec.excludedNodes of the StoragePool");
    } else if (must_drain && has_room) {
      changes.weights[disk.uuid] = 0;
    } else if (must_drain) {
      add_problem(status.health,
                  "no three other disks have room for the data of " + disk.node + "; add a node");
    }
  }
  if (!changes.weights.empty()) status.health.settled = false;
}

// A disk that is down reports no size, so it keeps its last one.
void update_disks(const PoolInput& input, const Observation& seen, StoragePoolStatus& status) {
  const std::vector<PoolDisk>& before = input.pool.status.disks;
  status.disks = seen.disks;
  for (PoolDisk& disk : status.disks) {
    const auto old = std::ranges::find(before, disk.uuid, &PoolDisk::uuid);
    if (disk.bytes == 0 && old != before.end()) disk.bytes = old->bytes;
  }
  judge_disks(before, status);
}

// The fullest disk limits the pool. Returns 0 if that is unknown.
int64_t measured_capacity(const Observation& seen) {
  std::optional<int64_t> capacity;
  for (const PoolDisk& disk : seen.disks) {
    const auto share = seen.shares.find(disk.uuid);
    if (share == seen.shares.end() || share->second == 0) continue;
    const auto limit = int64_t(double(usable(disk.bytes)) / share->second);
    capacity = std::min(capacity.value_or(limit), limit);
  }
  return capacity.value_or(0);
}

void decide_capacity(const PoolInput& input, const Observation& seen, StoragePoolStatus& status) {
  const int64_t capacity = measured_capacity(seen);
  // While data moves, the pool promises no more than before.
  if (capacity > 0)
    status.capacityBytes =
        status.health.settled ? capacity : std::min(capacity, status.capacityBytes);
  if (input.reserved_bytes > status.capacityBytes)
    add_problem(status.health, "the volumes could outgrow the disks; add a node");
}

// ---- Links and the host

// Returns both ends of each broken link between running nodes.
std::multiset<std::string> ends_of_broken_links(const StoragePool& pool,
                                                const cluster::Members& members) {
  std::multiset<std::string> ends;
  for (const PoolNode& node : pool.status.nodes) {
    const bool report_is_current = is_running(members, node.name) && !members.at(node.name).stalled;
    for (const std::string& other : node.unreachable)
      if (report_is_current && is_running(members, other)) ends.insert({node.name, other});
  }
  return ends;
}

// The reasons to isolate a node, the strongest first. The node with the greatest value is chosen.
struct IsolationRank {
  size_t broken_links = 0;
  bool has_bad_disk = false;
  bool is_stalled = false;
  bool is_isolated = false;   // so the choice does not alternate
  int64_t minus_writers = 0;  // the volumes that are attached there will wait
  auto operator<=>(const IsolationRank&) const = default;
};

// Ceph keeps both disks up while a third one reaches them, and then all volumes wait.
void decide_isolation(const PoolInput& input, StoragePoolStatus& status) {
  const auto ends = ends_of_broken_links(input.pool, input.members);
  if (ends.empty()) return status.isolated.clear();

  const auto rank_of = [&](const std::string& name) {
    const auto node = std::ranges::find(status.nodes, name, &PoolNode::name);
    return IsolationRank{.broken_links = ends.count(name),
                         .has_bad_disk = node != status.nodes.end() && !node->problem.empty(),
                         .is_stalled = input.members.at(name).stalled,
                         .is_isolated = name == status.isolated,
                         .minus_writers = -int64_t(input.writers.count(name))};
  };
  status.isolated = std::ranges::max(ends, {}, rank_of);
  status.health.settled = false;
  add_problem(status.health,
              status.isolated +
                  " cannot reach all other disks, so its own is not "
                  "used, and the volumes of its pods wait; repair the network, or stop that node");
}

// Returns the nodes that could be the host, and have the fewest troubles.
std::vector<NodeName> host_candidates(const StoragePool& pool, const cluster::Members& members) {
  const auto live = cluster::shard_hosts(members);
  const auto ends = ends_of_broken_links(pool, members);

  std::map<int, std::vector<NodeName>> by_troubles;
  for (const PoolNode& node : pool.status.nodes) {
    if (node.disk.empty() || std::ranges::count(live, node.name) == 0) continue;
    const int troubles = int(!node.problem.empty()) + int(ends.contains(node.name));
    by_troubles[troubles].push_back(node.name);
  }
  return by_troubles.empty() ? std::vector<NodeName>() : by_troubles.begin()->second;
}

// The candidates take turns until one of them reaches Ceph.
NodeName host_after_failed_check(const PoolInput& input) {
  const auto hosts = host_candidates(input.pool, input.members);
  const auto own = std::ranges::find(hosts, input.host);
  if (own == hosts.end()) return input.host;
  const auto next = std::next(own);
  return next == hosts.end() ? hosts.front() : *next;
}

}  // namespace

int64_t expected_capacity(std::vector<int64_t> disk_bytes) {
  if (disk_bytes.size() < wanted_copies) return 0;
  std::ranges::transform(disk_bytes, disk_bytes.begin(), usable);
  std::ranges::sort(disk_bytes, std::greater());

  // A disk holds at most one copy of anything, however large it is. So the disks beside the largest
  // one must hold two copies, and those beside the two largest must hold one.
  const int64_t sum = std::accumulate(disk_bytes.begin(), disk_bytes.end(), int64_t(0));
  const int64_t balanced =
      std::min({sum / 3, (sum - disk_bytes[0]) / 2, sum - disk_bytes[0] - disk_bytes[1]});
  return std::max(disk_bytes.back(), int64_t(double(balanced) / imbalance));
}

bool removals_are_safe(const PoolInput& input, const Observation& seen,
                       const PoolDecision& decision) {
  const PoolChanges& changes = decision.changes;
  if (!changes.purge_disk.empty()) {
    const auto disk = std::ranges::find(seen.disks, changes.purge_disk, &PoolDisk::uuid);
    if (disk == seen.disks.end() || !may_purge(input, *disk, seen.health)) return false;
  }
  if (changes.remove_monitor.empty()) return true;

  const auto monitor = std::ranges::find(seen.monitors, changes.remove_monitor, &PoolMonitor::name);
  if (monitor == seen.monitors.end()) return false;
  const auto in_quorum = std::ranges::count_if(seen.monitors, &PoolMonitor::inQuorum);
  return !monitor->inQuorum || in_quorum > wanted_copies;
}

PoolDecision decide_pool(const PoolInput& input, const Observation& seen) {
  PoolDecision decision{input.pool.status};
  StoragePoolStatus& status = decision.status;
  std::erase_if(status.nodes,
                [&](const PoolNode& node) { return !is_replica(input.members, node.name); });
  status.health = seen.health;
  status.host = input.host;

  const bool had_monitors = !status.monitors.empty();
  if (!had_monitors) add_first_monitors(input, status);
  decide_isolation(input, status);

  const bool has_answered = !seen.monitors.empty();
  if (!has_answered) {
    if (had_monitors) status.host = host_after_failed_check(input);
    for (PoolMonitor& monitor : status.monitors) monitor.inQuorum = false;
    report_sick_parts(status);
    return decision;
  }

  status.formed = true;
  update_disks(input, seen, status);
  report_sick_parts(status);
  decide_monitors(input, seen, decision);
  decide_disks(input, decision);
  decide_capacity(input, seen, status);
  return decision;
}

std::string pool_host(const StoragePool& pool, const cluster::Members& members) {
  const auto hosts = host_candidates(pool, members);
  if (std::ranges::count(hosts, pool.status.host) > 0) return pool.status.host;
  return hosts.empty() ? "" : hosts.front();
}

// A report omits the groups that have not answered, so only a settled pool ends all peerings.
void note_peerings(Peerings& peerings, const PoolReport& report, MonoTime now) {
  if (report.health.settled) peerings.clear();
  for (const Peering& peering : report.peerings) {
    SeenPeering& seen = peerings[peering.group];
    if (seen.began != peering.began) seen = {.began = peering.began, .first_seen = now};
  }
}

std::vector<Peering> stuck_peerings(const Peerings& peerings, MonoTime now) {
  std::vector<Peering> stuck;
  for (const auto& [group, seen] : peerings)
    if (now - seen.first_seen > peering_time_max)
      stuck.push_back({.group = group, .began = seen.began});
  return stuck;
}

}  // namespace shoal::replicated
