#include "tools/upgrade/rollout.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/cluster/rules/planned_restart.hpp"
#include "tools/upgrade/absence.hpp"

namespace shoal::upgrade {
namespace {

constexpr Duration healthy_time_min = std::chrono::seconds(5);  // many crashes follow the start
constexpr int instances_max = 4;                                // more show a crash loop
constexpr int restore_attempts_max = 3;
// There is no alternative to going back, so a slow machine gets this much more time for it.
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

  // The leader counts anew when the value changes.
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
      cluster_.report(fmt::format("{}: installing {}", target.name(), request_.package.version));
      const Status installed =
          insist(target, [&] { return target.machine->install_uploaded(target.relapsed); });
      const Status status = installed.ok() ? await_health(target) : installed;
      if (status.code() == Code::gone) return status;
      if (!status.ok()) return go_back(target, status, installed.ok());
      target.found.version = request_.package.version;
      if (const Status ended = end_restart(target, Progress::installed); !ended.ok())
        return stop_or_go_back(ended, &target);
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

  bool is_done(const Target& target) const { return has_package(target.found, request_.package); }

  bool is_upgraded(const Target& target) const { return is_installed(target) && is_done(target); }
  bool must_go_back(const Target& target) const {
    return is_installing(target) || is_upgraded(target);
  }

  // Fails only if the API is out of reach for longer than an election.
  Result<ClusterState> settled_state() {
    Result<ClusterState> state = ClusterState();
    (void)cluster_.poll(election_time_max, [&] { return (state = cluster_.state()).status(); });
    return state;
  }

  Duration patience() const {
    return request_.timeout + (going_back_ ? extra_time_back : Duration());
  }

  // Repeats a step while the machine or the cluster cannot be reached.
  Status insist(const std::function<Status()>& step) {
    std::optional<MonoTime> deadline;
    for (;; cluster_.pause()) {
      plan_.renew();
      const Status status = step();
      if (!is_transient(status) || (deadline && cluster_.now() >= *deadline)) return status;
      if (deadline) continue;
      deadline = cluster_.now() + patience();
      cluster_.report(fmt::format("{}; trying again for {} s", status.message(),
                                  patience() / std::chrono::seconds(1)));
    }
  }
  Status insist(const Target& target, const std::function<Status()>& step) {
    return insist([&] { return about(target.name(), step()); });
  }

  // Another command may have gone on since the plan was made.
  Status claim_machines() {
    for (auto& target : targets_)
      SHOAL_TRY(insist(target, [&] { return target.machine->claim(request_.run_id); }));
    for (auto& target : targets_)
      SHOAL_TRY(insist(target, [&]() -> Status {
        SHOAL_ASSIGN(target.found, target.machine->survey());
        return {};
      }));
    for (auto& target : targets_) target.relapsed &= is_installed(target);
    std::ranges::stable_partition(
        targets_, [](const Target& target) { return is_installing(target) || target.relapsed; });
    return {};
  }

  Status record(Target& target, Progress::Stage stage) {
    return record(target, Progress{stage, request_.package.sha256, holds_level_});
  }
  Status record(Target& target, Progress progress) {
    target.found.progress = std::move(progress);
    return insist(target, [&] { return target.machine->record(target.found.progress); });
  }

  // All machines get both packages first, so that a full disk stops the upgrade before it begins.
  // The machines learn of the hold before it exists, so an interruption cannot leave it behind.
  Status prepare() {
    if (std::ranges::all_of(targets_, [&](auto& target) { return is_done(target); })) return {};
    for (auto& target : targets_) {
      if (is_done(target)) continue;
      cluster_.report(target.name() + ": saving the installed package, and copying the new one");
      // The files of an interrupted or failed installation must not replace the saved package.
      if (!is_installing(target) && !target.relapsed)
        SHOAL_TRY(insist(target, [&] { return target.machine->save_installed(); }));
      SHOAL_TRY(insist(target, [&] { return target.machine->upload(request_.package); }));
    }
    ClusterState state;
    SHOAL_TRY(insist([&]() -> Status {
      SHOAL_ASSIGN(state, cluster_.state());
      return {};
    }));
    holds_level_ |= !state.level_held;
    for (auto& target : targets_) {
      if (is_done(target) || is_installing(target)) continue;
      // The stage `installed` of another package stays, because it excuses the node's trouble.
      const Progress kept{Progress::installed, target.found.progress.digest, holds_level_};
      SHOAL_TRY(is_installed(target) ? record(target, kept) : record(target, Progress::prepared));
    }
    has_one_voter_ = state.has_one_voter();
    if (has_one_voter_)
      cluster_.report("the cluster has one voter, so its API pauses while " + state.leader +
                      " restarts");
    cluster_.report(fmt::format("holding the feature level at {}", state.level));
    return insist([&] { return cluster_.hold_level(true); });
  }

