// Polls the members of the cluster for events that the run has not caused.

#include "tools/chaos/runner/halt_monitor.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "tools/chaos/runner/inventory.hpp"
#include "tools/chaos/runner/run_control.hpp"
#include "tools/machines/local/power.hpp"

namespace shoal::chaos {
namespace {

constexpr Duration halt_check_gap = 500ms;
constexpr Duration cluster_silence_max = 20s;

std::vector<std::string> killed_in(const std::string& local_cluster) {
  return local_cluster.empty() ? std::vector<std::string>() : local::killed_nodes(local_cluster);
}

}  // namespace

HaltMonitor::HaltMonitor(Connections& connections, RunControl& control, const Injector& injector,
                         const std::vector<InventoryNode>& nodes, std::string local_cluster)
    : connections_(connections),
      control_(control),
      injector_(injector),
      before_(nodes),
      local_cluster_(std::move(local_cluster)),
      killed_before_(killed_in(local_cluster_)),
      thread_([this](std::stop_token stop) { watch(stop); }) {}

void HaltMonitor::check_stops(const std::vector<InventoryNode>& nodes) const {
  for (const auto& node : nodes) {
    const auto before = std::ranges::find(before_, node.name, &InventoryNode::name);
    // A node that was unhealthy then may not have reported an earlier stop.
    if (before == before_.end() || !before->problem.empty()) continue;
    if (!node.stopped_at.empty() && node.stopped_at != before->stopped_at)
      control_.halt(RunEnd::interrupted, node.stopped_by + " stopped its faults");
  }
}

void HaltMonitor::check_kills() const {
  for (const auto& node : killed_in(local_cluster_))
    if (!std::ranges::count(killed_before_, node))
      control_.halt(
          RunEnd::aborted,
          fmt::format("it lost the node {0}, which somebody else has killed; `shoal start "
                      "--name {1} --node {0}` starts it again",
                      node, local_cluster_));
}

// Neither the cluster nor the runner reaches the node, and no fault explains that.
bool HaltMonitor::is_gone(const InventoryNode& node, const std::stop_token& stop) const {
  if (node.problem.empty() || injector_.has_hit(node.name)) return false;
  const bool has_route = std::ranges::count(connections_.routes(), node.name) > 0;
  if (!has_route) return false;

  const Reply reply = connections_.send(node.name, {.target = "/version", .stop = stop});
  return reply.status == 0;
}

void HaltMonitor::check_silence(const InventoryNode& node, Duration now,
                                const std::stop_token& stop) {
  if (!is_gone(node, stop)) {
    gone_since_.erase(node.name);
    return;
  }

  gone_since_.try_emplace(node.name, now);
  if (now - gone_since_[node.name] > cluster_silence_max)
    control_.halt(RunEnd::aborted,
                  fmt::format("it lost the node {}, which has been silent for {} without a fault",
                              node.name, duration_text(cluster_silence_max)));
}

void HaltMonitor::watch(const std::stop_token& stop) {
  Duration last_answer = control_.now();
  while (sleep_unless_stopped(halt_check_gap, stop) && !control_.halted().stop_requested()) {
    check_kills();

    const auto nodes = fetch_members(connections_, stop);
    if (nodes.ok()) {
      last_answer = control_.now();
      check_stops(*nodes);
      for (const InventoryNode& node : *nodes) check_silence(node, last_answer, stop);
      continue;
    }

    // The silence counts only from the end of a fault that can explain it.
    const Duration silent_since = std::max(last_answer, injector_.silent_until());
    if (control_.now() - silent_since > cluster_silence_max)
      control_.halt(RunEnd::aborted,
                    fmt::format("it lost the cluster: no node has answered for {} ({})",
                                duration_text(cluster_silence_max), nodes.status().message()));
  }
}

}  // namespace shoal::chaos
