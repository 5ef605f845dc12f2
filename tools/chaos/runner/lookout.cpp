#include "tools/chaos/runner/lookout.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "tools/chaos/runner/survey.hpp"
#include "tools/chaos/runner/waiting.hpp"
#include "tools/machines/local/power.hpp"

namespace shoal::chaos {
namespace {

constexpr Duration lookout_gap = 500ms;
constexpr Duration cluster_silence_max = 20s;

std::vector<std::string> killed_in(const std::string& local_cluster) {
  return local_cluster.empty() ? std::vector<std::string>() : local::killed_nodes(local_cluster);
}

}  // namespace

Lookout::Lookout(Connections& connections, RunControl& control, const Injector& injector,
                 const std::vector<ShapeNode>& nodes, std::string local_cluster)
    : connections_(connections),
      control_(control),
      injector_(injector),
      before_(nodes),
      local_cluster_(std::move(local_cluster)),
      killed_before_(killed_in(local_cluster_)),
      thread_([this](std::stop_token stop) { watch(stop); }) {}

void Lookout::check_stops(const std::vector<ShapeNode>& nodes) const {
  for (const auto& node : nodes) {
    const auto before = std::ranges::find(before_, node.name, &ShapeNode::name);
    if (before != before_.end() && before->problem.empty() && !node.stopped_at.empty() &&
        node.stopped_at != before->stopped_at)
      control_.halt(RunEnd::interrupted, node.stopped_by + " stopped its faults");
  }
}

void Lookout::check_kills() const {
  for (const auto& node : killed_in(local_cluster_))
    if (!std::ranges::count(killed_before_, node))
      control_.halt(
          RunEnd::aborted,
          fmt::format("it lost the node {0}, which somebody else has killed; `shoal start "
                      "--name {1} --node {0}` starts it again",
                      node, local_cluster_));
}

// Neither the cluster nor the runner reaches the node, and no fault explains that.
bool Lookout::is_gone(const ShapeNode& node, const std::stop_token& stop) const {
  return !node.problem.empty() && !injector_.has_hit(node.name) &&
         std::ranges::count(connections_.routes(), node.name) &&
         connections_.send(node.name, {.target = "/version", .stop = stop}).status == 0;
}

void Lookout::watch(const std::stop_token& stop) const {
  std::map<std::string, Duration> gone_since;
  Duration answered = control_.now();
  while (rest_for(lookout_gap, stop) && !control_.halted().stop_requested()) {
    check_kills();
    const auto nodes = survey_members(connections_, stop);
    if (nodes.ok()) {
      answered = control_.now();
      check_stops(*nodes);
      for (const auto& node : *nodes)
        if (!is_gone(node, stop))
          gone_since.erase(node.name);
        else if (answered - gone_since.emplace(node.name, answered).first->second >
                 cluster_silence_max)
          control_.halt(
              RunEnd::aborted,
              fmt::format("it lost the node {}, which has been silent for {} without a fault",
                          node.name, duration_text(cluster_silence_max)));
    } else if (control_.now() - std::max(answered, injector_.silent_until()) >
               cluster_silence_max) {
      control_.halt(RunEnd::aborted,
                    fmt::format("it lost the cluster: no node has answered for {} ({})",
                                duration_text(cluster_silence_max), nodes.status().message()));
    }
  }
}

}  // namespace shoal::chaos