  // Only a node whose stage is `installing` has a mark, so a repeated command begins with it. Going
  // back needs only a majority, because the new package may be the trouble of the other nodes.
  Status begin_restart(Target& target) {
    std::set<std::string> excused = request_.skipped;
    for (const auto& each : targets_)
      if (is_installing(each) || (is_installed(each) && !is_done(each)))
        excused.insert(each.name());
    const auto check = [&](const ClusterState& state) {
      excused.merge(outdated_workers(state, targets_, request_.package));
      return going_back_ ? check_majority_for_repair(state, target.name())
                         : check_restart(state, target.name(), excused);
    };
    const Progress before = target.found.progress;
    return begin_absence(cluster_, patience(), check, [&](bool marked) -> Status {
      if (!marked) SHOAL_TRY(insist([&] { return plan_.end(target.name()); }));
      SHOAL_TRY(marked ? record(target, Progress::installing) : record(target, before));
      return marked ? insist([&] { return plan_.begin(target.name()); }) : Status();
    });
  }

  Status end_restart(Target& target, Progress::Stage stage) {
    cluster_.report(target.name() + ": healthy");
    SHOAL_TRY(insist([&] { return plan_.end(target.name()); }));
    return record(target, stage);
  }

  // Returns "" if the cluster regards the node as healthy.
  std::string trouble_of(const Target& target) {
    const auto state = cluster_.state();
    if (!state.ok()) return "is not known to work (" + state.status().message() + ")";
    const NodeState* node = state->find(target.name());
    return node ? node->trouble : "is no longer a member";
  }

