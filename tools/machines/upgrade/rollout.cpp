#include "tools/machines/upgrade/rollout.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "actors/cluster/rules/planned_restart.hpp"
#include "tools/machines/upgrade/node_service.hpp"
#include "tools/machines/upgrade/storage_gate.hpp"

namespace shoal::upgrade {
namespace {

constexpr Duration healthy_time_min = std::chrono::seconds(5);  // many crashes follow the start
constexpr int instances_max = 4;                                // more starts mean a crash loop
constexpr int restore_attempts_max = 3;
// A rollback has no fallback, so a slow machine gets this much more time for it.
constexpr Duration extra_time_back = std::chrono::minutes(10);
// A planned restart cannot be renewed during an installation, so it must outlast a slow one.
constexpr std::chrono::seconds plan_life = cluster::planned_restart_max;
constexpr Duration plan_renewal_gap = std::chrono::seconds(30);
constexpr Duration election_time_max = std::chrono::seconds(30);

// A command that has been replaced by another one needs no advice.
Status with_advice(const Status& status, const std::string& advice) {
  if (status.ok() || status.code() == Code::gone) return status;
  const Code code = status.code() == Code::bad_request ? Code::bad_request : Code::unavailable;
  return {code, status.message() + "\n" + advice};
}

bool is_transient(const Status& status) {
  return status.code() == Code::unavailable || status.code() == Code::timeout ||
         status.code() == Code::too_many_requests;
}

bool is_installing(const Target& target) {
  return target.found.progress.stage == Progress::installing;
}

bool is_installed(const Target& target) {
  return target.found.progress.stage == Progress::installed;
}

bool has_trouble(const ClusterState& state, const Target& target) {
  const NodeState* node = state.find(target.name());
  return node && !node->trouble.empty();
}

// Whether the machine says that its node follows no leader.
bool is_silent(const Target& target) {
  const auto service = target.machine->service();
  return service.ok() && !service->answers;
}

// Keeps the restart of one node planned, so that its pods stay in their Services.
class RestartPlan {
 public:
  RestartPlan(ClusterControl& cluster, std::string run_id)
      : cluster_(cluster), run_id_(std::move(run_id)) {}

  // The leader restarts its timer when the value changes.
  Status begin(const std::string& node) {
    node_ = node;
    written_ = cluster_.now();
    return mark_restart(cluster_, node,
                        fmt::format("{} {}-{}", plan_life.count(), run_id_, ++writes_));
  }

  // A failure is ignored, because the node that is down may be the only voter.
  void renew() {
    if (!node_.empty() && cluster_.now() - written_ >= plan_renewal_gap) (void)begin(node_);
  }

  Status end(const std::string& node) {
    node_.clear();
    return mark_restart(cluster_, node, "");
  }

 private:
  ClusterControl& cluster_;
  const std::string run_id_;
  std::string node_;
  MonoTime written_{};
  int writes_ = 0;
};

class Rollout {
 public:
  Rollout(ClusterControl& cluster, const Request& request, std::vector<Target> targets)
      : cluster_(cluster),
        request_(request),
        targets_(std::move(targets)),
        plan_(cluster, request.run_id) {}

  Result<UpgradeResult> run() {
    SHOAL_TRY(with_advice(claim_machines(), "This command has restarted no node."));
    UpgradeResult result;
    for (const auto& target : targets_) {
      result.nodes.push_back({target.name(), target.found.version, !is_done(target)});
      holds_level_ |= target.found.progress.holds_level;
    }
    SHOAL_TRY(with_advice(prepare(), "This command has restarted no node."));
    for (auto& target : targets_) {
      if (is_done(target)) continue;
      if (const Status begun = begin_restart(target); !begun.ok()) return stop_or_go_back(begun);
      cluster_.report(fmt::format("{}: installing {}", target.name(), target.package.version));
      const Status installed =
          retry_step(target, [&] { return target.machine->install_uploaded(target.relapsed); });
      const Status status = installed.ok() ? await_health(target) : installed;
      if (status.code() == Code::gone) return status;
      if (!status.ok()) return go_back(target, status, &target, installed.ok());
      target.found.version = target.package.version;
      if (const Status ended = end_restart(target, Progress::installed); !ended.ok())
        return stop_or_go_back(ended);
    }
    if (const Status healthy = await_upgraded_nodes(); !healthy.ok())
      return stop_or_go_back(healthy);
    SHOAL_TRY(
        with_advice(finish(Progress::finished, !request_.keep_hold), std::string(repeat_advice)));
    const auto state = cluster_.state();
    result.level_held = state.ok() && state->level_held;
    return result;
  }

