#include "tools/machines/upgrade/plan.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::upgrade {
namespace {

constexpr uint64_t spare_bytes = 128 << 20;
constexpr Duration first_health_wait = std::chrono::seconds(10);

Result<Target> open_target(const Request& request, const std::string& destination,
                           const std::string& cluster_id) {
  auto machine = request.connect(destination);
  SHOAL_TRY(about(destination, machine.status()));
  auto found = (*machine)->inspect();
  SHOAL_TRY(about(destination, found.status()));
  if (found->node.empty() || found->cluster != cluster_id)
    return Status(Code::conflict, destination + " is not a node of this cluster");
  return Target{std::move(*machine), std::move(*found)};
}

Result<std::vector<Target>> open_targets(ClusterControl& cluster, const Request& request,
                                         const ClusterState& state) {
  SHOAL_ASSIGN(const auto id, cluster.id());
  std::vector<Target> targets;
  const auto wanted = [&](const std::string& name) {
    return !request.skipped.contains(name) && !std::ranges::count(targets, name, &Target::name);
  };
  for (const auto& destination : request.destinations) {
    SHOAL_ASSIGN(auto target, open_target(request, destination, id));
    if (!state.find(target.name()))
      return Status(Code::conflict, destination + " is no longer a member of this cluster");
    if (wanted(target.name())) targets.push_back(std::move(target));
  }
  for (const auto& node : state.nodes) {
    if (!wanted(node.name)) continue;
    auto target = open_target(request, destination_of(node), id);
    if (target.ok() && target->name() != node.name)
      target = Status(Code::conflict, destination_of(node) + " is the node " + target->name());
    if (!target.ok())
      return Status(Code::unavailable,
                    fmt::format("{0}\nName an ssh destination for the node {1} after the package, "
                                "or leave it out with --skip {1}",
                                target.status().message(), node.name));
    targets.push_back(std::move(*target));
  }
  return targets;
}

Status check_machine(const MachineStatus& machine, const remote::Package& package) {
  const auto refuse = [&](const std::string& why) {
    return Status(Code::conflict, machine.node + " " + why);
  };
  if (machine.version.empty() && machine.progress.stage != Progress::installing)
    return refuse("has no complete installation of the package shoal to go back to");
  // Both packages, and the files of one while it is saved or unpacked.
  const uint64_t needed = 2 * package.size_bytes + package.installed_bytes + spare_bytes;
  if (machine.free_bytes < needed && !has_package(machine, package))
    return refuse(fmt::format("has {} MiB free in /usr or /var/cache, and the upgrade needs {} MiB",
                              machine.free_bytes >> 20, needed >> 20));
  return {};
}

}  // namespace

Status about(const std::string& subject, const Status& status) {
  return status.ok() ? status : Status(status.code(), subject + ": " + status.message());
}

bool has_package(const MachineStatus& machine, const remote::Package& package) {
  if (machine.version != package.version) return false;
  // Without the record of an upgrade, only the version says which package the machine has.
  return machine.progress.stage == Progress::none ||
         (machine.progress.digest == package.sha256 &&
          machine.progress.stage >= Progress::installed);
}

bool can_go_back(const Progress& progress, const ClusterState& state) {
  return state.level_held && state.level <= progress.level;
}

bool is_released(const Progress& progress, const ClusterState& state) {
  return progress.stage == Progress::installed && !can_go_back(progress, state);
}

ClusterState without_own_marks(ClusterState state, const std::vector<Target>& targets) {
  for (auto& node : state.nodes)
    for (const auto& target : targets)
      if (target.name() == node.name && target.found.progress.stage == Progress::installing)
        node.restarting = false;
  return state;
}

