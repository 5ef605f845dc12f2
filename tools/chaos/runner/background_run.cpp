#include "tools/chaos/runner/background_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "schema/base/json/lookup.hpp"
#include "tools/chaos/database/database_clients.hpp"
#include "tools/chaos/runner/graceful_faults.hpp"
#include "tools/chaos/runner/preflight.hpp"
#include "tools/chaos/runner/run_control.hpp"
#include "tools/chaos/runner/run_lock.hpp"
#include "tools/chaos/runner/step_runner.hpp"
#include "tools/chaos/search/replay.hpp"
#include "tools/client/kubeconfig.hpp"

namespace shoal::chaos {
namespace {

constexpr Duration counters_gap = 250ms;
constexpr Duration judge_gap_min = 2s;
constexpr int judge_gap_factor = 20;  // judging takes at most a twentieth of the time
constexpr Duration removal_patience = 30s;

// Errors that the user can correct keep their code.
Status failure_to_begin(const Status& status) {
  const bool of_cluster = code_mapping(status.code()).http >= 429;
  return of_cluster ? Status(Code::unavailable, status.message()) : status;
}

class Runner final : public BackgroundRun {
 public:
  Runner(RunRequest request, ChaosPlan plan, OnJudged on_judged)
      : request_(std::move(request)),
        plan_(std::move(plan)),
        on_judged_(std::move(on_judged)),
        thread_([this] { work(); }) {}
  ~Runner() override { interrupt("its program ended"); }

  RunState state() const override { return control_.state(); }
  void interrupt(const std::string& reason) override { control_.halt(RunEnd::interrupted, reason); }
  void hurry() override { control_.hurry(); }

 private:
  void work();
  Status prepare_and_run();
  Result<std::unique_ptr<Workload>> start_workload(const ClusterInventory& cluster,
                                                   const Injector& injector);
  void halt_if_damaged(const Workload& workload);
  void start_database();
  void run_steps(StepRunner steps);
  void describe_run(const ClusterInventory& cluster);
  void finish(const Injector& injector, Workload& workload);
  void record(Run& run, const Injector& injector, const Workload& workload) const;
  void judge_meanwhile(const Injector& injector, const Workload& workload,
                       const std::stop_token& stop);
  void publish(const Run& run, const Report& report);

