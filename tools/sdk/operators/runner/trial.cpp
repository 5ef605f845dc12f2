#include "tools/sdk/operators/runner/trial.hpp"

#include <fmt/format.h>

#include <cmath>
#include <filesystem>
#include <span>
#include <thread>

#include "tools/sdk/operators/runner/isolation.hpp"
#include "tools/sdk/operators/runner/logged_process.hpp"
#include "tools/sdk/operators/runner/operator_process.hpp"

namespace shoal::operators {
namespace {

using scenario::Step;
using Expectations = std::vector<const Step*>;

constexpr Duration trial_tick = 50ms, check_gap = 500ms;
// If the cluster looks as it should, it is at rest after this long without requests and changes.
constexpr Duration short_rest = 400ms;
constexpr Duration hold_max = 5s;  // for an operator that does not rest while it sees old objects
constexpr Duration expect_default = 30s, rest_wait_max = 2min;
// Time in which processes are busy, or wait for a CPU, counts this many times less.
constexpr int busy_discount = 8;
constexpr double demand_weight = 0.05;  // of one tick in the moving average
constexpr int late_quiet_periods = 4;
constexpr int own_exits_max = 5;

class Trial {
 public:
  Trial(const TestSettings& settings, const TrialSetup& setup, TestCluster& cluster,
        uint64_t revision)
      : settings_(settings),
        setup_(setup),
        cluster_(cluster),
        history_(cluster.access(), revision, std::bind_front(scenario::ignores, settings.scenario)),
        proxy_(cluster.access(), history_, settings.scenario.operator_setup.exec, setup.plan),
        operator_(settings, setup.folder, cluster, proxy_) {}

  Result<TrialResult> run() {
    SHOAL_TRY(proxy_.listen(settings_.certificate));
    history_.follow({"", "v1", "pods"});
    history_.follow({"", "v1", "persistentvolumeclaims"});
    const auto& steps = settings_.scenario.steps;
    const Step setup_step{.objects = settings_.scenario.given};
    auto next = steps.begin();
    for (const Step* step = &setup_step; step && result_.differences.empty();) {
      const auto end = std::find_if(next, steps.end(), is_write);
      const Status status = run_stage(*step, {next, end}, end == steps.end());
      if (!status.ok())
        return Status(status.code(), step->number == 0 ? status.message()
                                                       : fmt::format("step {}: {}", step->number,
                                                                     status.message()));
      step = end == steps.end() || step->number == setup_.last_step ? nullptr : &*end;
      next = step ? end + 1 : end;
    }
    update_trace();
    const auto activity = proxy_.activity();
    const auto& writes = result_.trace.writes;
    result_.writes_after_fault.assign(
        writes.begin() + static_cast<ptrdiff_t>(activity.writes_before_fault), writes.end());
    result_.injected = activity.injected;
    result_.resources = history_.resources();
    return std::move(result_);
  }

 private:
  bool plans(Fault fault) const { return setup_.plan && setup_.plan->fault == fault; }

  // `next_steps` are the expectations and waits up to the next write.
  Status run_stage(const Step& step, std::span<const Step> next_steps, bool is_last) {
    const bool planned = setup_.plan && setup_.plan->step == step.number;
    const bool settles = step.settle || is_last || !next_steps.empty();
    SHOAL_ASSIGN(const uint64_t revision, cluster_.revision());
    result_.trace.stages.push_back(
        {step.number, revision, settles, step.verb == Step::Verb::remove});
    proxy_.begin_step(step.number);
    if (planned && plans(Fault::down)) operator_.kill();
    SHOAL_TRY(write(step));
    if (planned && plans(Fault::down)) SHOAL_TRY(await_short_rest());
    if (!operator_.pid()) SHOAL_TRY(restart());
    if (plans(Fault::merge) && step.number >= setup_.plan->from && step.number < setup_.plan->step)
      return await_short_rest();
    if (!settles) return {};
    Expectations expectations;
    for (const Step& next_step : next_steps) {
      if (next_step.verb == Step::Verb::expect) expectations.push_back(&next_step);
      if (next_step.verb != Step::Verb::wait) continue;
      SHOAL_TRY(await(std::exchange(expectations, {}), false));
      for (const MonoTime end = now_ + next_step.duration; now_ < end;) SHOAL_TRY(tick());
    }
    SHOAL_TRY(await(expectations, true));
    if (step.number == 0) result_.first_watches = proxy_.activity().watched_kinds;
    if (step.number == setup_.last_step) return await_late_changes(expectations);
    return planned && plans(Fault::stale) ? travel_back(expectations) : Status();
  }