 private:
  static constexpr std::string_view repeat_advice =
      "The upgrade is unfinished, and the feature level is held. Repeat the command to continue.";
  static constexpr std::string_view level_advice =
      "The previous package might refuse to start. Repair the node and repeat the command, or give "
      "it another package. `shoal upgrade status` shows the level.";

  bool is_done(const Target& target) const { return has_package(target.found, target.package); }

  bool is_upgraded(const Target& target) const { return is_installed(target) && is_done(target); }
  bool must_go_back(const Target& target) const {
    return is_installing(target) || is_upgraded(target);
  }

  Status check_way_back() const {
    for (const auto& target : targets_)
      if (must_go_back(target) && !can_go_back(target.found.progress, seen_))
        return {Code::conflict, "the feature level was released after the upgrade had begun"};
    return {};
  }

  // Updates `seen_`.
  Status refresh_state() {
    SHOAL_ASSIGN(auto state, cluster_.state());
    seen_ = without_own_marks(std::move(state), targets_);
    return {};
  }
  // Fails only if the API is out of reach for longer than an election.
  Status refresh_state_with_retries() {
    return cluster_.poll(election_time_max, [&] { return refresh_state(); });
  }

  Duration step_timeout() const {
    return request_.timeout + (going_back_ ? extra_time_back : Duration());
  }

  // Repeats a step while the machine or the cluster cannot be reached.
  Status retry_step(const std::function<Status()>& step) {
    std::optional<MonoTime> deadline;
    for (;; cluster_.pause()) {
      plan_.renew();
      const Status status = step();
      if (!is_transient(status) || (deadline && cluster_.now() >= *deadline)) return status;
      if (deadline) continue;
      deadline = cluster_.now() + step_timeout();
      cluster_.report(fmt::format("{}; trying again for {} s", status.message(),
                                  step_timeout() / std::chrono::seconds(1)));
    }
  }
  Status retry_step(const Target& target, const std::function<Status()>& step) {
    return retry_step([&] { return about(target.name(), step()); });
  }

  // Another command may have gone on since the plan was made.
  Status claim_machines() {
    for (auto& target : targets_)
      SHOAL_TRY(retry_step(target, [&] { return target.machine->claim(request_.run_id); }));
    for (auto& target : targets_)
      SHOAL_TRY(retry_step(target, [&]() -> Status {
        SHOAL_ASSIGN(target.found, target.machine->inspect());
        return {};
      }));
    SHOAL_TRY(retry_step([&] { return refresh_state(); }));
    for (auto& target : targets_) {
      if (is_released(target.found.progress, seen_))
        SHOAL_TRY(record(target, Progress{Progress::finished, target.found.progress.digest}));
      target.relapsed &= is_installed(target);
    }
    std::ranges::stable_partition(
        targets_, [](const Target& target) { return is_installing(target) || target.relapsed; });
    return {};
  }

  Status record(Target& target, Progress::Stage stage) {
    return record(
        target, Progress{stage, target.package.sha256, holds_level_, target.found.progress.level});
  }
  Status record(Target& target, Progress progress) {
    target.found.progress = std::move(progress);
    return retry_step(target, [&] { return target.machine->record(target.found.progress); });
  }

  // The files of an interrupted or failed installation must not replace the saved package.
  bool needs_saving(const Target& target) const {
    return !is_done(target) && !is_installing(target) && !target.relapsed;
  }