  // The error is `internal` if shoald does not stay up.
  Status await_health(Target& target) {
    const MonoTime deadline = cluster_.now() + patience();
    MonoTime healthy_since = cluster_.now();
    std::set<std::string> instances;
    for (;; cluster_.pause()) {
      ServiceState service;
      SHOAL_TRY(insist(target, [&]() -> Status {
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
      // One slow look does not show that the node has stayed up.
      if (!is_new && cluster_.now() - healthy_since >= healthy_time_min) return {};
      if (!trouble.empty() && cluster_.now() >= deadline)
        return {Code::timeout, fmt::format("{}: the node {} after {} s", target.name(), trouble,
                                           patience() / std::chrono::seconds(1))};
    }
  }

  // After the release of the feature level, the previous package may refuse to start.
  Status await_upgraded_nodes() {
    if (std::ranges::none_of(targets_, is_installed)) return {};
    return cluster_.poll(patience(), [&]() -> Status {
      SHOAL_ASSIGN(const auto state, cluster_.state());
      for (const auto& target : targets_)
        if (state.level_held && is_upgraded(target) && has_trouble(state, target))
          return {Code::timeout, target.name() + " " + state.find(target.name())->trouble};
      return {};
    });
  }

  // The new package is the suspect if a node that has passed its health check is unhealthy now.
  // `newest` has passed it too, but that may not be recorded yet.
  Status stop_or_go_back(const Status& obstacle, const Target* newest = nullptr) {
    if (obstacle.code() == Code::gone) return obstacle;
    const auto state = settled_state();
    for (auto& target : targets_) {
      if (!is_upgraded(target) && &target != newest) continue;
      if (!(state.ok() ? has_trouble(*state, target) : is_silent(target))) continue;
      const auto trouble = state.ok() ? state->find(target.name())->trouble : "does not answer";
      const Status failure(Code::unavailable, fmt::format("{}: the node was healthy, but now it {}",
                                                          target.name(), trouble));
      return go_back(target, failure, true);
    }
    return with_advice(obstacle, std::string(repeat_advice));
  }

  // apt and systemd have time limits of their own, which a slow machine can exceed.
  Status restore(Target& target, bool broken) {
    cluster_.report(target.name() + ": going back to the previous package");
    for (int attempt = 1;; ++attempt) {
      Status status = insist(target, [&] { return target.machine->install_saved(broken); });
      if (status.ok()) status = await_health(target);
      if (status.ok()) return end_restart(target, Progress::prepared);
      if (status.code() != Code::internal || attempt == restore_attempts_max) return status;
      cluster_.report(status.message() + "; trying again");
      broken = true;
    }
  }

  // Without the API, no node can be marked or seen healthy, and several nodes may be missing for a
  // majority. Nodes that follow no leader go back together. Returns whether there are any.
  Result<bool> revive_silent_nodes() {
    std::vector<Target*> silent;
    for (auto& target : targets_)
      if (must_go_back(target) && is_silent(target)) silent.push_back(&target);
    for (Target* target : silent) {
      cluster_.report(target->name() + ": follows no leader; installing the previous package");
      SHOAL_TRY(record(*target, Progress::installing));
      // restore() installs it again, so this attempt may fail.
      const Status status = insist(*target, [&] { return target->machine->install_saved(true); });
      if (status.code() == Code::gone) return status;
    }
    return !silent.empty();
  }

  // Unhealthy nodes come first, because the restart of the others needs their votes. Otherwise the
  // order is the reverse of the upgrade.
  Target* next_to_restore(const Result<ClusterState>& state) {
    const auto urgency = [&](const Target& target) {
      return std::tuple(state.ok() && is_out_of_order(*state, target.name()), is_installing(target),
                        state.ok() && has_trouble(*state, target));
    };
    Target* next = nullptr;
    for (auto& target : targets_)
      if (must_go_back(target) && (!next || urgency(target) >= urgency(*next))) next = &target;
    return next;
  }

  // The restart of `begun` has been checked and planned. That holds until another node restarts.
  Status restore_all(Target* begun, bool broken) {
    // The API of a cluster with one voter always fails with that voter.
    if (!(begun && has_one_voter_) && !settled_state().ok()) {
      SHOAL_ASSIGN(const bool revived, revive_silent_nodes());
      if (revived) begun = nullptr;
    }
    for (;; begun = nullptr) {
      const auto state = cluster_.state();
      Target* target = next_to_restore(state);
      if (!target) return {};
      if (target != begun) SHOAL_TRY(begin_restart(*target));
      SHOAL_TRY(
          restore(*target, target == begun ? broken : state.ok() && has_trouble(*state, *target)));
    }
  }

  Status go_back(Target& failed, const Status& failure, bool broken) {
    going_back_ = true;
    cluster_.report(failure.message());
    if (const auto log = failed.machine->last_log_lines(); !log.empty())
      cluster_.report("the end of its log:\n" + log);
    Status status = restore_all(is_installing(failed) ? &failed : nullptr, broken);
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

  std::string advice_after_going_back_halfway() const {
    std::vector<std::string> left;
    for (const auto& target : targets_)
      if (must_go_back(target)) left.push_back(target.name());
    return fmt::format(
        "The feature level is held. These nodes have not gone back: {}. Repair the cause, and "
        "repeat the command: it tries the new package again, and goes back if that fails. To only "
        "go back, give it the previous package, which these machines keep in {}.",
        left.empty() ? "none" : fmt::format("{}", fmt::join(left, ", ")), remote::package_folder);
  }

  // A node that is back may not have reported its levels yet. A higher level would lock it out.
  bool await_previous_levels() {
    const auto check = [&]() -> Status {
      SHOAL_ASSIGN(const auto state, cluster_.state());
      const auto is_ahead = [&](const NodeState& node) { return node.highest_level > state.level; };
      return std::ranges::all_of(state.nodes, is_ahead) ? Status(Code::conflict, "") : Status();
    };
    return cluster_.poll(patience(), check).ok();
  }

  Status finish(Progress::Stage stage, bool release) {
    if (holds_level_ && release) SHOAL_TRY(insist([&] { return cluster_.hold_level(false); }));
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
  bool going_back_ = false;
  bool has_one_voter_ = false;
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
