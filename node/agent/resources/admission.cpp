#include "node/agent/resources/admission.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/scheduler/model/match.hpp"
#include "actors/scheduler/plugins/plugins.hpp"
#include "node/agent/lifecycle/pod_phase.hpp"
#include "node/agent/lifecycle/resize.hpp"
#include "schema/base/invariant.hpp"

namespace shoal::agent {
namespace {

using Rejected = std::optional<Rejection>;

// These sysctls affect nothing outside the pod.
constexpr std::string_view safe_sysctls[] = {
    "kernel.shm_rmid_forced",           "net.ipv4.ip_local_port_range",
    "net.ipv4.ip_local_reserved_ports", "net.ipv4.ip_unprivileged_port_start",
    "net.ipv4.ping_group_range",        "net.ipv4.tcp_fin_timeout",
    "net.ipv4.tcp_keepalive_intvl",     "net.ipv4.tcp_keepalive_probes",
    "net.ipv4.tcp_keepalive_time",      "net.ipv4.tcp_rmem",
    "net.ipv4.tcp_syncookies",          "net.ipv4.tcp_wmem",
    "net.ipv4.tcp_notsent_lowat",       "net.ipv4.tcp_slow_start_after_idle"};

Rejected check_amount(std::string_view name, int64_t wanted, int64_t used, int64_t capacity) {
  if (wanted <= 0 || wanted <= capacity - used) return {};
  return Rejection{fmt::format("OutOf{}", name),
                   fmt::format("Node didn't have enough resource: {}, requested: {}, used: {}, "
                               "capacity: {}",
                               name, wanted, used, capacity)};
}

Rejected check_resources(const scheduler::Resources& wanted, const scheduler::NodeState& node) {
  if (auto no = check_amount("pods", 1, node.pods, node.pods_max)) return no;
  const auto& used = node.used;
  const auto& all = node.allocatable;
  if (auto no = check_amount("cpu", wanted.cpu_milli, used.cpu_milli, all.cpu_milli)) return no;
  if (auto no = check_amount("memory", wanted.memory_bytes, used.memory_bytes, all.memory_bytes))
    return no;
  if (auto no = check_amount("ephemeral-storage", wanted.ephemeral_bytes, used.ephemeral_bytes,
                             all.ephemeral_bytes))
    return no;
  auto amount = [](const int64_t* found) { return found ? *found : 0; };
  for (const auto& [name, count] : wanted.others)
    if (auto no =
            check_amount(name, count, amount(used.others.get(name)), amount(all.others.get(name))))
      return no;
  return {};
}

Rejected refused_by(std::string_view predicate, const scheduler::Verdict& verdict) {
  if (!verdict) return {};
  return Rejection{std::string(predicate),
                   fmt::format("Predicate {} failed: {}", predicate, verdict->reasons.front())};
}

Rejected check_taints(const scheduler::PodClass& cls, const scheduler::NodeState& node) {
  for (const auto& taint : node.taints)
    if (taint.effect == "NoExecute" && !tolerates(cls.tolerations, taint))
      return refused_by("TaintToleration",
                        scheduler::Refusal{{"node(s) had untolerated taint(s)"}, false, ""});
  return {};
}

Rejected check_sysctls(const core::PodSpec& spec) {
  if (!spec.securityContext) return {};
  for (const auto& sysctl : spec.securityContext->sysctls) {
    std::string name = sysctl.name;
    std::replace(name.begin(), name.end(), '/', '.');
    auto no = [&](std::string_view why) {
      return Rejection{"SysctlForbidden", fmt::format("forbidden sysctl: \"{}\" {}", name, why)};
    };
    if (std::find(std::begin(safe_sysctls), std::end(safe_sysctls), name) == std::end(safe_sysctls))
      return no("not allowlisted");
    if (spec.hostNetwork && name.starts_with("net."))
      return no("not allowed with host net enabled");
    if (spec.hostIPC && name.starts_with("kernel.")) return no("not allowed with host ipc enabled");
  }
  return {};
}

}  // namespace

void Admission::reserve_ports(const std::vector<uint16_t>& ports) {
  reserved_ports_ = ports;
}

void Admission::see_node(const core::Node& node) {
  for (const auto& [id, reservation] : reservations_) count(reservation, -1);
  node_.describe(node);
  for (const auto& [id, reservation] : reservations_) count(reservation, 1);
}

void Admission::see_report(const NodeReport& report) {
  pressures_ = report.pressures;
  shutting_down_ = report.shutting_down;
}

std::optional<Rejection> Admission::see(const core::Pod& pod, bool runs) {
  const std::string id = scheduler::pod_key(pod.metadata.namespace_, pod.metadata.name);
  auto reservation = reservations_.find(id);
  if (is_terminal(pod.status.phase) ||
      (reservation != reservations_.end() && reservation->second.uid != pod.metadata.uid))
    forget(id);
  if (is_terminal(pod.status.phase) || reservations_.contains(id)) return {};
  const auto before = before_resize(pod);
  auto cls = scheduler::class_of(before ? *before : pod);
  if (!runs && pod.status.startTime.is_zero())
    if (auto no = check(pod, cls)) return no;
  reservations_[id] = {pod.metadata.uid, std::move(cls.requests), std::move(cls.ports)};
  count(reservations_[id], 1);
  SHOAL_INVARIANT(node_.pods == std::ssize(reservations_), "each admitted pod is counted once");
  return {};
}

Rejected Admission::check(const core::Pod& pod, const scheduler::PodClass& cls) const {
  if (shutting_down_) return Rejection{"NodeShutdown", "the node is shutting down."};
  for (const auto& port : cls.ports)
    if (port.protocol == "TCP" && std::ranges::count(reserved_ports_, port.port))
      return Rejection{"NodePorts", fmt::format("Predicate NodePorts failed: shoald uses the host "
                                                "port {} on this node; choose another one",
                                                port.port)};
  if (!node_.present) return {};
  if (auto no = refusal_under(pressures_, pod)) return no;
  if (auto no = check_resources(cls.requests, node_)) return no;
  if (auto no = refused_by("NodeAffinity", scheduler::node_affinity(cls, node_))) return no;
  if (auto no = refused_by("NodePorts", scheduler::node_ports(cls, node_))) return no;
  if (auto no = check_taints(cls, node_)) return no;
  if (auto no = check_sysctls(pod.spec)) return no;
  if (pod.spec.os && pod.spec.os->name != "linux")
    return Rejection{"PodOSNotSupported",
                     "Failed to admit pod as the OS field doesn't match node OS"};
  return {};
}

Allocation Admission::allocate(const core::Pod& pod) {
  const int64_t generation = pod.metadata.generation;
  const auto at =
      reservations_.find(scheduler::pod_key(pod.metadata.namespace_, pod.metadata.name));
  if (at == reservations_.end()) return {generation};
  Reservation& reservation = at->second;
  const scheduler::Resources wanted = scheduler::class_of(pod).requests;
  for (auto [name, amount] : {std::pair("memory", &scheduler::Resources::memory_bytes),
                              std::pair("cpu", &scheduler::Resources::cpu_milli)}) {
    const int64_t own = reservation.requests.*amount, capacity = node_.allocatable.*amount;
    if (wanted.*amount <= own) continue;
    if (wanted.*amount > capacity)
      return {
          generation,
          Rejection{"Infeasible",
                    fmt::format("Node didn't have enough capacity: {}, requested: {}, capacity: {}",
                                name, wanted.*amount, capacity)}};
    if (auto no = check_amount(name, wanted.*amount, node_.used.*amount - own, capacity))
      return {generation, Rejection{"Deferred", no->message}};
  }
  count(reservation, -1);
  reservation.requests = wanted;
  count(reservation, 1);
  return {generation};
}

void Admission::forget(const std::string& id) {
  if (const auto reservation = reservations_.extract(id)) count(reservation.mapped(), -1);
  SHOAL_INVARIANT(!reservations_.empty() || (node_.used.cpu_milli == 0 &&
                                             node_.used.memory_bytes == 0 && node_.ports.empty()),
                  "pods give back all that they have reserved");
}

void Admission::count(const Reservation& reservation, int32_t sign) {
  node_.count({.requests = reservation.requests, .ports = reservation.ports}, sign);
}

}  // namespace shoal::agent