  const RunRequest request_;
  ChaosPlan plan_;
  const OnJudged on_judged_;
  RunControl control_;
  std::unique_ptr<Connections> connections_;
  std::optional<DatabaseClients> database_;
  Run description_;            // the parts that do not change while faults are injected
  std::vector<Alert> alerts_;  // belongs to the thread that judges
  json::Value final_plan_;
  std::jthread thread_;
};

void Runner::work() {
  Status status = prepare_and_run();
  if (!status.ok() && control_.halted().stop_requested())
    status = {Code::unavailable, "the run has not begun: " + control_.ending().second};
  if (!status.ok())
    control_.change([&](RunState& state) { state.failure = failure_to_begin(status); });
  control_.enter(RunPhase::finished);
}

Status Runner::prepare_and_run() {
  SHOAL_ASSIGN(connections_, connect_for_faults(request_));
  SHOAL_ASSIGN(const auto lock,
               RunLock::acquire(
                   *connections_, lock_holder(control_.id()),
                   [this](const auto& line) { control_.say(line); }, control_.halted(),
                   [this] { control_.halt(RunEnd::aborted, "somebody else has taken its lock"); }));
  end_abandoned_drains(*connections_, [this](const auto& line) { control_.say(line); });
  SHOAL_ASSIGN(ClusterInventory cluster,
               check_before_run(*connections_, request_, plan_, control_.halted()));
  describe_run(cluster);
  if (!request_.expected_cluster.empty() && request_.expected_cluster != description_.cluster)
    return {Code::bad_request, fmt::format("the run was recorded on {}, and this is {}; choose the "
                                           "cluster with --name or --context",
                                           request_.expected_cluster, description_.cluster)};
  Injector injector(*connections_, control_, request_.local_cluster);
  std::optional<HaltMonitor> halt_monitor;
  halt_monitor.emplace(*connections_, control_, injector, cluster.nodes, request_.local_cluster);
  SHOAL_ASSIGN(const auto workload, start_workload(cluster, injector));
  cluster.workload_namespace = workload->namespace_name();
  halt_if_damaged(*workload);
  if (plan_.day.database) start_database();
  {
    const std::jthread judge_thread(
        [&](std::stop_token stop) { judge_meanwhile(injector, *workload, stop); });
    run_steps({plan_, request_.force, std::move(cluster), *connections_, control_, injector,
               *halt_monitor, *workload, database_});
  }
  if (database_) database_->finish();
  halt_monitor.reset();
  finish(injector, *workload);
  return {};
}

void Runner::halt_if_damaged(const Workload& workload) {
  Run baseline;
  workload.fill(baseline);
  for (const auto& [name, counts] : baseline.workloads)
    if (const auto expected = request_.expected_pods.find(name);
        expected != request_.expected_pods.end() && counts.front().wanted < expected->second)
      control_.halt(RunEnd::aborted,
                    fmt::format("{} has only {} of {} pods ready; repair it, or pass --force", name,
                                counts.front().wanted, expected->second));
}

void Runner::start_database() {
  database_.emplace(DatabaseSetup{*plan_.day.database, "chaos-" + control_.id() + "-",
                                  control_.origin(), description_.planned,
                                  plan_.day.limits.recovery, control_.halted()});
  if (database_->start())
    control_.say("the clients of the database can write and read");
  else
    control_.halt(RunEnd::aborted, "the commands of the database do not work");
}

void Runner::run_steps(StepRunner steps) {
  json::Value coverage;
  if (plan_.explores)
    coverage = steps.explore();
  else
    std::ranges::copy(steps.run(), std::back_inserter(plan_.left_out));
  final_plan_ = plan_json(plan_);
  if (plan_.day.adapts && request_.preset.empty()) final_plan_.set("derived", true);
  GameDay day = plan_.day;
  day.probes.resize(day.probes.size() - request_.target.probes.size());  // a replay derives them
  json::Value replay = replay_json(day, std::move(steps.carried_out));
  replay.set("target", request_.target.name);
  replay.set("namespace", request_.target.namespace_);
  replay.set("image", request_.image);
  replay.set("force", request_.force);
  if (request_.installation.is_object()) replay.set("installation", request_.installation);
  final_plan_.set("replay", std::move(replay));
  if (plan_.explores) final_plan_.set("coverage", std::move(coverage));
}

void Runner::describe_run(const ClusterInventory& cluster) {
  Run& run = description_;
  run.name = plan_.day.name;
  run.cluster = request_.local_cluster.empty() ? request_.context : request_.local_cluster;
  if (const auto access = client::access_of(request_.kubeconfig, ""); run.cluster.empty() && access)
    run.cluster = fmt::format("{}:{}", access->host, access->port);
  const Reply version = connections_->send_any({.target = "/version"});
  run.version = json::text_at(json::parse_or_null(version.body), "gitVersion");
  run.seed = plan_.seed;
  run.started = control_.started();
  run.planned = planned_length(plan_);
  run.plan = plan_json(plan_);
  for (const auto& node : cluster.nodes) {
    run.nodes.push_back({node.name, node.role != "Learner" && node.role != "Worker"});
    if (!node.allows_faults && node.role != "Witness" && node.problem.empty())
      control_.say("faults are off on " + node.name + ", which runs without --allow-faults");
  }
  control_.change([&](RunState& state) { state.length = run.planned; });
  control_.say(fmt::format("running \"{}\" for {} on {}, with --seed {}", run.name,
                           duration_text(std::chrono::ceil<std::chrono::seconds>(run.planned)),
                           run.cluster, run.seed));
  for (const auto& line : plan_.left_out) control_.say("left out: " + line);
}

Result<std::unique_ptr<Workload>> Runner::start_workload(const ClusterInventory& cluster,
                                                         const Injector& injector) {
  WorkloadOptions options;
  options.origin = control_.origin();
  options.seed = plan_.seed;
  options.length = description_.planned;
  options.image = request_.image;
  options.probe_namespace = cluster.current_namespace;
  options.application_namespace = request_.target.namespace_;
  for (const GameStep& step : plan_.day.steps)
    for (const FaultTemplate& fault : step.faults)
      if (!fault.select.pod_namespace.empty() &&
          fault.select.pod_namespace != request_.target.namespace_)
        options.application_namespace.clear();
  options.faults = [&injector] { return injector.records(); };
  options.say = [this](const std::string& line) { control_.say(line); };
  for (const auto& text : plan_.day.probes) {
    SHOAL_ASSIGN(options.probes.emplace_back(), parse_probe(text));
    options.probes.back().derived = std::ranges::count(request_.target.probes, text) > 0;
    options.probes.back().redirects = std::ranges::count(request_.target.redirecting, text) > 0;
  }
  auto workload = Workload::start(*connections_, std::move(options), control_.halted());
  if (workload.ok()) return workload;
  return Status(workload.status().code(), "cannot start the workload, so nothing was injected: " +
                                              workload.status().message());
}

void Runner::record(Run& run, const Injector& injector, const Workload& workload) const {
  run = description_;
  run.alerts = alerts_;
  workload.fill(run);
  if (database_) run.database = database_->history();
  run.faults = injector.records();  // last, so that every recorded effect has its fault
  run.elapsed = control_.now();
}

void Runner::publish(const Run& run, const Report& report) {
  std::string document = report_json(run, report);
  control_.change([&](RunState& state) {
    state.report = std::move(document);
    state.violations = std::ranges::count(report.verdicts, Outcome::violated, &Verdict::outcome);
  });
}

void Runner::judge_meanwhile(const Injector& injector, const Workload& workload,
                             const std::stop_token& stop) {
  std::set<std::string> announced;
  MonoTime due = runner_now();
  do {
    const WorkloadProgress seen = workload.cluster();
    control_.change([&](RunState& state) {
      state.leader = seen.leader;
      state.requests = seen.requests;
      state.failed_requests = seen.failed_requests;
    });
    const MonoTime began = runner_now();
    if (began < due) continue;
    Run run;
    record(run, injector, workload);
    const Report report = judge(run);
    publish(run, report);
    for (const auto& verdict : report.verdicts) {
      if (verdict.outcome != Outcome::violated && announced.erase(verdict.id))
        control_.say("INCONCLUSIVE: " + verdict.title + ": " + verdict.detail);
      if (verdict.outcome != Outcome::violated || !announced.insert(verdict.id).second) continue;
      const std::string summary =
          verdict.findings.empty() ? verdict.detail : verdict.findings.front().summary;
      control_.say("VIOLATED: " + verdict.title + ": " + summary);
      if (!std::ranges::count(alerts_, verdict.id, &Alert::property))
        alerts_.push_back({run.elapsed, verdict.id, summary});
      if (plan_.day.limits.stop_on_violation || verdict.id == request_.stop_on_property)
        control_.halt(RunEnd::aborted, "it stops at the first violation");
    }
    due = runner_now() + std::max(judge_gap_min, judge_gap_factor * (runner_now() - began));
  } while (sleep_unless_stopped(counters_gap, stop));
}

void Runner::finish(const Injector& injector, Workload& workload) {
  const auto [end, reason] = control_.ending();
  control_.enter(RunPhase::cleaning_up);
  workload.stop();
  Run run;
  record(run, injector, workload);
  run.plan = final_plan_;
  run.end = end;
  run.end_reason = reason;
  const Report report = judge(run);
  publish(run, report);
  on_judged_(run, report);
  if (request_.installation.is_object()) return;  // the whole cluster is removed
  const std::string name = workload.namespace_name();
  control_.say("removing the namespace " + name);
  Status removed = workload.remove(0s);
  for (const MonoTime limit = runner_now() + removal_patience;
       removed.ok() && runner_now() < limit &&
       sleep_unless_stopped(counters_gap, control_.hurried());)
    if (!connections_->send_any({.target = "/api/v1/namespaces/" + name}).ok()) break;
  if (!removed.ok()) control_.say(removed.message());
}

}  // namespace

std::string_view name_of(RunPhase phase) {
  constexpr std::string_view names[] = {"preparing", "injecting", "recovering", "cleaning up",
                                        "finished"};
  return names[static_cast<size_t>(phase)];
}

Result<std::unique_ptr<BackgroundRun>> BackgroundRun::start(RunRequest request,
                                                            OnJudged on_judged) {
  SHOAL_ASSIGN(ChaosPlan plan, requested_plan(request));
  return std::unique_ptr<BackgroundRun>(
      std::make_unique<Runner>(std::move(request), std::move(plan), std::move(on_judged)));
}

}  // namespace shoal::chaos
