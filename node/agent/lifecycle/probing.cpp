#include "node/agent/lifecycle/probing.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "actors/controllers/framework/seconds.hpp"
#include "node/agent/lifecycle/environment.hpp"

namespace shoal::agent {
namespace {

// Returns 0 if the container has no port of this name.
uint16_t port_number(const core::Container& container, const api::IntOrString& port) {
  if (!port.is_text()) return static_cast<uint16_t>(port.number());
  for (const auto& each : container.ports)
    if (each.name == port.text()) return static_cast<uint16_t>(each.containerPort);
  return 0;
}

NetworkCheck http_check(const core::Container& container, const core::HTTPGetAction& get,
                        const std::string& pod_ip) {
  NetworkCheck out{.protocol = NetworkCheck::Protocol::http,
                   .host = get.host.empty() ? pod_ip : get.host,
                   .port = port_number(container, get.port),
                   .tls = get.scheme == "HTTPS",
                   .path = get.path.empty() ? "/" : get.path};
  for (const auto& header : get.httpHeaders) out.headers.emplace_back(header.name, header.value);
  return out;
}

NetworkCheck network_check(const core::Container& container, const core::Probe& probe,
                           const std::string& pod_ip) {
  if (probe.httpGet) return http_check(container, *probe.httpGet, pod_ip);
  if (const auto& grpc = probe.grpc)
    return {.protocol = NetworkCheck::Protocol::grpc,
            .host = pod_ip,
            .port = static_cast<uint16_t>(grpc->port),
            .service = grpc->service.value_or("")};
  if (const auto& tcp = probe.tcpSocket)
    return {.host = tcp->host.empty() ? pod_ip : tcp->host,
            .port = port_number(container, tcp->port)};
  return {};
}

}  // namespace

const char* name_of(ProbeKind kind) {
  constexpr const char* names[probe_kinds] = {"startup", "readiness", "liveness"};
  return names[size_t(kind)];
}

ProbePlan plan_probe(const core::Container& container, const core::Probe& probe,
                     const std::string& pod_ip) {
  ProbePlan plan{.timeout = std::chrono::seconds(std::max(probe.timeoutSeconds, 1)),
                 .period = std::chrono::seconds(std::max(probe.periodSeconds, 1)),
                 .success_threshold = std::max(probe.successThreshold, 1),
                 .failure_threshold = std::max(probe.failureThreshold, 1)};
  if (!probe.exec)
    plan.check.network = network_check(container, probe, pod_ip);
  else if (auto command = probe_command(container, *probe.exec); command.ok())
    plan.check.command = std::move(*command);
  else
    plan.check.error = command.status().message();
  return plan;
}

Hook plan_hook(const core::Container& container, const core::LifecycleHandler& hook,
               const std::string& pod_ip) {
  if (hook.exec)
    return {.check = Check{hook.exec->command},
            .description =
                fmt::format("Exec lifecycle hook ([{}])", fmt::join(hook.exec->command, " "))};
  if (!hook.httpGet)
    return {.sleep = controllers::bounded_seconds(hook.sleep ? hook.sleep->seconds : 0),
            .description = "Sleep lifecycle hook"};
  NetworkCheck request = http_check(container, *hook.httpGet, pod_ip);
  request.of_hook = true;
  return {.check = Check{.network = std::move(request)},
          .description = "HTTP lifecycle hook (" + hook.httpGet->path + ")"};
}

void ProbeStreak::add(const ProbePlan& plan, bool success) {
  (success ? failures : successes) = 0;
  int32_t& streak = success ? successes : failures;
  if (streak + 1 < (success ? plan.success_threshold : plan.failure_threshold))
    ++streak;
  else
    verdict = {.passed = success, .failed = !success};
}

}  // namespace shoal::agent
