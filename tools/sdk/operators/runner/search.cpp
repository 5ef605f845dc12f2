#include "tools/sdk/operators/runner/search.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <list>
#include <numeric>
#include <thread>

#include "actors/net/tls/authority.hpp"
#include "schema/base/mutex.hpp"
#include "tools/sdk/operators/analysis/baseline.hpp"

namespace shoal::operators {
namespace {

constexpr size_t reference_runs = 3;
// References start in different seconds, so that times in any format differ between them.
constexpr Duration reference_gap = 1100ms;
constexpr Duration pause_margin = 2s, real_wait_max = 10min;
constexpr Duration admission_gap = 100ms;
constexpr size_t failed_runs_max = 5;

Status check_usable(const scenario::Scenario& scenario, const std::vector<Plan>& plans) {
  const auto refuse = [](const std::string& why) { return Status(Code::bad_request, why); };
  if (scenario.outside || !scenario.skip.empty())
    return refuse("the scenario has `outside` or `skip`, which are for `shoal controller test`");
  std::set<size_t> stages = {0};
  for (const auto& step : scenario.steps) {
    if (step.verb == scenario::Step::Verb::report || !scenario.actors.empty())
      return refuse("the scenario has `actors` or `report`, which are for `shoal controller test`");
    if (step.duration > real_wait_max)
      return refuse(
          fmt::format("step {} waits more than 10m, and this test runs in real time", step.number));
    if (is_write(step)) stages.insert(step.number);
  }
  for (const auto& plan : plans)
    if (!stages.contains(plan.step) || !stages.contains(plan.from))
      return refuse(fmt::format("the plan {} names a step that does not write", print_plan(plan)));
  return {};
}

// Findings with the same signature are reported as one.
using Signature = std::tuple<Fault, size_t, std::set<std::string>>;

Signature signature_of(const Finding& finding) {
  // While an operator repairs the damage, only the differences that last are the same in each run.
  const bool any_lasts = std::ranges::any_of(finding.differences, &Difference::lasts);
  std::set<std::string> ids;
  for (const auto& one : finding.differences)
    if (one.lasts || !any_lasts) ids.insert(one.id());
  return {finding.plan.fault, finding.step, std::move(ids)};
}

// Calls `work` with 0 to count - 1, in this order, on at most `jobs` threads. Before each call,
// `admit` may block, and refuse it.
void in_parallel(
    size_t count, size_t jobs, const std::function<void(size_t)>& work,
    const std::function<bool()>& admit = [] { return true; }) {
  struct {
    Mutex mutex;
    size_t index GUARDED_BY(mutex) = 0;
  } next;
  const auto take = [&] {
    Lock lock(next.mutex);
    return next.index < count && admit() ? next.index++ : count;
  };
  std::vector<std::jthread> threads;
  for (size_t i = 0; i < std::min(count, jobs); ++i)
    threads.emplace_back([&] {
      for (size_t index = 0; (index = take()) < count;) work(index);
    });
}

class Search {
 public:
  Search(const TestSettings& settings, const SearchOptions& options)
      : settings_(settings), options_(options) {}

  Report run() {
    say(fmt::format("running the scenario {} times without faults", reference_runs));
    const auto references = run_references();
    if (references.size() == reference_runs) {
      learn_from(references);
      say(fmt::format("the operator made {} writes; {} plans, {} at a time",
                      references.front().trace.writes.size(), plans_.size(), options_.jobs));
      if (!options_.only_list)
        in_parallel(
            plans_.size(), options_.jobs, [&](size_t i) { try_plan(i); },
            [&] { return await_free_cpu(); });
    }
    const Lock lock(mutex_);
    if (reference_ && plans_.empty()) report_.errors.push_back("there is no plan for these faults");
    report_.plans = plans_;
    report_.interrupted = *options_.interrupt;
    if (report_.interrupted) report_.ended_early = "the command was interrupted";
    report_.duration = elapsed();
    return std::move(report_);
  }

 private:
  Duration elapsed() const { return system_clock().mono() - began_; }
  Duration full_patience() const { return std::max(first_patience_, options_.patience); }
  void say(const std::string& line) const {
    options_.say(fmt::format("{}:{:02} {}", elapsed() / 1min, elapsed() / 1s % 60, line));
  }
  std::string folder_of(const std::string& name) const { return options_.folder + "/" + name; }
  void discard(const std::string& name) const {
    std::error_code ignored;
    std::filesystem::remove_all(folder_of(name), ignored);
  }

