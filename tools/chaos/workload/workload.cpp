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
constexpr Duration check_interval = 250ms, tell_after = 12s;
constexpr int extra_waits_max = 4;  // on overloaded machines
constexpr size_t checked_routes_max = 16;

Reply delete_namespace(Connections& connections, const std::string& name) {
  return connections.send_any({.method = "DELETE", .target = "/api/v1/namespaces/" + name}, "",
                              true);
}

// 409 means that the namespace is already being deleted.
bool is_deleting(const Reply& reply) {
  return reply.ok() || reply.status == 404 || reply.status == 409;
}

class RunningWorkload final : public Workload {
 public:
  RunningWorkload(Connections& connections, WorkloadOptions options)
      : connections_(connections),
        options_(std::move(options)),
        namespace_(workload_namespace_prefix + Random(Seed::from_kernel()).suffix(5)),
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
  Conditions check(Duration since, uint64_t work_done, const std::stop_token& stop);
  // `more` returns a further reason to wait, or an empty string.
  Conditions await_conditions(Duration limit, const std::stop_token& stop,
                              const std::function<std::string()>& more = {});
  std::vector<std::string> record_convergence(Duration limit, const std::stop_token& interrupt);

  Connections& connections_;
  const WorkloadOptions options_;
  const std::string namespace_;
  const int slowdown_;
  mutable Recorder recorder_;
  Probes probes_;
  WorkloadPods pods_;
  Observer observer_;
  Application application_;
  ApiClients clients_;
  LateWriteTracker late_writes_;
  std::map<std::string, std::string> baseline_;  // the conditions that were unmet before the run
};

Status RunningWorkload::set_up(const std::stop_token& interrupt) {
  if (connections_.routes()[0] == Connections::server && connections_.members().size() > 1)
    options_.say("no node can be reached directly, so all requests go to the kubeconfig's server");
  options_.say("starting the workload in the namespace " + namespace_);
  SHOAL_TRY(probes_.try_all(interrupt));
  SHOAL_TRY(pods_.create(interrupt));
  SHOAL_TRY(observer_.start(interrupt));
  pods_.await(interrupt);
  await_ticks(interrupt);
  SHOAL_TRY(probes_.try_all(interrupt));
  SHOAL_TRY(clients_.start(interrupt));
  baseline_ = await_conditions(baseline_max, interrupt).unmet;
  if (interrupt.stop_requested()) return {};
  if (baseline_.contains(reads_subject))
    return {Code::unavailable, "before any fault, " + baseline_[reads_subject]};
  for (const auto& [subject, sentence] : baseline_)
    options_.say(fmt::format("before any fault, {}; the run does not wait for that", sentence));
  return application_.measure_baseline(interrupt);
}

void RunningWorkload::await_ticks(const std::stop_token& interrupt) {
  std::string why = pods_.tick_refusal();
  if (why.empty() && recorder_.wait_for(first_tick_max, 50ms, interrupt,
                                        [&] { return observer_.latest().work_done > 0; }))
    return;
  if (interrupt.stop_requested()) return;
  if (why.empty())
    why = fmt::format("the Deployment tick makes no progress before any fault: {}",
                      fmt::join(observer_.latest().waiting, "; "));
  observer_.give_up_ticks();
  options_.say("this run cannot check the progress of controllers: " + why);
  recorder_.with([&](Run& run) { run.unavailable[property::controllers_progress] = why; });
}

WorkloadProgress RunningWorkload::cluster() const {
  const Sample sample = observer_.latest();
  WorkloadProgress now{sample.leader, {}, clients_.requests(), clients_.failed_requests()};
  for (const auto& node : sample.nodes)
    if (!node.responds || (sample.current && node.health != "Healthy"))
      now.unhealthy.push_back(node.name);
  std::tie(now.service_calls, now.failed_service_calls) = probes_.calls_and_failures();
  return now;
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
  for (const auto& route : std::span(routes).first(std::min(routes.size(), checked_routes_max))) {
    const Reply reply = connections_.send(route, {.target = "/api/v1/namespaces/" + namespace_,
                                                  .timeout = observer_.scaled_timeout(1s),
                                                  .stop = stop});
    conditions.require(reply.ok(), "node " + route,
                       fmt::format("a read on {} fails: {}", route, reply.failure()));
    if (!reply.ok()) continue;
    const Reply metrics =
        connections_.send(route, {.target = "/metrics", .timeout = 5s, .stop = stop});
    require_intact_invariants(route, metrics.ok() ? metrics.body : std::string(), conditions);
    recorder_.with(
        [&](Run& run) { late_writes_.update(route, metrics.body, recorder_.now(), run); });
  }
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
    excuse_earlier_problems(baseline_, conditions);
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
  auto remaining = record_convergence(limit, interrupt);
  if (remaining.empty() && pods_.spread(interrupt)) return record_convergence(limit, interrupt);
  return remaining;
}

std::vector<std::string> RunningWorkload::record_convergence(Duration limit,
                                                             const std::stop_token& interrupt) {
  Convergence convergence{.began = recorder_.now()};
  Conditions conditions;
  ApplicationState application;
  for (int extra_waits = 0;; ++extra_waits) {
    Convergence last{.began = recorder_.now()};
    probes_.begin_wait(limit);
    conditions =
        await_conditions(limit + application_.least_wait(), interrupt, [&]() -> std::string {
          application = application_.check(convergence.application_was_late, interrupt);
          if (!application.unmet.empty()) return application.unmet.front();
          return recorder_.now() < last.began + application_.least_wait()
                     ? "the application must stay healthy"
                     : "";
        });
    convergence.ended = last.ended = recorder_.now();
    if ((conditions.unmet.empty() && application.unmet.empty()) || interrupt.stop_requested())
      break;
    std::string sign;
    recorder_.with([&](const Run& run) { sign = sign_of_overload(run, last); });
    const bool backs_off = application.backs_off && conditions.unmet.empty();
    if ((sign.empty() && !backs_off) || application.crashing || extra_waits == extra_waits_max) {
      convergence.began = last.began;  // the verdict is about the last wait
      break;
    }
    if (!backs_off) convergence.overload = sign;
    convergence.cluster_was_late |= !conditions.unmet.empty();
    convergence.application_was_late |= !backs_off && !application.unmet.empty();
    options_.say("waiting longer, because " +
                 (backs_off ? "the faults have put a pod into backoff"
                            : "the machines seem to be overloaded: " + sign));
  }
  probes_.end_wait(interrupt);
  convergence.checks = conditions.checks;
  convergence.restarts = pods_.take_restarts();
  for (const auto& [subject, sentence] : conditions.unmet)
    convergence.remaining.push_back(sentence);
  convergence.application = application.unmet;
  convergence.crashing = application.crashing;
  convergence.unasked = application.unasked;
  auto remaining = application.unmet;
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
  if (!recorder_.wait_for(limit, check_interval, {}, [&] {
        return is_deleting(reply = delete_namespace(connections_, namespace_));
      }))
    return {reply.error().code(),
            fmt::format("cannot delete the namespace {}: {}; the next run removes it", namespace_,
                        reply.failure())};
  recorder_.wait_for(end - recorder_.now(), 100ms, {}, [&] {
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
    if (const Reply deleted = delete_namespace(connections, name); !is_deleting(deleted))
      return Status(deleted.error().code(),
                    fmt::format("cannot delete the namespace {}: {}", name, deleted.failure()));
    names.push_back(name);
  }
  return names;
}

}  // namespace shoal::chaos
