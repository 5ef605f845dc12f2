// The course of a run: it checks the cluster, starts the workload, carries out the steps, judges
// the record and cleans up.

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

constexpr Duration progress_gap = 250ms;  // between two updates of the RunState
constexpr Duration removal_poll_gap = 250ms;
constexpr Duration judge_gap_min = 2s;
constexpr int judge_gap_factor = 20;  // judging takes at most a twentieth of the time
constexpr Duration removal_patience = 30s;

// Errors that the user can correct keep their code. The others, those with the HTTP status 429 or
// 5xx, become `unavailable`.
Status failure_to_begin(const Status& status) {
  const bool of_cluster = code_mapping(status.code()).http >= 429;
  return of_cluster ? Status(Code::unavailable, status.message()) : status;
}

// Returns the namespace of the target, or an empty text if a fault selects pods in another one.
std::string application_namespace(const GameDay& day, const RunTarget& target) {
  for (const GameStep& step : day.steps)
    for (const FaultTemplate& fault : step.faults) {
      const std::string& selected = fault.select.pod_namespace;
      if (!selected.empty() && selected != target.namespace_) return "";
    }
  return target.namespace_;
}

// Returns the name by which the record of the run knows its cluster.
std::string recorded_cluster_name(const RunRequest& request) {
  if (!request.local_cluster.empty()) return request.local_cluster;
  if (!request.context.empty()) return request.context;
  const auto access = client::access_of(request.kubeconfig, request.context);
  return access.ok() ? fmt::format("{}:{}", access->host, access->port) : "";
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
  void remove_workload(Workload& workload);
  Run current_record(const Injector& injector, const Workload& workload) const;
  void judge_meanwhile(const Injector& injector, const Workload& workload,
                       const std::stop_token& stop);
  void announce(const Verdict& verdict, Duration elapsed);
  void publish(const Run& run, const Report& report);

  const RunRequest request_;
  ChaosPlan plan_;  // is fitted to the cluster before the first step
  const OnJudged on_judged_;
  RunControl control_;
  std::unique_ptr<Connections> connections_;  // null until the run has connected
  std::optional<DatabaseClients> database_;   // empty if the game day has no database
  Run description_;         // the parts of the record that do not change while faults are injected
  json::Value final_plan_;  // becomes Run::plan; null until the last step has ended

  // The thread that judges during the run owns these two until it has ended.
  std::vector<Alert> alerts_;                // the first violation of each property
  std::set<std::string> shown_as_violated_;  // the IDs of properties, as the user last saw them

  // The thread uses all other members, so it must be constructed last and destroyed first.
  std::jthread thread_;
};

void Runner::work() {
  Status status = prepare_and_run();
  if (!status.ok() && control_.halted().stop_requested())
    status = {Code::unavailable, "the run has not begun: " + control_.ending().reason};
  if (!status.ok())
    control_.change([&](RunState& state) { state.failure = failure_to_begin(status); });
  control_.enter(RunPhase::finished);
}

Status Runner::prepare_and_run() {
  SHOAL_ASSIGN(connections_, connect_for_faults(request_));
  const ProgressCallback say = [this](const std::string& line) { control_.say(line); };
  const auto on_lost = [this] {
    control_.halt(RunEnd::aborted, "somebody else has taken its lock");
  };
  SHOAL_ASSIGN(const auto lock, RunLock::acquire(*connections_, lock_holder(control_.id()), say,
                                                 control_.halted(), on_lost));
  end_abandoned_drains(*connections_, say);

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
    run_steps({.plan = plan_,
               .force = request_.force,
               .cluster = std::move(cluster),
               .connections = *connections_,
               .control = control_,
               .injector = injector,
               .halt_monitor = *halt_monitor,
               .workload = *workload,
               .database = database_});
  }

  if (database_) database_->finish();
  halt_monitor.reset();
  finish(injector, *workload);
  return {};
}

// A replay must not inject faults into an application that an earlier run has left damaged.
void Runner::halt_if_damaged(const Workload& workload) {
  Run baseline;
  workload.fill(baseline);
  for (const WorkloadRecord& each : baseline.workloads) {
    const auto expected = request_.expected_pods.find(each.name);
    if (expected == request_.expected_pods.end()) continue;

    const uint64_t ready = each.counts.front().wanted;
    if (ready < expected->second)
      control_.halt(RunEnd::aborted,
                    fmt::format("{} has only {} of {} pods ready; repair it, or pass --force",
                                each.name, ready, expected->second));
  }
}

void Runner::start_database() {
  database_.emplace(DatabaseSetup{.commands = *plan_.day.database,
                                  .key_prefix = "chaos-" + control_.id() + "-",
                                  .origin = control_.origin(),
                                  .length = description_.planned,
                                  .recovery = plan_.day.limits.recovery,
                                  .abandoned = control_.halted()});
  if (database_->start())
    control_.say("the clients of the database can write and read");
  else
    control_.halt(RunEnd::aborted, "the commands of the database do not work");
}

