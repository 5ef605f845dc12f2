#include "tools/client/replicated/pool_setup.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::replicated {
namespace {

constexpr int ceph_releases_apart_max = 2;  // Ceph's own limit; also in shoal_ceph/releases.py

bool can_join(const PoolNode& node, int32_t release) {
  return node.cephRelease >= release && node.cephRelease <= release + ceph_releases_apart_max;
}

// Returns the release of Ceph that lets most of these nodes have disks; the newer one of equals.
int32_t best_release(const std::vector<PoolNode>& nodes) {
  std::pair<int64_t, int32_t> best;
  for (const PoolNode& oldest : nodes) {
    const auto joins = [&](const PoolNode& each) { return can_join(each, oldest.cephRelease); };
    best = std::max(best, {std::ranges::count_if(nodes, joins), oldest.cephRelease});
  }
  return best.second;
}

// A problem of a node refuses the whole wish only if the wish names a device of that node.
void refuse_node(const PoolWish& wish, const std::string& node, const std::string& problem,
                 NodeChecks& checks) {
  checks.problems.push_back(node + ": " + problem);
  if (wish.devices.contains(node))
    checks.verdict = {Code::conflict, node + " cannot use " + wish.devices.at(node)};
}

// Chooses the release of Ceph for a new pool, and checks that enough of the `fit` nodes can run it.
void judge_new_pool(const PoolWish& wish, const Candidates& members,
                    const std::vector<PoolNode>& fit, NodeChecks& checks) {
  const int32_t release = best_release(fit);
  checks.ceph_release = release;
  int joining = 0;
  for (const PoolNode& node : fit) {
    if (can_join(node, release))
      ++joining;
    else
      refuse_node(wish, node.name,
                  fmt::format("it has Ceph {}, but a disk in a pool with the other nodes "
                              "needs Ceph {} to {}; install a system like theirs on it",
                              node.cephRelease, release, release + ceph_releases_apart_max),
                  checks);
  }
  if (!checks.verdict.ok() || joining >= wanted_copies) return;

  for (const auto& [node, candidate] : members)
    if (candidate == Candidate::without_replica)
      checks.problems.push_back(node + ": it is a worker or a witness");
  checks.verdict = {Code::conflict,
                    fmt::format("replicated volumes need three fit nodes that are neither "
                                "workers nor witnesses, and the cluster has {}",
                                joining)};
}

}  // namespace

Result<StoragePoolSpec> wanted_spec(StoragePoolSpec spec, const PoolWish& wish,
                                    const Candidates& members) {
  if (wish.anew || spec.id.empty()) {
    const auto file_bytes = spec.fileBytes;
    spec = {};
    spec.fileBytes = file_bytes;
  }
  if (wish.file_bytes > 0) spec.fileBytes = wish.file_bytes;
  if (spec.fileBytes == 0) spec.fileBytes = file_bytes_default;
  for (const auto& [node, path] : wish.devices) {
    const auto member = members.find(node);
    if (member == members.end() && spec.id.empty())
      return Status(Code::not_found, "the cluster has no node " + node + "; see `shoal status`");
    if (member != members.end() && member->second == Candidate::without_replica)
      return Status(Code::conflict, node + " is a worker or a witness, so it cannot have a disk");
    std::erase(spec.excludedNodes, node);
    const auto known = std::ranges::find(spec.devices, node, &PoolDevice::node);
    (known == spec.devices.end() ? spec.devices.emplace_back() : *known) = {node, path};
  }
  return spec;
}

Status check_disks_are_gone(const StoragePool& pool, const Candidates& members) {
  for (const auto& node : pool.status.nodes)
    if (members.contains(node.name) &&
        std::ranges::count(pool.status.disks, node.disk, &PoolDisk::uuid))
      return {Code::conflict, node.name +
                                  " still has a disk of the pool, and --new would abandon its "
                                  "data; see `shoal storage status`. If you are sure, add --force"};
  return {};
}

NodeChecks judge_checks(const StoragePool& pool, const PoolWish& wish, const Candidates& members) {
  NodeChecks checks;
  std::vector<PoolNode> fit;
  for (const auto& [node, candidate] : members) {
    checks.has_absent |= candidate != Candidate::running;
    if (candidate == Candidate::without_replica) continue;
    if (std::ranges::count(pool.spec.excludedNodes, node)) continue;
    const auto report = std::ranges::find(pool.status.nodes, node, &PoolNode::name);
    const bool answered = candidate == Candidate::running && report != pool.status.nodes.end() &&
                          report->observedGeneration >= pool.metadata.generation;
    checks.complete &= answered || candidate == Candidate::down;
    if (answered && report->problem.empty()) {
      fit.push_back(*report);
      continue;
    }
    const char* silence = candidate == Candidate::down
                              ? "it is down; see `shoal status`"
                              : "it has not reported its check; see its log";
    refuse_node(wish, node, answered ? report->problem : silence, checks);
  }
  if (pool.spec.id.empty()) judge_new_pool(wish, members, fit, checks);
  return checks;
}

std::vector<std::string> known_problems(const StoragePool& pool) {
  std::vector<std::string> problems;
  for (const auto& node : pool.status.nodes)
    if (!node.problem.empty()) problems.push_back(node.name + ": " + node.problem);
  if (!pool.status.health.problem.empty()) problems.push_back(pool.status.health.problem);
  return problems;
}

std::string awaited_of(const StoragePool& pool, const PoolWish& wish, const Candidates& members) {
  const auto& status = pool.status;
  const Redundancy now = redundancy_of(pool, {}, status.health.checkedAt);
  if (now.monitors < wanted_copies) return "three monitors";
  for (const auto& [node, path] : wish.devices) {
    const auto works = [&name = node](const PoolDisk& disk) {
      return disk.node == name && disk.up && !disk.draining;
    };
    if (members.contains(node) && std::ranges::none_of(status.disks, works))
      return "the disk of " + node;
  }
  const bool ready = status.health.settled && status.capacityBytes > 0;
  return ready ? "" : "three copies";
}

}  // namespace shoal::replicated
