// Puts the parts of the workload together, and waits for the recovery after each step.

#include "tools/chaos/workload/workload.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "schema/base/json/lookup.hpp"
#include "tools/chaos/verdict/fault_impact.hpp"
#include "tools/chaos/verdict/report.hpp"
#include "tools/chaos/workload/api_clients.hpp"
#include "tools/chaos/workload/application.hpp"
#include "tools/chaos/workload/observer.hpp"
#include "tools/chaos/workload/pods.hpp"

namespace shoal::chaos {
namespace {

// A longer run records as much as one of this length, at a lower rate.
constexpr Duration full_rate_lasts = 4h;
constexpr Duration first_tick_max = 20s, baseline_max = 10s;
constexpr Duration check_interval = 250ms;
constexpr Duration tell_after = 12s;  // a wait says this often what it is waiting for
constexpr size_t namespace_suffix_length = 5;
constexpr int extra_waits_max = 4;  // on overloaded machines
constexpr size_t checked_routes_max = 16;

Reply delete_namespace(Connections& connections, const std::string& name) {
  return connections.send_idempotent({.method = "DELETE", .target = "/api/v1/namespaces/" + name});
}

// 409 means that the namespace is already being deleted.
bool is_deleting(const Reply& reply) {
  return reply.ok() || reply.status == 404 || reply.status == 409;
}

// The result of waiting once, for at most the limit of a recovery.
struct RecoveryWait {
  Period period;
  Conditions cluster;  // at the last check
  ApplicationState application;

  bool has_recovered() const { return cluster.unmet.empty() && application.unmet.empty(); }
};

class RunningWorkload final : public Workload {
 public:
  RunningWorkload(Connections& connections, WorkloadOptions options)
      : connections_(connections),
        options_(std::move(options)),
        namespace_(workload_namespace_prefix +
                   Random(Seed::from_kernel()).suffix(namespace_suffix_length)),
        slowdown_(1 + static_cast<int>(options_.length / (full_rate_lasts + 1s))),
        recorder_(options_.origin),
        probes_(connections, recorder_, namespace_, slowdown_),
        pods_(connections, recorder_, probes_, options_, namespace_),
        observer_(connections, recorder_, namespace_, slowdown_),
        application_(connections, recorder_, probes_, options_, namespace_),
        clients_(connections, recorder_, namespace_, options_.seed, slowdown_) {}

  Status resolve_probes(const std::stop_token& interrupt) {
    return probes_.resolve(options_.probes, options_.probe_namespace, interrupt);
  }
  Status set_up(const std::stop_token& interrupt);

  const std::string& namespace_name() const override { return namespace_; }
  WorkloadProgress cluster() const override;
  std::vector<std::string> converge(Duration limit, std::stop_token interrupt) override;
  void await_readiness_probes(Duration limit, std::stop_token interrupt) override {
    application_.await_readiness_probes(limit, interrupt);
  }
  size_t missing_pods() const override { return application_.missing_pods(); }
  void stop() override;
  void fill(Run& run) const override;
  Status remove(Duration limit) override;

 private:
  void await_ticks(const std::stop_token& interrupt);
  // Only samples from `since` on count. `work_done` is Sample::work_done at that time.
  Conditions check(Duration since, uint64_t work_done, const std::stop_token& stop);
  void check_node(const std::string& route, Conditions& conditions, const std::stop_token& stop);
  // `more` returns a further reason to wait, or an empty string.
  Conditions await_conditions(Duration limit, const std::stop_token& stop,
                              const std::function<std::string()>& more = {});
  // `lenient` is as in Application::check().
  RecoveryWait wait_once(Duration limit, bool lenient, const std::stop_token& stop);
  // Returns whether the failed wait deserves another one, and notes the reason in `convergence`.
  bool extend_wait(const RecoveryWait& wait, Convergence& convergence);
  std::vector<std::string> record_convergence(Duration limit, const std::stop_token& interrupt);

  Connections& connections_;
  const WorkloadOptions options_;
  const std::string namespace_;  // of the run's own objects
  const int slowdown_;           // divides the rates of all requests; 1 up to full_rate_lasts

