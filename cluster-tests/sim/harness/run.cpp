#include "cluster-tests/sim/harness/run.hpp"

#include <algorithm>
#include <chrono>

#include "cluster-tests/sim/harness/api_watchers.hpp"
#include "cluster-tests/sim/harness/failover_monitor.hpp"
#include "cluster-tests/sim/harness/hostile_tenant.hpp"
#include "cluster-tests/sim/harness/rollouts.hpp"
#include "cluster-tests/sim/harness/show.hpp"
#include "cluster-tests/sim/harness/trial.hpp"
#include "cluster-tests/sim/harness/watchers.hpp"

namespace shoal::sim {
namespace {

constexpr Duration simulated_max = 180s;  // when faults leave too little time for the operations
constexpr Duration quiet_max = 30s;
constexpr Duration settle_max = 90s;  // for Deployments, after lost nodes were deleted
constexpr Duration last_words = 5s;   // the time that controllers get to update statuses
constexpr Duration still_for = 10s;
constexpr Duration settle_check_every = 250ms;
constexpr Duration upgrade_at = 25s;
constexpr Duration restored_alone_for = 5s;

// A cluster whose users run pods. The destructor of Rollouts ends the nodes.
struct Operated {
  Operated(uint64_t seed, const RunOptions& options)
      : cluster(seed, nodes_of(options), 1, workers_of(options)) {
    if (options.stop_at_first) cluster.stop_at_first();
    printed_log = show(cluster, options.show);
  }
  void start_users() {
    rollouts.start();
    standing.start();
    monitor.start();
  }
  SimCluster cluster;
  std::unique_ptr<LogListener> printed_log;
  Administrator administrator{cluster};
  StandingWorkloads standing{cluster};
  FailoverMonitor monitor{cluster, administrator, standing};
  Rollouts rollouts{cluster, 3};
};

// The same with faults, and with clients whose answers are checked.
struct Scene : Operated {
  explicit Scene(const RunOptions& options) : Operated(options.seed, options) {}
  Workload workload{cluster, {}};
  ApiClients api{cluster, {}};
  ApiWatchers api_watchers{cluster, api, 8};
  Watchers watchers{cluster, 3};
  FaultInjector faults{cluster, administrator};
};

void fail(Operated& scene, const std::string& what) {
  scene.cluster.violations().add("converges_when_quiet", what + scene.cluster.describe());
}

bool agree(Operated& scene) {
  auto& cluster = scene.cluster;
  auto settled = [&] {
    return cluster.converged() && !scene.administrator.busy() && cluster.membership_settled();
  };
  if (cluster.run_until(quiet_max, settled)) return true;
  fail(scene, cluster.converged() ? "the membership does not settle"
                                  : "the nodes do not agree on a leader and its log");
  return false;
}

void stays_settled(Operated& scene) {
  auto& cluster = scene.cluster;
  cluster.run_for(last_words);
  const auto settled = cluster.replicas().last();
  cluster.run_for(still_for);
  const auto& history = cluster.replicas().history();
  for (auto it = history.upper_bound(settled.value); it != history.end(); ++it)
    if (!is_routine_write(it->second.key))
      return cluster.violations().add("stays_settled",
                                      it->second.key + " was written at revision " +
                                          std::to_string(it->first) +
                                          ", after the cluster had reached its desired state");
}

// A node whose disk has hung gets its duties back only after it has kept up for a while.
std::string stalled_member(SimCluster& cluster) {
  if (SimNode* leader = cluster.leader())
    for (const auto& [name, member] : leader->cluster().members())
      if (member.stalled) return name + " still counts as stalled";
  return "";
}

void workloads_settle(Operated& scene) {
  scene.rollouts.stop();
  std::string why;
  for (Duration waited{0}; waited < settle_max; waited += settle_check_every) {
    why = scene.rollouts.unsettled();
    if (why.empty()) why = scene.standing.unsettled();
    if (why.empty()) why = stalled_member(scene.cluster);
    if (why.empty()) return stays_settled(scene);
    scene.cluster.run_for(settle_check_every);
  }
  fail(scene, why);
}

void converges_when_quiet(Scene& scene) {
  auto& cluster = scene.cluster;
  auto& workload = scene.workload;
  if (!cluster.run_until(quiet_max,
                         [&] { return workload.under_way() + scene.api.under_way() == 0; }))
    fail(scene, "some requests never get an answer");
  size_t answered = 0, asked = 0;
  for (size_t i = 0; i < cluster.size(); ++i) {
    if (!cluster.node(i).serves()) continue;
    ++asked;
    workload.write(cluster.node(i), Action::put, Workload::key(i), 0, {},
                   [&](const Operation& op) { answered += op.answer == Answer::done; });
  }
  cluster.run_until(5s, [&] { return answered == asked; });
  if (answered != asked)
    fail(scene, "only " + std::to_string(answered) + " of " + std::to_string(asked) +
                    " nodes accept a write");
  auto caught_up = [&] { return scene.watchers.caught_up() && scene.api_watchers.caught_up(); };
  if (!cluster.run_until(quiet_max, [&] { return cluster.converged() && caught_up(); }))
    fail(scene, "some replicas or watches do not catch up");
  workloads_settle(scene);
  if (cluster.violations().empty()) attack_as_tenant(cluster);
}

// A run in which nothing happened proves nothing.
void enough_happened(const Report& report, Violations& violations) {
  uint64_t faults = 0;
  for (const auto& [kind, count] : report.faults) faults += count;
  if (report.operations < operations_min || report.elections == 0 || faults < faults_min ||
      report.api_answers < api_answers_min || report.api_events == 0 || report.rollouts == 0 ||
      report.deaths_checked == 0)
    violations.add("enough_happened", std::to_string(report.operations) + " operations, " +
                                          std::to_string(report.api_answers) + " API answers, " +
                                          std::to_string(report.api_events) + " API events, " +
                                          std::to_string(report.elections) + " elections, " +
                                          std::to_string(faults) + " faults, " +
                                          std::to_string(report.deaths_checked) + " dead nodes");
}

// Returns the plan, reduced to the faults that the options select.
std::vector<Fault> plan_of(const RunOptions& options, SimCluster& cluster) {
  if (options.plan) return *options.plan;
  auto all = plan_faults(Random(cluster.random().next()), {.count = options.faults});
  if (!options.only) return all;
  std::vector<Fault> kept;
  for (size_t number : *options.only)
    if (number < all.size()) kept.push_back(all[number]);
  return kept;
}

void live(Scene& scene, const RunOptions& options, const std::vector<Fault>& plan, Trial trial) {
  auto& cluster = scene.cluster;
  cluster.start();
  scene.administrator.register_members();
  scene.workload.start();
  scene.watchers.start();
  scene.api.start();
  scene.api_watchers.start();
  scene.start_users();
  cluster.loop().at(upgrade_at, [&scene] { scene.standing.upgrade(); });
  scene.faults.on_disturbance([&scene] { scene.monitor.disturb(); });
  scene.faults.on_unrest([&scene] { scene.workload.burst(); });
  scene.faults.schedule(plan);
  cluster.run_for(simulated_min);
  cluster.run_until(simulated_max - simulated_min,
                    [&] { return scene.workload.answered() >= operations_min; });
  cluster.compare();
  if (options.stop_at_first && !cluster.violations().empty()) return;
  scene.faults.end_all();
  if (!agree(scene)) return;
  undergo(trial, cluster, scene.workload);
  scene.workload.stop();
  scene.api.stop();
  if (!agree(scene)) return;
  lose_a_node(cluster);
  if (!agree(scene)) return;
  hang_a_follower(cluster);
  scene.rollouts.stop();
  if (agree(scene)) converges_when_quiet(scene);
}

// All machines are lost. One begins a cluster from the backup, and the others join it later.
void live_restored(Operated& scene, const Backup& backup, SimCluster& lost) {
  auto& cluster = scene.cluster;
  cluster.loop().advance(lost.loop().now());
  restore(backup, lost.replicas().last(), cluster);
  if (!cluster.violations().empty()) return;
  scene.administrator.register_token();
  scene.standing.upgrade();
  scene.start_users();
  cluster.run_for(restored_alone_for);
  for (size_t i = 0; i < cluster.size(); ++i) cluster.node(i).want(true);
  cluster.start();
  if (agree(scene)) workloads_settle(scene);
  cluster.every_death_is_answered();
  cluster.compare();
  cluster.durable();
}

void restore_after(Scene& scene, const RunOptions& options) {
  auto& lost = scene.cluster;
  scene.printed_log.reset();
  Operated restored(lost.random().next(), options);
  live_restored(restored, *scene.faults.backup(), lost);
  lost.loop().trace(restored.cluster.loop().trace_hash());
  lost.loop().advance(restored.cluster.loop().now());
  for (const auto& found : restored.cluster.violations().all())
    lost.violations().add(found.checker, "after the restore: " + found.what);
}

void check(Scene& scene) {
  auto& cluster = scene.cluster;
  cluster.every_death_is_answered();
  cluster.compare();
  scene.workload.give_up();
  cluster.durable();
  history_linearizable(scene.workload.history(), cluster.violations());
  cluster.replicas().no_acknowledged_write_lost(scene.workload.history());
  scene.api.judge();
}

Report report_of(Scene& scene, const RunOptions& options, const std::vector<Fault>& plan) {
  auto& cluster = scene.cluster;
  Report report;
  report.seed = options.seed;
  report.nodes = cluster.founders();
  report.operations = scene.workload.answered();
  report.unanswered = scene.workload.history().size() - scene.workload.answered();
  report.retries = scene.workload.retries();
  for (const auto& [kind, count] : scene.faults.done())
    report.faults[std::string(fault_name(kind))] = count;
  report.elections = cluster.replicas().elections();
  report.reconfigurations = cluster.replicas().reconfigurations();
  report.deaths = cluster.deaths();
  report.snapshots = cluster.snapshots();
  report.watch_events = scene.watchers.events();
  report.api_answers = scene.api.answered();
  report.api_events = scene.api_watchers.events();
  report.rollouts = scene.rollouts.changes();
  report.deaths_checked = scene.monitor.deaths_checked();
  report.simulated = cluster.loop().now();
  report.trace_hash = cluster.loop().trace_hash();
  for (const auto& fault : plan) report.plan.push_back(print(fault));
  return report;
}

}  // namespace

size_t nodes_of(const RunOptions& options) {
  static constexpr size_t sizes[] = {3, 5, 7};
  return options.nodes ? options.nodes : sizes[options.seed % 3];
}

size_t workers_of(const RunOptions& options) {
  return options.workers.value_or(!options.nodes && nodes_of(options) == 3 ? 2 : 0);
}

Report run_seed(const RunOptions& options) {
  Scene scene(options);
  auto plan = plan_of(options, scene.cluster);
  live(scene, options, plan, static_cast<Trial>(scene.cluster.random().below(trials)));
  check(scene);
  if (scene.faults.backup() && scene.cluster.violations().empty()) restore_after(scene, options);
  Report report = report_of(scene, options, plan);
  if (!options.only && !options.plan) enough_happened(report, scene.cluster.violations());
  report.violations = scene.cluster.violations().all();
  return report;
}

double idle_seconds_per_s(size_t nodes, Duration lasting) {
  SimCluster cluster(1, nodes);
  Administrator administrator(cluster);
  cluster.start();
  administrator.register_members();
  cluster.run_for(5s);
  auto began = std::chrono::steady_clock::now();
  cluster.run_for(lasting);
  std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
  return std::chrono::duration<double>(lasting) / took;
}

}  // namespace shoal::sim