  // All machines get both packages first, so that a full disk stops the upgrade before it begins.
  // The machines learn of the hold before it exists, so an interruption cannot leave it behind.
  Status prepare() {
    if (std::ranges::all_of(targets_, [&](auto& target) { return is_done(target); })) return {};
    for (auto& target : targets_) {
      if (is_done(target)) continue;
      cluster_.report(target.name() + ": saving the installed package, and copying the new one");
      if (needs_saving(target))
        SHOAL_TRY(retry_step(target, [&] { return target.machine->save_installed(); }));
      SHOAL_TRY(retry_step(target, [&] { return target.machine->upload(target.package); }));
    }
    SHOAL_TRY(retry_step([&] { return refresh_state(); }));
    holds_level_ |= !seen_.level_held;
    for (auto& target : targets_) {
      if (is_done(target) || is_installing(target)) continue;
      // The stage `installed` of another package stays, because it excuses the node's trouble.
      Progress kept = target.found.progress;
      kept.holds_level = holds_level_;
      SHOAL_TRY(is_installed(target) ? record(target, kept) : record(target, Progress::prepared));
    }
    if (seen_.has_one_voter())
      cluster_.report("the cluster has one voter, so its API pauses while " + seen_.leader +
                      " restarts");
    cluster_.report(fmt::format("holding the feature level at {}", seen_.level));
    SHOAL_TRY(retry_step([&] { return cluster_.hold_level(true); }));
    SHOAL_TRY(retry_step(
        [&] { return refresh_state(); }));  // the level may have risen just before the hold
    for (auto& target : targets_)
      if (needs_saving(target)) target.found.progress.level = seen_.level;
    return {};
  }

  // Only a node whose stage is `installing` has a mark, so a repeated command begins with it. Going
  // back needs only a majority, because the new package may be the trouble of the other nodes.
  Status begin_restart(Target& target) {
    std::set<std::string> excused = request_.skipped;
    for (const auto& each : targets_)
      if (is_installing(each) || (is_installed(each) && !is_done(each)))
        excused.insert(each.name());
    // A repair of the node does not wait for the storage, which may need that node.
    if (!seen_.pool.spec.id.empty() && !request_.ignore_storage && !going_back_ &&
        !excused.contains(target.name()))
      SHOAL_TRY(with_advice(await_storage(cluster_, target.name(), step_timeout()),
                            "--ignore-storage would go on anyway."));
    const auto check = [&](const ClusterState& state) {
      seen_ = without_own_marks(state, targets_);
      excused.merge(outdated_workers(seen_, targets_));
      return going_back_ ? check_majority_for_repair(seen_, target.name())
                         : check_restart(seen_, target.name(), excused);
    };
    const Progress before = target.found.progress;
    return mark_when_safe(cluster_, step_timeout(), check, [&](bool marked) -> Status {
      if (!marked) SHOAL_TRY(retry_step([&] { return plan_.end(target.name()); }));
      SHOAL_TRY(marked ? record(target, Progress::installing) : record(target, before));
      return marked ? retry_step([&] { return plan_.begin(target.name()); }) : Status();
    });
  }

  Status end_restart(Target& target, Progress::Stage stage) {
    cluster_.report(target.name() + ": healthy");
    SHOAL_TRY(retry_step([&] { return plan_.end(target.name()); }));
    return record(target, stage);
  }

  // Returns "" if the cluster regards the node as healthy.
  std::string trouble_of(const Target& target) {
    if (const Status refreshed = refresh_state(); !refreshed.ok())
      return "is not known to work (" + refreshed.message() + ")";
    const NodeState* node = seen_.find(target.name());
    return node ? node->trouble : "is no longer a member";
  }

