#include "node/agent/pod/container_actor.hpp"

#include <fmt/format.h>
#include <filesystem>

#include "node/agent/lifecycle/runtime_specs.hpp"
#include "node/agent/parts/agent_metrics.hpp"
#include "node/agent/plugins/pod_requests.hpp"
#include "node/agent/volumes/mounts.hpp"
#include "node/agent/volumes/persistent_folder.hpp"
#include "schema/base/invariant.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::agent {
namespace {

constexpr Duration hook_time_max = std::chrono::hours(1);
constexpr Duration http_hook_time_max = std::chrono::minutes(1);
constexpr Duration grace_after_hook = 2s;  // at least, even if the hook used up the grace period

Result<CheckOutcome> outcome_of(const Result<runtime::ExecResult>& result) {
  const Status error = result.status();
  if (error.code() == Code::unavailable || error.code() == Code::timeout) return error;
  if (!result.ok()) return CheckOutcome{.message = error.message()};
  if (result->timed_out) return CheckOutcome{.message = "command timed out"};
  if (result->exit_code == 0) return CheckOutcome{.success = true};
  return CheckOutcome{.message = result->output.substr(0, probe_message_bytes_max)};
}

}  // namespace

void PodContainer::run(const Check& check, uint32_t attempt, Duration timeout,
                       Reply<CheckOutcome> reply) const {
  if (!check.error.empty()) return reply.answer(CheckOutcome{.message = check.error});
  if (!check.network) {
    const Reply<runtime::ExecResult> ran(
        [reply](const auto& end) { reply.answer(outcome_of(end)); });
    return ask(node->setup->runtime.ref,
               runtime::RunCommand{key(attempt), check.command, timeout, ran});
  }
  if (!node->prober) return reply.answer(CheckOutcome{.success = true});
  // The prober limits the requests of each pod. With a shared limit, one pod could block the probes
  // of others.
  node->prober.send_unbounded(RunNetworkCheck{*check.network, timeout, reply, pod->uid});
}

ContainerActor::ContainerActor(Context& context, std::shared_ptr<const PodContainer> container,
                               std::shared_ptr<ContainerActorState> state)
    : Actor(context),
      WorksOnObject(work_on(*container->pod)),
      container_(std::move(container)),
      state_(std::move(state)),
      events_(context, setup(), *container_->pod) {}

Status ContainerActor::start() {
  if (state_->start) prepare_devices();
  do_due_work();
  return {};
}

// A start that is in progress stays, because the pod's actor waits for its result.
void ContainerActor::on(const ForgetAttempts&) {
  *state_ = {.serials = state_->serials, .start = std::move(state_->start)};
}

// An order is repeated if the pod's actor has restarted.
void ContainerActor::on(const StartAttempt& m) {
  const uint32_t attempt = m.launch->spec.attempt;
  if (state_->start && state_->start->launch->spec.attempt == attempt) return;
  if (state_->started != attempt) on(ForgetAttempts{});
  state_->start = std::make_unique<StartAttempt>(m);
  prepare_devices();
}

void ContainerActor::prepare_devices() {
  if (!state_->start->prepare_devices) return await_servers();
  const auto prepared =
      reply_as(DevicesPrepared{state_->start->launch}, 2 * plugins::device_call_timeout);
  setup().drivers->before_start({container_->pod->uid, container_->name, prepared});
}

void ContainerActor::on(const DevicesPrepared& m) {
  if (!m.status.ok()) return on(Launched{m.launch, StartStep::devices, m.status});
  if (state_->start && state_->start->launch == m.launch) await_servers();
}

// The threads of `files` must not hang, because they also renew the tokens of all pods. A pod whose
// server is dead holds one thread of its own instead, however many containers it has.
void ContainerActor::await_servers() {
  const LaunchPtr planned = state_->start->launch;
  const auto remote = remote_volumes_with_sub_paths(planned->spec, planned->volumes);
  if (remote.empty() || !setup().volume_calls) return launch();
  const std::string place = "sub-paths/" + container_->pod->uid;
  setup().volume_calls->post(place, place, [remote, planned, self = incarnation()] {
    std::error_code ignored;  // this only waits until the servers answer
    for (const std::string& path : remote) (void)std::filesystem::space(path, ignored);
    self.send(ServersAnswered{planned});
  });
}