  Result<TrialResult> trial(const std::string& name, std::optional<Plan> plan, Duration patience,
                            std::optional<size_t> last_step = {}) {
    Lock lock(mutex_);
    const auto demand = cpu_demands_.emplace(cpu_demands_.end(), 1.0);
    lock.unlock();
    auto result = run_trial(
        settings_, {folder_of(name), reference_ ? &*reference_ : nullptr, std::move(plan), patience,
                    [this] { return *options_.interrupt || failed_; }, last_step, &*demand});
    lock.lock();
    cpu_demands_.erase(demand);
    return result;
  }

  std::vector<TrialResult> run_references() {
    std::vector<TrialResult> results;
    in_parallel(reference_runs, options_.jobs, [&](size_t i) {
      std::this_thread::sleep_for(reference_gap * static_cast<int>(i) - elapsed());
      if (failed_) return;
      const std::string name = fmt::format("reference-{}", i + 1);
      auto result = trial(name, std::nullopt, {});
      // On an overloaded machine, an operator exits because it cannot renew its lease in time.
      if (result.status().code() == Code::gone) {
        discard(name);
        result = trial(name, std::nullopt, {});
      }
      Lock lock(mutex_);
      if (result.ok()) results.push_back(std::move(*result));
      if (result.ok() || *options_.interrupt || failed_.exchange(true)) return discard(name);
      report_.errors.push_back(fmt::format("the scenario fails without faults (logs: {}): {}",
                                           folder_of(name), result.status().message()));
    });
    return results;
  }

  void learn_from(const std::vector<TrialResult>& references) {
    std::vector<Trace> traces;
    for (const auto& result : references) traces.push_back(result.trace);
    reference_.emplace(Reference{
        Baseline(traces),
    });
    first_patience_ = settings_.quiet;
    for (const auto& result : references) {
      auto& resources = reference_->resources;
      resources.insert(resources.end(), result.resources.begin(), result.resources.end());
      reference_->first_watches = std::max(reference_->first_watches, result.first_watches);
      if (result.longest_pause > pause_margin)
        first_patience_ = std::max(first_patience_, result.longest_pause + pause_margin);
    }
    // The run with the fewest writes has the fewest that depend on timing.
    const auto writes = [](const Trace& trace) { return trace.writes.size(); };
    plans_ = options_.plans.empty() ? derive_plans(*std::ranges::min_element(traces, {}, writes))
                                    : options_.plans;
    std::erase_if(plans_, [&](const Plan& plan) {
      return !options_.faults.empty() && !options_.faults.contains(plan.fault);
    });
  }

  bool may_go_on() {
    Lock lock(mutex_);
    auto& reason = report_.ended_early;
    if (elapsed() > options_.budget) reason = "the time is over (--budget)";
    if (report_.errors.size() >= failed_runs_max) reason = "too many runs failed";
    if (options_.fail_fast && !report_.findings.empty()) reason = "--fail-fast";
    return reason.empty() && !*options_.interrupt;
  }

  // More runs on a saturated machine would only delay the most promising ones, and make operators
  // lose their leases. Returns false if the search is over.
  bool await_free_cpu() {
    const double cpus = std::max(std::thread::hardware_concurrency(), 1u);
    while (may_go_on()) {
      std::this_thread::sleep_for(admission_gap);
      Lock lock(mutex_);
      if (std::accumulate(cpu_demands_.begin(), cpu_demands_.end(), 0.0) < cpus) return true;
    }
    return false;
  }

  void try_plan(size_t index) {
    const Plan& plan = plans_[index];
    const std::string name = fmt::format("plan-{}", index + 1);
    const auto outcome = outcome_of(plan, name);
    Lock lock(mutex_);
    if (!outcome.ok() && *options_.interrupt) return discard(name);
    if (!outcome.ok())
      report_.errors.push_back(fmt::format("{} (logs: {}): {}", print_plan(plan), folder_of(name),
                                           outcome.status().message()));
    else if (std::ranges::count(report_.findings, folder_of(name), &Finding::logs) == 0)
      discard(name);
    say(fmt::format("[{}/{}] {}: {}", ++report_.tried, plans_.size(), print_plan(plan),
                    outcome.ok() ? *outcome : "the run failed"));
  }

  // Runs the plan with little patience, and again with more if it has ended before its fault, or if
  // the operator has missed the fault because it has exited.
  Result<TrialResult> quick_trial(const std::string& name, const Plan& plan) {
    SHOAL_ASSIGN(auto result, trial(name, plan, first_patience_));
    if (result.injected || (result.differences.empty() && result.own_exits == 0)) return result;
    discard(name);
    return trial(name, plan, full_patience());
  }