  // The error is `internal` if shoald does not stay up.
  Status await_health(Target& target) {
    const MonoTime deadline = cluster_.now() + step_timeout();
    MonoTime healthy_since = cluster_.now();
    std::set<std::string> instances;
    for (;; cluster_.pause()) {
      ServiceState service;
      SHOAL_TRY(retry_step(target, [&]() -> Status {
        SHOAL_ASSIGN(service, target.machine->service());
        return {};
      }));
      const bool is_new = instances.insert(service.instance).second;
      if (service.given_up) return {Code::internal, target.name() + ": shoald refuses to start"};
      if (instances.size() > instances_max)
        return {Code::internal, target.name() + ": shoald keeps crashing"};
      std::string trouble = service.answers ? trouble_of(target) : "does not answer";
      if (is_new && trouble.empty() && instances.size() > 1) trouble = "has crashed";
      if (!trouble.empty()) healthy_since = cluster_.now();
      // One slow poll does not show that the node has stayed up.
      if (!is_new && cluster_.now() - healthy_since >= healthy_time_min) return {};
      if (!trouble.empty() && cluster_.now() >= deadline)
        return {Code::timeout, fmt::format("{}: the node {} after {} s", target.name(), trouble,
                                           step_timeout() / std::chrono::seconds(1))};
    }
  }

  // After the release of the feature level, the previous package may refuse to start.
  Status await_upgraded_nodes() {
    if (std::ranges::none_of(targets_, is_installed)) return {};
    return cluster_.poll(step_timeout(), [&]() -> Status {
      SHOAL_TRY(refresh_state());
      for (const auto& target : targets_)
        if (seen_.level_held && is_upgraded(target) && has_trouble(seen_, target))
          return {Code::timeout, target.name() + " " + seen_.find(target.name())->trouble};
      return {};
    });
  }

  // Returns an upgraded node that is unhealthy at every poll for the whole timeout although its
  // machine answers, or null. An outage or a reboot thus does not count against the new package.
  Result<Target*> find_relapsed_node() {
    std::vector<Target*> suspects;
    for (auto& target : targets_)
      if (is_upgraded(target)) suspects.push_back(&target);
    SHOAL_TRY(refresh_state_with_retries());
    for (const MonoTime deadline = cluster_.now() + request_.timeout;; cluster_.pause()) {
      for (Target* target : std::exchange(suspects, {})) {
        if (!has_trouble(seen_, *target)) continue;
        const Status reached = target->machine->service().status();
        if (reached.code() == Code::gone) return reached;
        if (reached.ok()) suspects.push_back(target);
      }
      if (suspects.empty()) return static_cast<Target*>(nullptr);
      if (cluster_.now() >= deadline) return suspects.front();
      SHOAL_TRY(refresh_state_with_retries());
    }
  }

  // Without the API, it only stops, because it cannot know which restart the majority survives.
  Status stop_or_go_back(const Status& obstacle) {
    if (obstacle.code() == Code::gone) return obstacle;
    const auto found = find_relapsed_node();
    if (found.status().code() == Code::gone) return found.status();
    if (!found.ok() || !*found)
      return with_advice(obstacle,
                         std::string(repeat_advice) + (found.ok() ? "" : advice_without_api()));
    Target& failed = **found;
    const Status failure(Code::unavailable,
                         fmt::format("{}: the node was healthy, but now it {}", failed.name(),
                                     seen_.find(failed.name())->trouble));
    return go_back(failed, failure);
  }

  // apt and systemd have time limits of their own, which a slow machine can exceed.
  Status restore(Target& target, bool broken) {
    cluster_.report(target.name() + ": going back to the previous package");
    for (int attempt = 1;; ++attempt) {
      Status status = retry_step(target, [&] { return target.machine->install_saved(broken); });
      if (status.ok()) status = await_health(target);
      if (status.ok()) return end_restart(target, Progress::prepared);
      if (status.code() != Code::internal || attempt == restore_attempts_max) return status;
      cluster_.report(status.message() + "; trying again");
      broken = true;
    }
  }

  // Unhealthy nodes come first, because the restart of the others needs their votes. Otherwise the
  // order is the reverse of the upgrade.
  Target* next_to_restore() {
    const auto urgency = [&](const Target& target) {
      return std::tuple(damage_of(seen_, target.name()), is_installing(target),
                        has_trouble(seen_, target));
    };
    Target* next = nullptr;
    for (auto& target : targets_)
      if (must_go_back(target) && (!next || urgency(target) >= urgency(*next))) next = &target;
    return next;
  }