  // The threads of each part use the parts above it, so this order is also that of their lifetimes.
  mutable Recorder recorder_;
  Probes probes_;
  WorkloadPods pods_;
  Observer observer_;
  Application application_;
  ApiClients clients_;
  LateWriteTracker late_writes_;

  // The conditions that have been unmet since before the first fault, as in Conditions::unmet.
  // No wait requires them.
  std::map<std::string, std::string> earlier_problems_;
};

Status RunningWorkload::set_up(const std::stop_token& interrupt) {
  if (connections_.routes()[0] == Connections::server && connections_.members().size() > 1)
    options_.say("no node can be reached directly, so all requests go to the kubeconfig's server");
  options_.say("starting the workload in the namespace " + namespace_);

  // The probes that run on this machine are tried first, so that a wrong one fails at once.
  SHOAL_TRY(probes_.try_all(interrupt));
  SHOAL_TRY(pods_.create(interrupt));
  SHOAL_TRY(observer_.start(interrupt));
  pods_.await(interrupt);
  await_ticks(interrupt);
  SHOAL_TRY(probes_.try_all(interrupt));
  SHOAL_TRY(clients_.start(interrupt));

  earlier_problems_ = await_conditions(baseline_max, interrupt).unmet;
  if (interrupt.stop_requested()) return {};
  if (earlier_problems_.contains(reads_subject))
    return {Code::unavailable, "before any fault, " + earlier_problems_[reads_subject]};
  for (const auto& [subject, sentence] : earlier_problems_)
    options_.say(fmt::format("before any fault, {}; the run does not wait for that", sentence));
  return application_.measure_baseline(interrupt);
}

void RunningWorkload::await_ticks(const std::stop_token& interrupt) {
  const auto has_ticked = [&] { return observer_.latest().work_done > 0; };
  std::string why = pods_.tick_refusal();
  if (why.empty() && recorder_.wait_for(first_tick_max, 50ms, interrupt, has_ticked)) return;
  if (interrupt.stop_requested()) return;

  if (why.empty())
    why = fmt::format("the Deployment tick makes no progress before any fault: {}",
                      fmt::join(observer_.latest().waiting, "; "));
  observer_.give_up_ticks();
  options_.say("this run cannot check the progress of controllers: " + why);
  recorder_.with([&](Run& run) { run.unavailable[property::controllers_progress] = why; });
}

WorkloadProgress RunningWorkload::cluster() const {
  return {.leader = observer_.latest().leader,
          .requests = clients_.requests(),
          .failed_requests = clients_.failed_requests()};
}

void RunningWorkload::check_node(const std::string& route, Conditions& conditions,
                                 const std::stop_token& stop) {
  const Reply reply = connections_.send(route, {.target = "/api/v1/namespaces/" + namespace_,
                                                .timeout = observer_.scaled_timeout(1s),
                                                .stop = stop});
  conditions.require(reply.ok(), "node " + route,
                     fmt::format("a read on {} fails: {}", route, reply.failure()));
  if (!reply.ok()) return;

  // The linearizable read has brought the replica up to date, and with it these metrics.
  const Reply metrics =
      connections_.send(route, {.target = "/metrics", .timeout = 5s, .stop = stop});
  require_intact_invariants(route, metrics.ok() ? metrics.body : std::string(), conditions);
  recorder_.with([&](Run& run) { late_writes_.update(route, metrics.body, recorder_.now(), run); });
}

Conditions RunningWorkload::check(Duration since, uint64_t work_done, const std::stop_token& stop) {
  Conditions conditions;
  Sample sample = observer_.latest();
  sample.current = sample.current && sample.asked >= since;
  require_healthy_nodes(sample, conditions);
  if (!sample.current) return conditions;

  if (observer_.has_ticks())
    conditions.require(sample.waiting.empty() || sample.work_done > work_done, "ticks",
                       fmt::format("{}", fmt::join(sample.waiting, "; ")));

  const auto& routes = connections_.routes();
  for (size_t i = 0; i < std::min(routes.size(), checked_routes_max); ++i)
    check_node(routes[i], conditions, stop);

  const Reply actors = connections_.send_any(
      {.target = "/apis/shoal.dev/v1alpha1/actors?fieldSelector=status.state!%3Drunning",
       .timeout = 5s,
       .stop = stop});
  require_running_actors(actors.ok() ? json::parse_or_null(actors.body) : json::Value(),
                         conditions);
  pods_.require_recovered(since, conditions, stop);
  return conditions;
}

Conditions RunningWorkload::await_conditions(Duration limit, const std::stop_token& stop,
                                             const std::function<std::string()>& more) {
  const Duration since = recorder_.now();
  const uint64_t work_done = observer_.latest().work_done;
  Duration told = since;
  Conditions conditions;
  recorder_.wait_for(limit, check_interval, stop, [&] {
    conditions = check(since, work_done, stop);
    excuse_earlier_problems(earlier_problems_, conditions);
    std::string reason = more ? more() : "";
    if (!conditions.unmet.empty()) reason = conditions.unmet.begin()->second;
    if (!reason.empty() && recorder_.now() - told >= tell_after) {
      options_.say("still waiting: " + reason);
      told = recorder_.now();
    }
    return reason.empty();
  });
  return conditions;
}

std::vector<std::string> RunningWorkload::converge(Duration limit, std::stop_token interrupt) {
  const auto remaining = record_convergence(limit, interrupt);
  if (!remaining.empty()) return remaining;

  // Web pods that are deleted to spread them must be replaced before the next fault.
  const bool has_deleted_pods = pods_.spread(interrupt);
  return has_deleted_pods ? record_convergence(limit, interrupt) : remaining;
}

RecoveryWait RunningWorkload::wait_once(Duration limit, bool lenient, const std::stop_token& stop) {
  RecoveryWait wait;
  wait.period.from = recorder_.now();
  const auto check_application = [&]() -> std::string {
    wait.application = application_.check(lenient, stop);
    if (!wait.application.unmet.empty()) return wait.application.unmet.front();
    const bool too_early = recorder_.now() < wait.period.from + application_.least_wait();
    return too_early ? "the application must stay healthy" : "";
  };

  probes_.begin_wait(limit);
  wait.cluster = await_conditions(limit + application_.least_wait(), stop, check_application);
  wait.period.to = recorder_.now();
  return wait;
}

bool RunningWorkload::extend_wait(const RecoveryWait& wait, Convergence& convergence) {
  if (wait.application.crashing) return false;

  const bool cluster_is_late = !wait.cluster.unmet.empty();
  if (wait.application.backs_off && !cluster_is_late) {
    options_.say("waiting longer, because the faults have put a pod into backoff");
    return true;
  }

  const std::string sign = recorder_.with([&](const Run& run) {
    return sign_of_overload(run, {.began = wait.period.from, .ended = wait.period.to});
  });
  if (sign.empty()) return false;

  convergence.overload = sign;
  if (cluster_is_late) convergence.cluster_was_late = true;
  if (!wait.application.unmet.empty()) convergence.application_was_late = true;
  options_.say("waiting longer, because the machines seem to be overloaded: " + sign);
  return true;
}

std::vector<std::string> RunningWorkload::record_convergence(Duration limit,
                                                             const std::stop_token& interrupt) {
  Convergence convergence{.began = recorder_.now()};
  RecoveryWait wait;
  for (int extra_waits = 0;; ++extra_waits) {
    wait = wait_once(limit, /*lenient=*/convergence.application_was_late, interrupt);
    if (wait.has_recovered() || interrupt.stop_requested()) break;

    const bool extended = extra_waits < extra_waits_max && extend_wait(wait, convergence);
    if (!extended) {
      convergence.began = wait.period.from;  // the verdict is about the last wait
      break;
    }
  }
  probes_.end_wait(interrupt);

  convergence.ended = wait.period.to;
  convergence.checks = wait.cluster.checks;
  convergence.restarts = pods_.take_restarts();
  for (const auto& [subject, sentence] : wait.cluster.unmet)
    convergence.remaining.push_back(sentence);
  convergence.application = wait.application.unmet;
  convergence.crashing = wait.application.crashing;
  convergence.unasked = wait.application.unasked;

  auto remaining = convergence.application;
  remaining.insert(remaining.end(), convergence.remaining.begin(), convergence.remaining.end());
  if (interrupt.stop_requested()) return remaining;

  if (remaining.empty()) application_.note_recovery();
  recorder_.with([&](Run& run) { run.convergences.push_back(convergence); });
  return remaining;
}

void RunningWorkload::stop() {
  clients_.finish();
  observer_.stop();
  application_.stop();
  probes_.stop();
}

void RunningWorkload::fill(Run& run) const {
  recorder_.with([&](const Run& own) {
    run.calls = own.calls;
    run.history = own.history;
    run.watches = own.watches;
    run.samples = own.samples;
    run.verdicts = own.verdicts;
    run.lifetimes = own.lifetimes;
    run.probes = own.probes;
    run.host_paths = own.host_paths;
    run.convergences = own.convergences;
    run.unavailable = own.unavailable;
    run.doubts = own.doubts;
    run.baseline = own.baseline;
    run.workloads = own.workloads;
    run.deaths = own.deaths;
    run.late_writes = own.late_writes;
    run.overloads = own.overloads;
  });
}

Status RunningWorkload::remove(Duration limit) {
  const Duration end = recorder_.now() + limit;
  Reply reply;
  const bool accepted = recorder_.wait_for(limit, check_interval, std::stop_token(), [&] {
    reply = delete_namespace(connections_, namespace_);
    return is_deleting(reply);
  });
  if (!accepted)
    return {reply.error().code(),
            fmt::format("cannot delete the namespace {}: {}; the next run removes it", namespace_,
                        reply.failure())};

  recorder_.wait_for(end - recorder_.now(), 100ms, std::stop_token(), [&] {
    return connections_.send_any({.target = "/api/v1/namespaces/" + namespace_}).status == 404;
  });
  return {};
}

}  // namespace

Result<std::unique_ptr<Workload>> Workload::start(Connections& connections, WorkloadOptions options,
                                                  std::stop_token interrupt) {
  if (!options.say) options.say = [](const std::string&) {};
  const auto say = options.say;
  auto workload = std::make_unique<RunningWorkload>(connections, std::move(options));
  SHOAL_TRY(workload->resolve_probes(interrupt));
  SHOAL_ASSIGN(const auto leftovers, remove_workloads(connections));
  for (const auto& name : leftovers) say("removing " + name + ", which an earlier run has left");

  Status status = workload->set_up(interrupt);
  if (interrupt.stop_requested())
    status = {Code::unavailable, "the run was interrupted while the workload started"};
  if (status.ok()) return std::unique_ptr<Workload>(std::move(workload));

  workload->stop();
  (void)workload->remove(0s);
  return status;
}

Result<std::vector<std::string>> remove_workloads(Connections& connections) {
  const Reply reply = connections.send_any(
      {.target = fmt::format("/api/v1/namespaces?labelSelector={}%3Dtrue", workload_label)});
  if (!reply.ok())
    return Status(reply.error().code(), "cannot list namespaces: " + reply.failure());

  std::vector<std::string> names;
  const auto list = json::parse_or_null(reply.body);
  for (const auto& item : json::list_at(list, "items")) {
    const auto& metadata = json::at(item, "metadata");
    const auto name = json::text_at(metadata, "name");
    if (!name.starts_with(workload_namespace_prefix) || metadata.find("deletionTimestamp"))
      continue;

    const Reply deleted = delete_namespace(connections, name);
    if (!is_deleting(deleted))
      return Status(deleted.error().code(),
                    fmt::format("cannot delete the namespace {}: {}", name, deleted.failure()));
    names.push_back(name);
  }
  return names;
}

}  // namespace shoal::chaos
