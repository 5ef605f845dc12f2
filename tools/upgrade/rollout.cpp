#include "tools/upgrade/rollout.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/cluster/rules/planned_restart.hpp"

namespace shoal::upgrade {
namespace {

constexpr Duration healthy_time_min = std::chrono::seconds(5);  // many crashes follow the start
constexpr int instances_max = 4;                                // more show a crash loop
constexpr Duration install_time = std::chrono::minutes(1);      // a part of the planned restart

Status with_advice(const Status& status, const std::string& advice) {
  if (status.ok()) return status;
  const Code code = status.code() == Code::bad_request ? Code::bad_request : Code::unavailable;
  return {code, status.message() + "\n" + advice};
}

class Rollout {
 public:
  Rollout(ClusterControl& cluster, const Request& request, std::vector<Target> targets)
      : cluster_(cluster), request_(request), targets_(std::move(targets)) {}

  Result<UpgradeResult> run() {
    UpgradeResult result;
    for (const auto& target : targets_) {
      result.nodes.push_back({target.name(), target.found.version, !is_done(target)});
      holds_level_ |= target.found.progress.holds_level;
    }
    SHOAL_TRY(with_advice(prepare(), "This command has restarted no node."));
    for (auto& target : targets_) {
      if (is_done(target)) continue;
      SHOAL_TRY(with_advice(begin_restart(target), std::string(repeat_advice)));
      cluster_.report(fmt::format("{}: installing {}", target.name(), request_.package.version));
      const Status installed = target.machine->install_uploaded();
      const Status status = installed.ok() ? await_health(target) : installed;
      if (!status.ok()) return go_back(target, about(target.name(), status), installed.ok());
      SHOAL_TRY(with_advice(end_restart(target, Progress::installed), std::string(repeat_advice)));
      target.found.version = request_.package.version;
    }
    SHOAL_TRY(
        with_advice(finish(Progress::finished, !request_.keep_hold), std::string(repeat_advice)));
    const auto state = cluster_.state();
    result.level_held = state.ok() && state->level_held;
    return result;
  }

 private:
  static constexpr std::string_view repeat_advice =
      "The upgrade is unfinished, and the feature level is held. Repeat the command to continue.";

  bool is_done(const Target& target) const { return has_package(target.found, request_.package); }

  Status record(Target& target, Progress::Stage stage) {
    target.found.progress = {stage, request_.package.sha256, holds_level_};
    return about(target.name(), target.machine->record(target.found.progress));
  }

  // All machines get both packages first, so that a full disk stops the upgrade before it begins.
  // The machines learn of the hold before it exists, so an interruption cannot leave it behind.
  Status prepare() {
    if (std::ranges::all_of(targets_, [&](auto& target) { return is_done(target); })) return {};
    for (auto& target : targets_) {
      if (is_done(target)) continue;
      cluster_.report(target.name() + ": saving the installed package, and copying the new one");
      // The files of an interrupted installation must not replace the saved package.
      if (target.found.progress.stage != Progress::installing)
        SHOAL_TRY(about(target.name(), target.machine->save_installed()));
      SHOAL_TRY(about(target.name(), target.machine->upload(request_.package)));
    }
    SHOAL_ASSIGN(const auto state, cluster_.state());
    holds_level_ |= !state.level_held;
    for (auto& target : targets_)
      if (!is_done(target) && target.found.progress.stage != Progress::installing)
        SHOAL_TRY(record(target, Progress::prepared));
    if (state.voters() == 1)
      cluster_.report("the cluster has one voter, so its API pauses while " + state.leader +
                      " restarts");
    cluster_.report(fmt::format("holding the feature level at {}", state.level));
    return cluster_.hold_level(true);
  }

  Status annotate(const Target& target, const std::string& value) {
    const auto patch = fmt::format(R"({{"metadata":{{"annotations":{{"{}":{}}}}}}})",
                                   cluster::planned_restart_annotation, value);
    const Status status = cluster_.send("PATCH", node_path(target.name()), patch).status();
    return status.code() == Code::not_found ? Status() : status;  // a witness has no Node
  }