  // `marked` has just got the new package, but another voter may have failed since. It needs no API
  // if it follows no leader, because no working majority includes it then.
  Status await_second_restart(const Target& marked) {
    if (seen_.has_one_voter()) return {};
    return cluster_.poll(step_timeout(), [&]() -> Status {
      plan_.renew();
      const Status refreshed = refresh_state();
      if (refreshed.ok()) return check_majority_for_repair(seen_, marked.name());
      if (!is_silent(marked)) return refreshed;
      cluster_.report(refreshed.message() + "." + advice_without_api());
      return {};
    });
  }

  // The restart of `begun` is still planned. That holds until another node restarts.
  Status restore_all(Target* begun, bool broken) {
    for (;; begun = nullptr) {
      // The API of a cluster with one voter always fails with that voter.
      const Status refreshed =
          begun && seen_.has_one_voter() ? refresh_state() : refresh_state_with_retries();
      Target* target = begun && !refreshed.ok() ? begun : next_to_restore();
      if (!target) return {};
      SHOAL_TRY(check_way_back());
      SHOAL_TRY(target == begun ? await_second_restart(*target) : begin_restart(*target));
      SHOAL_TRY(check_way_back());  // the wait may have been long
      SHOAL_TRY(restore(*target, target == begun ? broken : has_trouble(seen_, *target)));
    }
  }

  Status go_back(Target& failed, const Status& failure, Target* begun = nullptr,
                 bool broken = false) {
    going_back_ = true;
    cluster_.report(failure.message());
    if (const auto log = failed.machine->last_log_lines(); !log.empty())
      cluster_.report("the end of its log:\n" + log);
    Status status = restore_all(begun, broken);
    const bool stays_held = status.ok() && holds_level_ && !await_previous_levels();
    if (status.ok()) status = finish(Progress::none, !stays_held);
    if (!status.ok())
      return with_advice(about("the upgrade has failed, and so has going back", status),
                         advice_after_going_back_halfway());
    if (stays_held)
      cluster_.report(
          "the feature level stays held, because it might rise; see `shoal upgrade status`");
    return with_advice(about("the upgrade has failed", failure),
                       "All nodes that it had changed run their previous packages again.");
  }

  std::string changed_nodes() const {
    std::vector<std::string> names;
    for (const auto& target : targets_)
      if (must_go_back(target)) names.push_back(target.name());
    return fmt::format("{}", fmt::join(names, ", "));
  }

  // The text begins with a space, unless it is empty.
  std::string advice_without_api() const {
    if (changed_nodes().empty() || !check_way_back().ok()) return "";
    return fmt::format(
        " If the API stays down because shoald fails on the changed nodes ({}), run `dpkg "
        "--install {}/shoal-previous.deb; systemctl reset-failed shoal; systemctl restart shoal` "
        "where it fails. Then give this command the previous package.",
        changed_nodes(), remote::package_folder);
  }

  std::string advice_after_going_back_halfway() {
    const bool has_api = refresh_state().ok();
    if (!check_way_back().ok()) return std::string(level_advice);
    const std::string left = changed_nodes();
    return fmt::format(
        "The feature level is held. These nodes have not gone back: {}. Repair the cause, and "
        "repeat the command: it tries the new package again, and goes back if that fails. To only "
        "go back, give it the previous package, which these machines keep in {}.{}",
        left.empty() ? "none" : left, remote::package_folder, has_api ? "" : advice_without_api());
  }

  // A node that is back may not have reported its levels yet. A higher level would lock it out.
  bool await_previous_levels() {
    const auto check = [&]() -> Status {
      SHOAL_ASSIGN(const auto state, cluster_.state());
      const auto is_ahead = [&](const NodeState& node) { return node.highest_level > state.level; };
      return std::ranges::all_of(state.nodes, is_ahead) ? Status(Code::conflict, "") : Status();
    };
    return cluster_.poll(step_timeout(), check).ok();
  }

  Status finish(Progress::Stage stage, bool release) {
    if (holds_level_ && release) SHOAL_TRY(retry_step([&] { return cluster_.hold_level(false); }));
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
  RestartPlan plan_;
  ClusterState seen_;  // from the last successful poll
  bool going_back_ = false;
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