// Carries out the steps, and sets `final_plan_`.
void Runner::run_steps(StepRunner steps) {
  json::Value coverage;
  if (plan_.explores)
    coverage = steps.explore();
  else
    std::ranges::copy(steps.run(), std::back_inserter(plan_.left_out));

  final_plan_ = plan_json(plan_);
  if (plan_.day.adapts && request_.preset.empty()) final_plan_.set("derived", true);

  // The probes of the target come last. They are not recorded, because a replay derives them again.
  GameDay day = plan_.day;
  day.probes.resize(day.probes.size() - request_.target.probes.size());
  json::Value replay = replay_json(day, std::move(steps.carried_out));
  replay.set("target", request_.target.name);
  replay.set("namespace", request_.target.namespace_);
  replay.set("image", request_.image);
  replay.set("force", request_.force);
  if (request_.installation.is_object()) replay.set("installation", request_.installation);
  final_plan_.set("replay", std::move(replay));
  if (plan_.explores) final_plan_.set("coverage", std::move(coverage));
}

// Sets `description_`, and tells the user what is about to run.
void Runner::describe_run(const ClusterInventory& cluster) {
  Run& run = description_;
  run.name = plan_.day.name;
  run.cluster = recorded_cluster_name(request_);
  const Reply version = connections_->send_any({.target = "/version"});
  run.version = json::text_at(json::parse_or_null(version.body), "gitVersion");
  run.seed = plan_.seed;
  run.started = control_.started();
  run.planned = planned_length(plan_);
  run.plan = plan_json(plan_);

  for (const auto& node : cluster.nodes) {
    run.nodes.push_back(
        {.name = node.name, .voter = node.role != "Learner" && node.role != "Worker"});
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
  options.application_namespace = application_namespace(plan_.day, request_.target);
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

Run Runner::current_record(const Injector& injector, const Workload& workload) const {
  Run run = description_;
  run.alerts = alerts_;
  workload.fill(run);
  if (database_) run.database = database_->history();
  run.faults = injector.records();  // last, so that every recorded effect has its fault
  run.elapsed = control_.now();
  return run;
}

void Runner::publish(const Run& run, const Report& report) {
  std::string document = report_json(run, report);
  control_.change([&](RunState& state) {
    state.report = std::move(document);
    state.violations = std::ranges::count(report.verdicts, Outcome::violated, &Verdict::outcome);
  });
}

// Tells the user when a property has become violated, or is no longer known to be.
void Runner::announce(const Verdict& verdict, Duration elapsed) {
  const bool violated = verdict.outcome == Outcome::violated;
  if (violated == shown_as_violated_.contains(verdict.id)) return;
  if (!violated) {
    shown_as_violated_.erase(verdict.id);
    control_.say("INCONCLUSIVE: " + verdict.title + ": " + verdict.detail);
    return;
  }

  shown_as_violated_.insert(verdict.id);
  const std::string summary =
      verdict.findings.empty() ? verdict.detail : verdict.findings.front().summary;
  control_.say("VIOLATED: " + verdict.title + ": " + summary);
  if (!std::ranges::count(alerts_, verdict.id, &Alert::property))
    alerts_.push_back({.at = elapsed, .property = verdict.id, .summary = summary});

  if (plan_.day.limits.stop_on_violation || verdict.id == request_.stop_on_property)
    control_.halt(RunEnd::aborted, "it stops at the first violation");
}

void Runner::judge_meanwhile(const Injector& injector, const Workload& workload,
                             const std::stop_token& stop) {
  MonoTime next_judgement = runner_now();
  do {
    const WorkloadProgress seen = workload.cluster();
    control_.change([&](RunState& state) {
      state.leader = seen.leader;
      state.requests = seen.requests;
      state.failed_requests = seen.failed_requests;
    });

    const MonoTime began = runner_now();
    if (began < next_judgement) continue;
    const Run run = current_record(injector, workload);
    const Report report = judge(run);
    publish(run, report);
    for (const Verdict& verdict : report.verdicts) announce(verdict, run.elapsed);

    const Duration took = runner_now() - began;
    next_judgement = runner_now() + std::max(judge_gap_min, judge_gap_factor * took);
  } while (sleep_unless_stopped(progress_gap, stop));
}

void Runner::finish(const Injector& injector, Workload& workload) {
  const RunEnding ending = control_.ending();  // an interrupt during the cleanup does not count
  control_.enter(RunPhase::cleaning_up);
  workload.stop();

  Run run = current_record(injector, workload);
  run.plan = final_plan_;
  run.end = ending.end;
  run.end_reason = ending.reason;
  const Report report = judge(run);
  publish(run, report);
  on_judged_(run, report);

  // A cluster that was made for this run is removed as a whole.
  if (!request_.installation.is_object()) remove_workload(workload);
}

void Runner::remove_workload(Workload& workload) {
  const std::string name = workload.namespace_name();
  control_.say("removing the namespace " + name);
  const Status requested = workload.remove(0s);
  if (!requested.ok()) return control_.say(requested.message());

  // The runner waits here and not in remove(), so that hurry() can end the wait.
  const MonoTime limit = runner_now() + removal_patience;
  while (runner_now() < limit) {
    if (!sleep_unless_stopped(removal_poll_gap, control_.hurried())) return;
    const Reply reply = connections_->send_any({.target = "/api/v1/namespaces/" + name});
    if (!reply.ok()) return;
  }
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