void ContainerActor::on(const ServersAnswered& m) {
  if (state_->start && state_->start->launch == m.launch) launch();
}

void ContainerActor::launch() {
  const LaunchPtr planned = state_->start->launch;
  const Uid& uid = container_->pod->uid;
  if (!setup().files || planned->spec.mounts.empty())
    return ask(setup().runtime.ref,
               runtime::StartContainer{
                   uid, {planned, &planned->spec}, reply_as(Launched{planned, StartStep::run})});
  const auto start = [=, self = incarnation(), ref = setup().runtime.ref,
                      pin = container_->node->runs_images,
                      folder = pod_folder(setup().pods_dir, uid)] {
    auto spec = std::make_shared<runtime::ContainerSpec>(planned->spec);
    Status status = check_persistent_folders(planned->volumes);
    if (status.ok()) status = prepare_sub_paths(*spec, folder, pin);
    if (!status.ok()) return self.send(Launched{planned, StartStep::mounts, status});
    ask(ref, runtime::StartContainer{uid, std::move(spec),
                                     self.reply_as(Launched{planned, StartStep::run})});
  };
  setup().files->post(container_->pod->namespace_, uid, start);
}

void ContainerActor::on(const Launched& m) {
  if (!state_->start || state_->start->launch != m.launch) return;
  const auto order = std::move(state_->start);
  const Result<std::string> id = answer_in(m);
  const bool not_created = m.step == StartStep::run && m.status.code() == Code::bad_request;
  const StartStep step = not_created ? StartStep::create : m.step;
  const runtime::ContainerSpec& spec = m.launch->spec;
  const std::string& field = container_->field;
  if (setup().metrics && step >= StartStep::create)
    setup().metrics->container(field.starts_with("spec.init"), id.ok());
  if (!id.ok()) {
    events_.record_problem("Failed", "Error: " + id.status().message(), field);
    if (setup().logs_pods())
      log_warning("container_start_failed", {{"pod", container_->pod->text()},
                                             {"container", spec.name},
                                             {"attempt", spec.attempt},
                                             {"error", id.status().message()}});
    return container_->pod_actor.send_unbounded(StartFailed{spec.name, step, id.status()});
  }
  if (state_->started != spec.attempt) {
    state_->started = spec.attempt;
    events_.record(false, "Created", "Container created", field);
    events_.record(false, "Started", "Container started", field);
    if (setup().logs_pods())
      log_info("container_started", {{"pod", container_->pod->text()},
                                     {"container", spec.name},
                                     {"attempt", spec.attempt},
                                     {"image", spec.image}});
    state_->post_start = plan_run(order->post_start, spec.attempt, hook_time_max);
  }
  container_->pod_actor.send_unbounded(ContainerStarted{
      spec.name, spec.attempt, *id, spec.image, spec.resources, state_->post_start != nullptr});
  do_due_work();
}

// The time that the hook takes counts against the grace period.
void ContainerActor::on(const StopAttempt& m) {
  const MonoTime end = context().now() + m.grace;
  const bool stopping = state_->stop && state_->stop->attempt == m.attempt;
  if (stopping && m.first && state_->stop->end <= end) return;
  if (setup().logs_pods())
    log_info("container_stopping", {{"pod", container_->pod->text()},
                                    {"container", container_->name},
                                    {"attempt", m.attempt},
                                    {"grace_ms", m.grace}});
  state_->stop = std::make_unique<ContainerActorState::Stop>(
      ContainerActorState::Stop{++state_->serials, m.attempt, m.grace, end});
  state_->pre_stop = stopping ? nullptr : plan_run(m.pre_stop, m.attempt, m.grace);
  if (!state_->pre_stop) send_stop(m.grace);
  do_due_work();
}

void ContainerActor::send_stop(Duration grace) {
  SHOAL_INVARIANT(state_->stop && !state_->pre_stop,
                  "a container is stopped after its preStop hook");
  state_->stop->retry_at.reset();
  const Reply<Done> reply([self = self(), serial = state_->stop->serial](const Result<Done>& r) {
    if (!r.ok()) self.send_unbounded(StopRefused{serial, r.status()});
  });
  ask(setup().runtime.ref,
      runtime::StopContainer{container_->key(state_->stop->attempt), grace, reply});
}