  // The planned restart is long enough to go back, so even a failed upgrade replaces no pod.
  Status begin_restart(Target& target) {
    std::set<std::string> excused = request_.skipped;
    for (const auto& each : targets_)
      if (each.found.progress.stage == Progress::installing) excused.insert(each.name());
    SHOAL_TRY(cluster_.poll(request_.timeout, [&]() -> Status {
      SHOAL_ASSIGN(const auto state, cluster_.state());
      return check_restart(state, target.name(), excused);
    }));
    SHOAL_TRY(record(target, Progress::installing));
    const auto seconds = (request_.timeout + install_time) / std::chrono::seconds(1);
    return annotate(target, fmt::format("\"{}\"", seconds));
  }

  Status end_restart(Target& target, Progress::Stage stage) {
    cluster_.report(target.name() + ": healthy");
    SHOAL_TRY(annotate(target, "null"));
    return record(target, stage);
  }

  // Returns "" if the cluster regards the node as healthy.
  std::string trouble_of(const Target& target) {
    const auto state = cluster_.state();
    if (!state.ok()) return "is not known to work (" + state.status().message() + ")";
    const NodeState* node = state->find(target.name());
    return node ? node->trouble : "is no longer a member";
  }

  Status await_health(Target& target) {
    const MonoTime deadline = cluster_.now() + request_.timeout;
    MonoTime healthy_since = cluster_.now();
    std::set<std::string> instances;
    for (;; cluster_.pause()) {
      SHOAL_ASSIGN(const auto service, target.machine->service());
      const bool is_new = instances.insert(service.instance).second;
      if (service.given_up) return {Code::unavailable, "shoald refuses to start"};
      if (instances.size() > instances_max) return {Code::unavailable, "shoald keeps crashing"};
      std::string trouble = service.answers ? trouble_of(target) : "does not answer";
      if (is_new && trouble.empty() && instances.size() > 1) trouble = "has crashed";
      if (!trouble.empty()) healthy_since = cluster_.now();
      if (cluster_.now() - healthy_since >= healthy_time_min) return {};
      if (!trouble.empty() && cluster_.now() >= deadline)
        return {Code::timeout, fmt::format("the node {} after {} s", trouble,
                                           request_.timeout / std::chrono::seconds(1))};
    }
  }

  Status restore(Target& target, bool broken) {
    cluster_.report(target.name() + ": going back to the previous package");
    if (target.found.progress.stage != Progress::installing) SHOAL_TRY(begin_restart(target));
    SHOAL_TRY(about(target.name(), target.machine->install_saved(broken)));
    SHOAL_TRY(about(target.name(), await_health(target)));
    return end_restart(target, Progress::prepared);
  }

  Status go_back(Target& failed, const Status& failure, bool broken) {
    cluster_.report(failure.message());
    if (const auto log = failed.machine->last_log_lines(); !log.empty())
      cluster_.report("the end of its log:\n" + log);
    Status status = restore(failed, broken);
    for (auto target = targets_.rbegin(); status.ok() && target != targets_.rend(); ++target)
      if (target->found.progress.stage == Progress::installed && is_done(*target))
        status = restore(*target, false);
    if (status.ok()) status = finish(Progress::none, !would_level_rise());
    if (status.ok())
      return with_advice(about("the upgrade has failed", failure),
                         "All nodes that it had changed run their previous packages again.");
    return with_advice(about("the upgrade has failed, and so has going back", status),
                       "The feature level is held. Repair the node, and run this command again "
                       "with the new package or with the previous one.");
  }

  // A node that is back may not have reported its levels yet. A higher level would lock it out.
  bool would_level_rise() {
    const auto state = cluster_.state();
    return !state.ok() || std::ranges::all_of(state->nodes, [&](const NodeState& node) {
      return node.highest_level > state->level;
    });
  }

  Status finish(Progress::Stage stage, bool release) {
    if (holds_level_ && release) SHOAL_TRY(cluster_.hold_level(false));
    holds_level_ = false;
    for (auto& target : targets_) {
      const Progress& progress = target.found.progress;
      if (progress.stage != Progress::none && progress.stage != Progress::finished)
        SHOAL_TRY(record(target, stage));
    }
    return {};
  }

  ClusterControl& cluster_;
  const Request& request_;
  std::vector<Target> targets_;
  bool holds_level_ = false;  // otherwise an administrator holds it, and it stays held
};

}  // namespace

Result<UpgradeResult> apply_upgrade(ClusterControl& cluster, const Request& request) {
  cluster.report("checking the cluster and its machines");
  auto targets = plan_upgrade(cluster, request);
  SHOAL_TRY(with_advice(targets.status(), "Nothing was changed."));
  return Rollout(cluster, request, std::move(*targets)).run();
}

}  // namespace shoal::upgrade
