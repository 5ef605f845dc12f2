#include "cluster-tests/sim/harness/run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "cluster-tests/sim/harness/api_watchers.hpp"
#include "cluster-tests/sim/harness/failover_monitor.hpp"
#include "cluster-tests/sim/harness/hostile_tenant.hpp"
#include "cluster-tests/sim/harness/rollouts.hpp"
#include "cluster-tests/sim/harness/store_watchers.hpp"
#include "cluster-tests/sim/harness/trial.hpp"
#include "cluster-tests/sim/harness/volume_run.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/model/walk/json_encode.hpp"
#include "storage/objects/key.hpp"

namespace shoal::sim {
namespace {

constexpr Duration simulated_max = 180s;  // when faults leave too little time for the operations
constexpr Duration quiet_max = 30s;
constexpr Duration settle_max = 90s;          // for Deployments, after lost nodes were deleted
constexpr Duration status_updates_take = 5s;  // the time that controllers get to update statuses
constexpr Duration still_for = 10s;
constexpr Duration settle_check_every = 250ms;
constexpr Duration upgrade_at = 25s;
constexpr Duration restored_alone_for = 5s;

// A cluster whose users run pods. The destructor of Rollouts ends the nodes.
struct ClusterWithUsers {
  ClusterWithUsers(uint64_t seed, const RunOptions& options)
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
struct ClusterUnderTest : ClusterWithUsers {
  explicit ClusterUnderTest(const RunOptions& options) : ClusterWithUsers(options.seed, options) {}
  StoreClients store_clients{cluster, {}};
  ApiClients api{cluster, {}};
  ApiWatchers api_watchers{cluster, api, 8};
  StoreWatchers watchers{cluster, 3};
  FaultInjector faults{cluster, administrator};
};

void fail(ClusterWithUsers& tested, const std::string& what) {
  tested.cluster.violations().add("converges_when_quiet", what + tested.cluster.describe());
}

bool agree(ClusterWithUsers& tested) {
  auto& cluster = tested.cluster;
  auto settled = [&] {
    return cluster.converged() && !tested.administrator.busy() && cluster.membership_settled();
  };
  if (cluster.run_until(quiet_max, settled)) return true;
  fail(tested, cluster.converged() ? "the membership does not settle"
                                   : "the nodes do not agree on a leader and its log");
  return false;
}

void stays_settled(ClusterWithUsers& tested) {
  auto& cluster = tested.cluster;
  cluster.run_for(status_updates_take);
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

void workloads_settle(ClusterWithUsers& tested) {
  tested.rollouts.stop();
  std::string why;
  for (Duration waited{0}; waited < settle_max; waited += settle_check_every) {
    why = tested.rollouts.unsettled();
    if (why.empty()) why = tested.standing.unsettled();
    if (why.empty()) why = stalled_member(tested.cluster);
    if (why.empty()) return stays_settled(tested);
    tested.cluster.run_for(settle_check_every);
  }
  fail(tested, why);
}

void converges_when_quiet(ClusterUnderTest& tested) {
  auto& cluster = tested.cluster;
  auto& store_clients = tested.store_clients;
  if (!cluster.run_until(quiet_max,
                         [&] { return store_clients.under_way() + tested.api.under_way() == 0; }))
    fail(tested, "some requests never get an answer");
  size_t answered = 0, asked = 0;
  for (size_t i = 0; i < cluster.size(); ++i) {
    if (!cluster.node(i).serves()) continue;
    ++asked;
    store_clients.write(cluster.node(i), Action::put, StoreClients::key(i), 0, {},
                        [&](const Operation& op) { answered += op.answer == Answer::done; });
  }
  cluster.run_until(5s, [&] { return answered == asked; });
  if (answered != asked)
    fail(tested, "only " + std::to_string(answered) + " of " + std::to_string(asked) +
                     " nodes accept a write");
  auto caught_up = [&] { return tested.watchers.caught_up() && tested.api_watchers.caught_up(); };
  if (!cluster.run_until(quiet_max, [&] { return cluster.converged() && caught_up(); }))
    fail(tested, "some replicas or watches do not catch up");
  workloads_settle(tested);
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

void live(ClusterUnderTest& tested, const RunOptions& options, const std::vector<Fault>& plan,
          Trial trial) {
  auto& cluster = tested.cluster;
  cluster.start();
  tested.administrator.register_members();
  tested.store_clients.start();
  tested.watchers.start();
  tested.api.start();
  tested.api_watchers.start();
  tested.start_users();
  cluster.loop().at(upgrade_at, [&tested] { tested.standing.upgrade(); });
  tested.faults.on_disturbance([&tested] { tested.monitor.disturb(); });
  tested.faults.on_unrest([&tested] { tested.store_clients.burst(); });
  tested.faults.schedule(plan);
  cluster.run_for(simulated_min);
  cluster.run_until(simulated_max - simulated_min,
                    [&] { return tested.store_clients.answered() >= operations_min; });
  cluster.compare();
  if (options.stop_at_first && !cluster.violations().empty()) return;
  tested.faults.end_all();
  if (!agree(tested)) return;
  run_trial(trial, cluster, tested.store_clients);
  tested.store_clients.stop();
  tested.api.stop();
  if (!agree(tested)) return;
  lose_a_node(cluster);
  if (!agree(tested)) return;
  hang_a_follower(cluster);
  if (!agree(tested)) return;
  hide_a_commit(cluster, tested.store_clients);
  tested.rollouts.stop();
  if (agree(tested)) converges_when_quiet(tested);
}

// All machines are lost. One begins a cluster from the backup, and the others join it later.
void live_restored(ClusterWithUsers& tested, const Backup& backup, SimCluster& lost) {
  auto& cluster = tested.cluster;
  cluster.loop().advance(lost.loop().now());
  restore(backup, lost.replicas().last(), cluster);
  if (!cluster.violations().empty()) return;
  tested.administrator.register_token();
  tested.standing.upgrade();
  tested.start_users();
  cluster.run_for(restored_alone_for);
  for (size_t i = 0; i < cluster.size(); ++i) cluster.node(i).want(true);
  cluster.start();
  if (agree(tested)) workloads_settle(tested);
  cluster.every_death_is_answered();
  cluster.compare();
  cluster.durable();
}

void restore_after(ClusterUnderTest& tested, const RunOptions& options) {
  auto& lost = tested.cluster;
  tested.printed_log.reset();
  ClusterWithUsers restored(lost.random().next(), options);
  live_restored(restored, *tested.faults.backup(), lost);
  lost.loop().trace(restored.cluster.loop().trace_hash());
  lost.loop().advance(restored.cluster.loop().now());
  for (const auto& found : restored.cluster.violations().all())
    lost.violations().add(found.checker, "after the restore: " + found.what);
}

void run_volume_after(ClusterUnderTest& tested, const RunOptions& options,
                      const std::vector<Fault>& plan) {
  auto& violations = tested.cluster.violations();
  tested.printed_log.reset();
  const planted::MarkCounts before = planted::mark_counts;
  VolumeRun run(options.seed, true);
  const auto printed_log = show(run.cluster(), options.show);
  run.run_with_faults(plan);
  if (!run.await_writer(settle_max))
    violations.add("volume_returns", "the pod does not get its volume" + run.cluster().describe());
  if (run.late_writes > 0)
    violations.add("one_writer",
                   fmt::format("{} writes of a replaced client were accepted", run.late_writes));
  for (const auto& found : run.cluster().violations().all())
    violations.add(found.checker, "with a volume: " + found.what);
  tested.cluster.loop().trace(run.cluster().loop().trace_hash());
  // No client checks the history of this cluster, so only its marks about volumes count.
  std::copy_n(before.begin(), static_cast<size_t>(planted::Mark::dead_writer_fenced),
              planted::mark_counts.begin());
}

void check(ClusterUnderTest& tested) {
  auto& cluster = tested.cluster;
  cluster.every_death_is_answered();
  cluster.compare();
  tested.store_clients.give_up();
  cluster.durable();
  history_linearizable(tested.store_clients.history(), cluster.violations());
  cluster.replicas().no_acknowledged_write_lost(tested.store_clients.history());
  tested.api.judge();
}

Report report_of(ClusterUnderTest& tested, const RunOptions& options,
                 const std::vector<Fault>& plan) {
  auto& cluster = tested.cluster;
  Report report;
  report.seed = options.seed;
  report.nodes = cluster.founders();
  report.operations = tested.store_clients.answered();
  report.unanswered = tested.store_clients.history().size() - tested.store_clients.answered();
  report.retries = tested.store_clients.retries();
  for (const auto& [kind, count] : tested.faults.done())
    report.faults[std::string(fault_name(kind))] = count;
  report.elections = cluster.replicas().elections();
  report.reconfigurations = cluster.replicas().reconfigurations();
  report.deaths = cluster.deaths();
  report.snapshots = cluster.snapshots();
  report.watch_events = tested.watchers.events();
  report.api_answers = tested.api.answered();
  report.api_events = tested.api_watchers.events();
  report.rollouts = tested.rollouts.changes();
  report.deaths_checked = tested.monitor.deaths_checked();
  report.marks = planted::mark_counts;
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
  planted::mark_counts = {};
  ClusterUnderTest tested(options);
  auto plan = plan_of(options, tested.cluster);
  live(tested, options, plan, static_cast<Trial>(tested.cluster.random().below(trials)));
  check(tested);
  if (tested.faults.backup() && tested.cluster.violations().empty()) restore_after(tested, options);
  if (!options.plan && tested.cluster.violations().empty()) run_volume_after(tested, options, plan);
  Report report = report_of(tested, options, plan);
  if (!options.only && !options.plan) enough_happened(report, tested.cluster.violations());
  report.violations = tested.cluster.violations().all();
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

namespace {

void print_line(SimCluster& cluster, const std::string& subject, const std::string& text) {
  const std::chrono::duration<double> now = cluster.loop().now();
  fmt::print("{:8.3f} {} {}\n", now.count(), subject, text);
}

std::string content_of(SimCluster& cluster, const store::ObjectPtr& object) {
  if (!object) return "deleted";
  const auto view = cluster.newest_view();
  const auto parts = objects::split_key(object->key);
  const auto kind = view ? view->find_stored_kind(parts.group, parts.plural) : nullptr;
  const auto box = kind ? cluster.cache().get(*kind, object) : nullptr;
  if (!box) return "written";
  json::Writer out;
  schema::encode_json(*kind->structure, box->get(), out);
  return out.take();
}

}  // namespace

std::unique_ptr<LogListener> show(SimCluster& cluster, std::vector<std::string> texts) {
  if (texts.empty()) return nullptr;
  cluster.on_committed([&cluster, texts](const raft::Entry&, const store::Applied& applied) {
    for (const auto& change : applied.changes) {
      const std::string key(change.key());
      const auto in_key = [&](const std::string& text) { return key.find(text) != key.npos; };
      if (std::any_of(texts.begin(), texts.end(), in_key))
        print_line(cluster, key, content_of(cluster, change.after));
    }
  });
  return std::make_unique<LogListener>(
      [&cluster](std::string_view line) { print_line(cluster, "log", std::string(line)); });
}

}  // namespace shoal::sim