  // Records the result of a plan, and returns it in a few words.
  Result<std::string> outcome_of(const Plan& plan, const std::string& name) {
    SHOAL_ASSIGN(auto result, quick_trial(name, plan));
    const std::string first = result.differences.empty() ? ""
                                                         : result.differences[0].object + ": " +
                                                               result.differences[0].text;
    if (!result.injected && !first.empty())
      return note(&Report::unconfirmed, plan, "differs before the fault: " + first);
    if (!result.injected) return note(&Report::without_effect, plan, "no effect");
    if (result.differences.empty()) return std::string("ok");
    Finding finding{plan,
                    result.trace.stages.back().step,
                    std::move(result.differences),
                    std::move(result.writes_after_fault),
                    {},
                    folder_of(name)};
    // Neighbouring plans often have the same result, which needs only one confirmation.
    const Lock turn(mutex_of(finding));
    if (Lock lock(mutex_); add_to_similar(finding)) return std::string("a known difference");
    SHOAL_ASSIGN(auto confirmed, run_again(finding, name));
    if (confirmed.differences.empty())
      return note(&Report::unconfirmed, plan, fmt::format("{}: {}", confirmed.doubt, first));
    finding.differences = std::move(confirmed.differences);
    Lock lock(mutex_);
    if (add_to_similar(finding)) return std::string("a known difference");
    finding.found_after = elapsed();
    const Difference& shown = report_.findings.emplace_back(std::move(finding)).differences.front();
    return fmt::format("DIFFERENCE: {}: {}", shown.object, shown.text);
  }

  // Runs the scenario up to `step`, and waits there for late writes. A restart can make an operator
  // do at once what it would otherwise do after the references have gone on.
  Result<TrialResult> control_trial(const std::string& name, size_t step) {
    SHOAL_ASSIGN(auto result, trial(name, std::nullopt, full_patience(), step));
    if (result.trace.stages.back().step == step) return result;
    discard(name);
    return trial(name, std::nullopt, full_patience(), step);
  }

  // Runs the plan twice more, and the scenario without it. These runs mostly wait, so they do not
  // count as jobs.
  Result<Confirmation> run_again(const Finding& finding, const std::string& plan_name) {
    enum Check : size_t { patient, quick, control, checks };
    RunEnd ends[checks];
    Status statuses[checks];
    in_parallel(checks, options_.jobs, [&](size_t check) {
      const std::string name = fmt::format("{}-again-{}", plan_name, check + 1);
      const auto run = check == patient ? trial(name, finding.plan, full_patience())
                       : check == quick ? quick_trial(name, finding.plan)
                                        : control_trial(name, finding.step);
      discard(name);
      statuses[check] = run.status();
      if (run.ok()) ends[check] = {run->trace.stages.back().step, run->injected, run->differences};
    });
    for (const Status& status : statuses) SHOAL_TRY(status);
    return confirm({finding.step, true, finding.differences}, {ends[patient], ends[quick]},
                   ends[control]);
  }

  Mutex& mutex_of(const Finding& finding) {
    Lock lock(mutex_);
    return confirmations_[signature_of(finding)];
  }

  std::string note(std::vector<Plan> Report::* list, const Plan& plan, std::string outcome) {
    Lock lock(mutex_);
    (report_.*list).push_back(plan);
    return outcome;
  }

  bool add_to_similar(const Finding& finding) REQUIRES(mutex_) {
    for (auto& known : report_.findings)
      if (signature_of(known) == signature_of(finding)) {
        known.similar.push_back(finding.plan);
        return true;
      }
    return false;
  }

  const TestSettings& settings_;
  const SearchOptions& options_;
  const MonoTime began_ = system_clock().mono();
  std::atomic<bool> failed_ = false;  // a run without faults
  std::optional<Reference> reference_;
  std::vector<Plan> plans_;    // does not change once the first of them runs
  Duration first_patience_{};  // for the first run of a plan
  Mutex mutex_;
  Report report_ GUARDED_BY(mutex_);
  std::list<std::atomic<double>> cpu_demands_ GUARDED_BY(mutex_);  // of the trials that are running
  // Each mutex serializes the runs that confirm one signature, and guards no data.
  std::map<Signature, Mutex> confirmations_ GUARDED_BY(mutex_);
};

}  // namespace

Result<Report> search(TestSettings settings, const SearchOptions& options) {
  SHOAL_TRY(check_usable(settings.scenario, options.plans));
  const WallTime now = system_clock().wall();
  SHOAL_ASSIGN(const auto authority, tls::Authority::create("shoal test-operator", now));
  SHOAL_ASSIGN(settings.certificate, authority.issue_server("proxy", {{"localhost"}, {"127.0.0.1"}},
                                                            now, options.budget + tls::leaf_life));
  settings.ca_pem = authority.certificate().to_pem();
  return Search(settings, options).run();
}

}  // namespace shoal::operators