std::set<std::string> outdated_workers(const ClusterState& state,
                                       const std::vector<Target>& targets) {
  std::set<std::string> outdated;
  bool begun = false;
  for (const auto& target : targets) {
    const NodeState* node = state.find(target.name());
    begun |= target.found.progress.stage == Progress::installing ||
             has_package(target.found, target.package);
    if (node && node->worker && !has_package(target.found, target.package))
      outdated.insert(node->name);
  }
  return begun ? outdated : std::set<std::string>();
}

Status check_restart(const ClusterState& state, const std::string& node,
                     const std::set<std::string>& excused) {
  for (const auto& each : state.nodes)
    if (!each.trouble.empty() && !excused.contains(each.name))
      return {Code::conflict,
              fmt::format("{0} {1}; repair it, remove it with `shoal node remove {0}`, or leave it "
                          "out with --skip {0}",
                          each.name, each.trouble)};
  return excused.contains(node) ? check_majority_for_repair(state, node)
                                : check_majority_for_restart(state, node);
}

Status check_majority_for_restart(const ClusterState& state, const std::string& node) {
  return state.has_one_voter() ? Status() : state.check_majority_without(node);
}

Damage damage_of(const ClusterState& state, const std::string& node) {
  const NodeState* found = state.find(node);
  if (!found) return Damage::none;
  if (!found->follows && (found->stalled || !found->connected)) return Damage::without_vote;
  return found->stalled ? Damage::stalled : Damage::none;
}

Status check_majority_for_repair(ClusterState state, const std::string& node) {
  const Damage damage = damage_of(state, node);
  if (damage == Damage::without_vote) return {};
  if (damage == Damage::stalled)
    for (auto& each : state.nodes) each.stalled = false;
  return check_majority_for_restart(state, node);
}

Result<std::vector<Target>> plan_upgrade(ClusterControl& cluster, const Request& request) {
  SHOAL_ASSIGN(auto state, cluster.state());
  for (const auto& name : request.skipped)
    if (!state.find(name)) return Status(Code::bad_request, "--skip: there is no node " + name);
  SHOAL_ASSIGN(auto targets, open_targets(cluster, request, state));
  std::set<std::string> excused = request.skipped;
  for (auto& target : targets) {
    const auto package =
        remote::package_for(request.packages, target.found.architecture, target.found.glibc);
    SHOAL_TRY(about(target.name(), package.status()));
    target.package = *package;
    SHOAL_TRY(check_machine(target.found, target.package));
    Progress::Stage& stage = target.found.progress.stage;
    if (is_released(target.found.progress, state)) stage = Progress::finished;
    target.relapsed = stage == Progress::installed && !state.find(target.name())->trouble.empty();
    if (stage == Progress::installing || target.relapsed) excused.insert(target.name());
  }
  // Workers come last, because they need replicas that know their requests.
  std::ranges::stable_sort(targets, {}, [&](const Target& target) {
    const bool first = excused.contains(target.name());
    return std::tuple(!first, state.find(target.name())->worker,
                      first ? -int(damage_of(state, target.name())) : 0,
                      target.found.progress.stage != Progress::installing,
                      target.name() == state.leader);
  });
  std::vector<const Target*> pending;
  for (const auto& target : targets) {
    if (!has_package(target.found, target.package))
      pending.push_back(&target);
    else if (target.relapsed)
      return targets;  // the rollout waits for this node, and goes back if it stays unhealthy
  }
  if (pending.empty()) return targets;
  // The others can be restarted only after the first node is repaired.
  if (excused.contains(pending.front()->name())) pending.resize(1);
  SHOAL_TRY(cluster.poll(first_health_wait, [&]() -> Status {
    SHOAL_ASSIGN(state, cluster.state());
    state = without_own_marks(std::move(state), targets);
    excused.merge(outdated_workers(state, targets));
    SHOAL_TRY(check_restart(state, pending.front()->name(), excused));
    for (size_t i = 1; i < pending.size(); ++i)
      SHOAL_TRY(check_majority_for_restart(state, pending[i]->name()));
    return {};
  }));
  return targets;
}

}  // namespace shoal::upgrade