  Status write(const Step& step) {
    for (const auto& object : step.objects) {
      SHOAL_ASSIGN(const auto resource, cluster_.resource_of(object));
      history_.follow(resource);
      result_.trace.stages.back().objects.insert(resource.key_of(object));
      const Status status = cluster_.write(step, object);
      if (!status.ok()) return {status.code(), object.title() + ": " + status.message()};
    }
    if (setup_.reference)
      for (const auto& resource : setup_.reference->resources) history_.follow(resource);
    unchanged_ = silent_ = {};
    return {};
  }

  Status await_late_changes(const Expectations& expectations) {
    const Duration limit = late_quiet_periods * settings_.quiet;
    for (Duration waited{}; waited < limit && result_.differences.empty(); waited += operator_tick_)
      SHOAL_TRY(tick());
    return await(expectations, true);
  }

  Status travel_back(const Expectations& expectations) {
    const auto revision = stale_revision(*setup_.plan, result_.trace);
    if (!revision || !result_.differences.empty()) return {};
    operator_.kill();
    SHOAL_ASSIGN(result_.trace.stale_begin, cluster_.revision());
    proxy_.serve_revision(*revision);
    SHOAL_TRY(restart());
    return await(expectations, true);
  }

  Status restart() {
    if (operator_.pid()) operator_.kill();
    unchanged_ = silent_ = {};
    return operator_.start();
  }

  // Lets a little time pass, and restarts the operator as a kubelet would.
  Status tick() {
    std::this_thread::sleep_for(trial_tick);
    if (setup_.stops()) return {Code::unavailable, "the run was stopped"};
    SHOAL_TRY(cluster_.check_running());
    history_.resume();
    if (const auto end = operator_.ended()) {
      if (!setup_.reference) return {Code::gone, "the operator " + *end};
      if (++result_.own_exits > own_exits_max)
        result_.differences = {{"the operator", "exits", "exits again and again", true}};
      SHOAL_TRY(restart());
    }
    if (proxy_.activity().wants_kill) SHOAL_TRY(restart());
    measure_rest();
    return {};
  }

  void measure_rest() {
    // On a busy machine, time without a change may only mean a lack of CPU time. After a short
    // rest, only the operator's timers can cause a change, so the other processes do not matter.
    const bool operator_works = operator_.pid() && any_is_busy(family_of(*operator_.pid()));
    const bool busy = operator_works || (silent_ < short_rest && cluster_or_proxy_is_busy());
    const auto before = std::exchange(activity_, proxy_.activity());
    const Duration passed = discounted(busy);
    operator_tick_ = discounted(operator_works || activity_.in_flight > 0);
    *setup_.cpu_demand = std::lerp(setup_.cpu_demand->load(), busy ? 1.0 : 0.0, demand_weight);
    const uint64_t progress = history_.progress();
    const bool changed = progress_ != progress;
    progress_ = progress;
    now_ = system_clock().mono();
    if (changed) {
      result_.longest_pause = std::max(result_.longest_pause, unchanged_);
      for (const auto& claim : history_.objects("persistentvolumeclaims")) cluster_.resize(claim);
    }
    const bool starting = operator_.pid() && (activity_.requests == 0 ||
                                              activity_.watched_kinds != before.watched_kinds);
    const bool asks = activity_.requests != before.requests || activity_.in_flight > 0;
    unchanged_ = changed || starting
                     ? Duration()
                     : unchanged_ + (unchanged_ < short_rest ? passed : operator_tick_);
    silent_ = changed || starting || asks ? Duration() : silent_ + passed;
  }

  static Duration discounted(bool busy) { return busy ? trial_tick / busy_discount : trial_tick; }
  bool cluster_or_proxy_is_busy() const { return any_is_busy({cluster_.pid(), getpid()}); }
  bool has_started() const {
    return !operator_.pid() || !setup_.reference ||
           activity_.watched_kinds >= setup_.reference->first_watches;
  }
  bool rests_briefly() const {
    return (has_started() && silent_ >= short_rest) || unchanged_ >= settings_.quiet;
  }

  // Gives up after a while, because the operator may be unable to rest during the fault.
  Status await_short_rest() {
    Duration waited{};
    for (const MonoTime end = now_ + rest_wait_max; now_ < end && waited < hold_max;) {
      SHOAL_TRY(tick());
      if (rests_briefly()) break;
      if (has_started() && activity_.requests > 0) waited += operator_tick_;
    }
    return {};
  }

  Status end_hold() {
    SHOAL_TRY(await_short_rest());
    if (plans(Fault::stale)) {
      SHOAL_ASSIGN(result_.trace.stale_end, cluster_.revision());
    }
    proxy_.release();
    unchanged_ = silent_ = {};
    return {};
  }