void ContainerActor::on(const StopRefused& m) {
  if (!state_->stop || state_->stop->serial != m.serial) return;
  (void)container_->pod_actor.send(StopFailed{});
  if (m.status.code() == Code::not_found) return state_->stop.reset();
  state_->stop->retry_at = context().now() + runtime_retry;
  do_due_work();
}

std::unique_ptr<ContainerActorState::HookRun> ContainerActor::plan_run(
    std::shared_ptr<const Hook> hook, uint32_t attempt, Duration timeout) {
  if (!hook) return nullptr;
  if (hook->check && hook->check->network) timeout = std::min(timeout, http_hook_time_max);
  const MonoTime now = context().now(), due = now + std::min(hook->sleep, timeout);
  return std::make_unique<HookRun>(
      HookRun{++state_->serials, attempt, std::move(hook), now + timeout, due});
}

void ContainerActor::do_due_work() {
  const MonoTime now = context().now();
  const auto& stop = state_->stop;
  MonoTime next = MonoTime::max();
  for (const auto* run : {&state_->post_start, &state_->pre_stop}) {
    if (*run && (*run)->due <= now) continue_hook(**run);
    if (*run) next = std::min(next, (*run)->due);
  }
  // The container may not have received SIGTERM yet, so it keeps a short grace period.
  if (stop && stop->retry_at && *stop->retry_at <= now)
    send_stop(std::max(stop->end - now, std::min(stop->grace, grace_after_hook)));
  if (stop && stop->retry_at) next = std::min(next, *stop->retry_at);
  if (timer_) context().cancel(*std::exchange(timer_, std::nullopt));
  if (next != MonoTime::max()) timer_ = send_later(next - now, WorkDue{});
}

void ContainerActor::continue_hook(HookRun& run) {
  if (!run.hook->check) return hook_ended(run, {.success = true});
  if (run.awaited) return hook_ended(run, {.message = "no answer in time"});
  run.awaited = true;
  run.due = run.deadline + runtime_timeout;
  const Reply<CheckOutcome> reply([self = self(), serial = run.serial](Result<CheckOutcome> r) {
    self.send_unbounded(HookAnswered{serial, r.status(), r.ok() ? *r : CheckOutcome()});
  });
  container_->run(*run.hook->check, run.attempt, run.deadline - context().now(), reply);
}

// If the runtime or the prober has restarted, the hook is repeated: it runs at least once.
void ContainerActor::on(const HookAnswered& m) {
  for (const auto* run : {&state_->post_start, &state_->pre_stop}) {
    if (!*run || (*run)->serial != m.serial) continue;
    const MonoTime retry_at = context().now() + runtime_retry;
    if (m.error.code() == Code::unavailable && retry_at < (*run)->deadline) {
      (*run)->awaited = false;
      (*run)->due = retry_at;
    } else {
      hook_ended(**run, m.error.ok() ? m.outcome : CheckOutcome{.message = m.error.message()});
    }
  }
  do_due_work();
}

// The Events omit the reason, which may hold secrets: they are read by more people than the status.
void ContainerActor::hook_ended(const HookRun& run, const CheckOutcome& outcome) {
  if (outcome.success && outcome.without_tls) {
    const NetworkCheck& request = *run.hook->check->network;
    events_.record(true, "LifecycleHTTPFallback",
                   fmt::format("The HTTPS lifecycle hook for {}:{} got an HTTP response, and "
                               "succeeded without TLS",
                               request.host, request.port));
  }
  if (&run == state_->pre_stop.get()) {
    state_->pre_stop.reset();
    SHOAL_INVARIANT(state_->stop, "a preStop hook belongs to a stop");
    if (!outcome.success)
      events_.record(true, "FailedPreStopHook", "PreStopHook failed", container_->field);
    return send_stop(std::max(state_->stop->end - context().now(), grace_after_hook));
  }
  PostStartEnded ended{container_->name, run.attempt};
  if (!outcome.success) {
    const PodName& pod = *container_->pod;
    ended.error = fmt::format("{} for Container \"{}\" in Pod \"{}_{}({})\" failed - error: {}",
                              run.hook->description, container_->name, pod.name, pod.namespace_,
                              pod.uid, outcome.message);
    events_.record(true, "FailedPostStartHook", "PostStartHook failed", container_->field);
  }
  state_->post_start.reset();
  container_->pod_actor.send_unbounded(std::move(ended));
}

}  // namespace shoal::agent
