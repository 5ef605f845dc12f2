// The part of PodActor that asks containers how they do, and runs their hooks.

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <strings.h>

#include "actors/net/probe/probe.hpp"
#include "node/agent/lifecycle/containers.hpp"
#include "node/agent/lifecycle/environment.hpp"
#include "node/agent/pod_actor.hpp"
#include "node/agent/pod_measures.hpp"

namespace shoal::agent {
namespace {

constexpr Duration hook_time_max = std::chrono::hours(1);
constexpr Duration http_hook_time_max = std::chrono::minutes(1);
constexpr Duration grace_after_hook = 2s;  // whatever the hook left of the grace period

const char* word_of(ProbeKind kind) {
  switch (kind) {
    case ProbeKind::startup:
      return "Startup";
    case ProbeKind::readiness:
      return "Readiness";
    case ProbeKind::liveness:
      return "Liveness";
  }
  return "";
}

Status verdict_of(const Result<runtime::ExecResult>& result) {
  if (!result.ok()) return result.status();
  if (result->timed_out) return {Code::timeout, "command timed out"};
  if (result->exit_code == 0) return {};
  return {Code::unavailable, result->output.substr(0, probe_message_bytes_max)};
}

// Returns the message that Kubernetes uses for a failed hook.
std::string hook_failure(const core::LifecycleHandler& hook, const std::string& container,
                         const PodName& pod, const Status& status) {
  std::string what =
      hook.exec      ? fmt::format("Exec lifecycle hook ([{}])", fmt::join(hook.exec->command, " "))
      : hook.httpGet ? fmt::format("HTTP lifecycle hook ({})", hook.httpGet->path)
                     : std::string("Sleep lifecycle hook");
  return fmt::format("{} for Container \"{}\" in Pod \"{}_{}({})\" failed - error: {}", what,
                     container, pod.name, pod.namespace_, pod.uid, status.message());
}

}  // namespace

uint16_t port_number(const core::Container& container, const api::IntOrString& port) {
  if (!port.is_text()) return static_cast<uint16_t>(port.number());
  for (const auto& each : container.ports)
    if (each.name == port.text()) return static_cast<uint16_t>(each.containerPort);
  return 0;
}

NetworkProbe network_probe(const core::Container& container, const core::Probe& probe,
                           const std::string& pod_ip) {
  NetworkProbe out;
  out.timeout = std::chrono::seconds(std::max(probe.timeoutSeconds, 1));
  if (const auto& get = probe.httpGet) {
    out.protocol = NetworkProbe::Protocol::http;
    out.host = get->host.empty() ? pod_ip : get->host;
    out.port = port_number(container, get->port);
    out.tls = get->scheme == "HTTPS";
    out.path = get->path.empty() ? "/" : get->path;
    for (const auto& header : get->httpHeaders) out.headers.emplace_back(header.name, header.value);
  } else if (const auto& grpc = probe.grpc) {
    out.protocol = NetworkProbe::Protocol::grpc;
    out.host = pod_ip;
    out.port = static_cast<uint16_t>(grpc->port);
    out.service = grpc->service.value_or("");
  } else if (const auto& tcp = probe.tcpSocket) {
    out.host = tcp->host.empty() ? pod_ip : tcp->host;
    out.port = port_number(container, tcp->port);
  }
  return out;
}

void PodActor::run_hook(const core::LifecycleHandler& hook, const core::Container& container,
                        uint32_t attempt, Duration timeout,
                        const std::function<void(Status)>& then) {
  if (hook.exec)
    return runtime().exec_sync(
        key(container.name, attempt), hook.exec->command, timeout,
        [then](const Result<runtime::ExecResult>& result) { then(verdict_of(result)); });
  if (hook.sleep) {
    Duration pause = std::min<Duration>(std::chrono::seconds(hook.sleep->seconds), timeout);
    return (void)context().later(
        pause, [then] { then({}); }, "hook");
  }
  if (!hook.httpGet) return then({});
  core::Probe probe;
  probe.httpGet = hook.httpGet;
  NetworkProbe ask = network_probe(container, probe, runtime_status_ ? runtime_status_->ip : "");
  ask.timeout = std::min(timeout, http_hook_time_max);
  ask.any_status = true;
  if (!ask.tls) return setup().hook_prober(std::move(ask), then);
  auto answered = [this, ask, then, began = context().now()](const Status& status) mutable {
    if (!http::answered_without_tls(status)) return then(status);
    ask.timeout -= context().now() - began;
    repeat_without_tls(std::move(ask), then);
  };
  setup().hook_prober(std::move(ask), here<Status>(answered, "hook"));
}

// Old versions of Kubernetes ignored the scheme of a hook, and pods still rely on that.
void PodActor::repeat_without_tls(NetworkProbe ask, const std::function<void(Status)>& then) {
  ask.tls = false;
  std::erase_if(ask.headers, [](const auto& header) {
    return strcasecmp(header.first.c_str(), "authorization") == 0;
  });
  const auto answered = [this, then,
                         host = fmt::format("{}:{}", ask.host, ask.port)](const Status& status) {
    if (status.ok())
      record_event(true, "LifecycleHTTPFallback",
                   "The HTTPS lifecycle hook for " + host +
                       " got an HTTP response, and succeeded without TLS");
    then(status);
  };
  setup().hook_prober(std::move(ask), here<Status>(answered, "hook"));
}

void PodActor::post_start(const core::Container& container, uint32_t attempt,
                          const std::string& field) {
  const auto& hook = *container.lifecycle->postStart;
  find_memory(memory_, container.name)->post_start_running = true;
  auto ended = here<Status>(
      [this, hook, attempt, field, name = container.name](const Status& status) {
        if (!has_attempt(name, attempt)) return;
        auto& memory = *find_memory(memory_, name);
        memory.post_start_running = false;
        if (!status.ok()) {
          memory.post_start_error = hook_failure(hook, name, *name_, status);
          // Without the reason, which may hold secrets: Events are read by more people.
          record_event(true, "FailedPostStartHook", "PostStartHook failed", field);
        }
        reconcile();
      },
      "post_start");
  run_hook(hook, container, attempt, hook_time_max, ended);
}

// The time that the hook takes counts against the grace period.
void PodActor::pre_stop(const core::Container& container, const StopContainer& stop,
                        const std::string& field) {
  auto ended = here<Status>(
      [this, stop, field, end = context().now() + stop.grace](const Status& status) {
        if (!status.ok()) record_event(true, "FailedPreStopHook", "PreStopHook failed", field);
        send_stop(key(stop.name, stop.attempt),
                  std::max<Duration>(end - context().now(), grace_after_hook));
      },
      "pre_stop");
  run_hook(*container.lifecycle->preStop, container, stop.attempt, stop.grace, ended);
}

void PodActor::run_probe(const RunProbe& run, const core::Pod& pod) {
  const auto* container = find_container(pod, run.container);
  auto* memory = find_memory(memory_, run.container);
  const auto* probe = container ? probe_of(*container, run.kind) : nullptr;
  if (!probe || !memory) return;
  auto& tries = memory->probes[static_cast<size_t>(run.kind)];
  tries.underway = true;
  tries.tried = context().now();
  uint32_t attempt = memory->attempt;
  auto ended = here<Status>(
      [this, run, probe = *probe, attempt,
       field = field_of(pod, run.container)](const Status& result) {
        if (setup().measures && !removal_reported_)
          setup().measures->probe(name_->uid, {run.container, word_of(run.kind), result.ok()});
        if (!result.ok() && has_attempt(run.container, attempt))
          record_event(true, "Unhealthy",
                       fmt::format("{} probe failed: {}", word_of(run.kind), result.message()),
                       field);
        probe_ended(run, probe, attempt, result.ok());
      },
      "probed");
  if (probe->exec) {
    auto timeout = std::chrono::seconds(std::max(probe->timeoutSeconds, 1));
    auto errored = here<Status>([this, run, attempt, field = field_of(pod, run.container)](
                                    const Status& why) { probe_errored(run, attempt, why, field); },
                                "probed");
    auto answer = [ended, errored](const Result<runtime::ExecResult>& result) {
      const Code code = result.status().code();
      (code == Code::unavailable || code == Code::timeout ? errored : ended)(verdict_of(result));
    };
    auto command = probe_command(*container, *probe->exec);
    if (!command.ok()) return answer(command.status());
    return runtime().exec_sync(key(run.container, attempt), std::move(*command), timeout, answer);
  }
  setup().prober(network_probe(*container, *probe, runtime_status_ ? runtime_status_->ip : ""),
                 ended);
}

bool PodActor::has_attempt(const std::string& container, uint32_t attempt) {
  auto* memory = find_memory(memory_, container);
  return memory && memory->attempt == attempt;
}

void PodActor::probe_ended(const RunProbe& run, const core::Probe& probe, uint32_t attempt,
                           bool success) {
  if (!has_attempt(run.container, attempt)) return;
  auto* memory = find_memory(memory_, run.container);
  note_probe(memory->probes[static_cast<size_t>(run.kind)], probe, success);
  reconcile();
}

// The runtime did not answer. That says nothing about the container, so the probe does not count.
void PodActor::probe_errored(const RunProbe& run, uint32_t attempt, const Status& why,
                             const std::string& field) {
  if (!has_attempt(run.container, attempt)) return;
  record_problem("Unhealthy",
                 fmt::format("{} probe errored and resulted in unknown state: {}",
                             word_of(run.kind), why.message()),
                 field);
  find_memory(memory_, run.container)->probes[static_cast<size_t>(run.kind)].underway = false;
  reconcile();
}

}  // namespace shoal::agent