  // Waits until the cluster is at rest and as it should be, or else records how it differs.
  Status await(const Expectations& expectations, bool ends_stage) {
    Duration within = setup_.reference ? Duration() : expect_default;
    for (const Step* step : expectations) within = std::max(within, step->duration);
    MonoTime began = now_ = system_clock().mono();
    const Duration limit = rest_wait_max + within + setup_.patience + settings_.quiet;
    std::optional<uint64_t> checked;
    MonoTime next_check = began;
    std::vector<Difference> found;
    while (result_.differences.empty()) {
      SHOAL_TRY(tick());
      if (activity_.holds) {
        SHOAL_TRY(end_hold());
        began = now_;
      }
      // A slow machine also passes the limit, but then nothing changes.
      if (now_ - began > limit && unchanged_ == Duration()) return report({restless()});
      if (!rests_briefly()) continue;
      // An expectation can concern a kind or a field that the history leaves out.
      if (checked != progress_ || now_ >= next_check) {
        checked = progress_;
        SHOAL_ASSIGN(found, check(expectations, ends_stage));
        next_check = now_ + check_gap;
      }
      const bool rests = unchanged_ >= settings_.quiet;
      if (found.empty() && (rests || setup_.reference || !ends_stage)) break;
      const bool lasts = std::ranges::any_of(found, &Difference::lasts);
      const bool expects =
          now_ - began < within && !found.empty() && found.back().aspect == "unmet";
      if (rests && (lasts || (unchanged_ >= setup_.patience && !expects)))
        return report(std::move(found));
    }
    return {};
  }

  Result<std::vector<Difference>> check(const Expectations& expectations, bool ends_stage) {
    std::vector<Difference> found;
    if (ends_stage && setup_.reference) {
      update_trace();
      const bool hurried = !std::ranges::all_of(result_.trace.stages, &Stage::settles);
      found = setup_.reference->baseline.compare(
          result_.trace, hurried || (setup_.plan && setup_.plan->hides_states()));
    }
    for (const Step* step : expectations) {
      for (const auto& pattern : step->objects) {
        SHOAL_ASSIGN(const auto resource, cluster_.resource_of(pattern));
        history_.follow(resource);
      }
      SHOAL_ASSIGN(const auto why, cluster_.unmet(*step));
      if (!why.empty())
        found.push_back({fmt::format("the expectation of step {}", step->number), "unmet", why});
    }
    return found;
  }

  Difference restless() const {
    if (activity_.requests == 0)
      return {"the operator", "silent",
              "has sent no request; does it read $KUBECONFIG? " +
                  quote_log(setup_.folder + "/operator.log")};
    return {"the cluster", "restless",
            fmt::format("does not come to rest; {} has changed last (`ignore` leaves out a field)",
                        history_.last_changed())};
  }

  Status report(std::vector<Difference> found) {
    if (!setup_.reference) return {Code::invalid, found[0].object + ": " + found[0].text};
    result_.differences = std::move(found);
    return {};
  }

  void update_trace() {
    result_.trace.changes = history_.changes();
    proxy_.describe_operator(result_.trace);
  }

  const TestSettings& settings_;
  const TrialSetup& setup_;
  TestCluster& cluster_;
  History history_;
  FaultProxy proxy_;
  OperatorProcess operator_;
  TrialResult result_;
  // As of the last tick:
  MonoTime now_ = system_clock().mono();
  FaultProxy::Activity activity_;
  uint64_t progress_ = 0;
  Duration operator_tick_{};  // its length; less if the operator worked or waited for an answer
  Duration unchanged_{}, silent_{};  // the time without changes, and also without requests
};

Result<TrialResult> run_in_this_thread(const TestSettings& settings, const TrialSetup& setup) {
  if (settings.isolated) SHOAL_TRY(isolate_thread());
  std::error_code error;
  std::filesystem::create_directories(setup.folder + "/cluster", error);
  if (error)
    return Status(Code::internal, "cannot create " + setup.folder + ": " + error.message());
  SHOAL_ASSIGN(const auto cluster, TestCluster::start(settings.shoald, setup.folder,
                                                      settings.scenario.operator_setup.nodes));
  SHOAL_ASSIGN(const uint64_t revision, cluster->revision());
  return Trial(settings, setup, *cluster, revision).run();
}

}  // namespace

bool is_write(const Step& step) {
  return step.verb != Step::Verb::expect && step.verb != Step::Verb::wait;
}

Result<TrialResult> run_trial(const TestSettings& settings, const TrialSetup& setup) {
  std::optional<Result<TrialResult>> result;
  // The network namespace ends with the thread.
  std::thread([&] { result.emplace(run_in_this_thread(settings, setup)); }).join();
  return std::move(*result);
}

}  // namespace shoal::operators
