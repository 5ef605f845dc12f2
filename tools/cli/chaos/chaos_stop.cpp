// `shoal chaos stop` ends all faults of a cluster.

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "schema/base/json/writer.hpp"
#include "tools/chaos/plan/describe.hpp"
#include "tools/chaos/runner/stop.hpp"
#include "tools/cli/chaos/chaos_commands.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"

namespace shoal::cli {
namespace {

constexpr Duration power_on_patience = 10s;

// The address of a local cluster can lead to a node that is paused.
Result<std::unique_ptr<chaos::Connections>> connect_to_any_node(ClusterAccess& cluster) {
  SHOAL_ASSIGN(const auto call, cluster.api());
  if (const auto& record = cluster.local_record())
    for (const auto& node : record->nodes) {
      const std::string context = record->plan.name + "-" + node.plan.name;
      if (client::send_once({call.text, context}, {.target = "/version", .timeout = 1s}).status !=
          0)
        return chaos::Connections::open(call.text, context);
    }
  return chaos::Connections::open(call.text, call.context);
}

// Nodes that were just powered on need a moment, and may still have other faults.
Result<std::unique_ptr<chaos::Connections>> connect_after_power_on(
    ClusterAccess& cluster, const std::vector<std::string>& started) {
  const MonoTime limit = system_clock().mono() + power_on_patience;
  for (;; std::this_thread::sleep_for(200ms)) {
    auto connections = connect_to_any_node(cluster);
    const bool back = std::ranges::all_of(started, [&](const std::string& node) {
      return connections.ok() && std::ranges::count((*connections)->routes(), node) > 0;
    });
    if (back || system_clock().mono() > limit) return connections;
  }
}

std::string stop_json(const chaos::StoppedFaults& stopped,
                      const std::vector<std::string>& started) {
  json::Array ended, remaining;
  for (const auto& fault : stopped.faults)
    (live::is_over(fault.status) ? ended : remaining).emplace_back(fault.metadata.name);
  const auto list = [](const std::vector<std::string>& names) {
    return json::Array(names.begin(), names.end());
  };
  return json::print(json::Members{{"ended", ended},
                                   {"remaining", remaining},
                                   {"poweredOn", list(started)},
                                   {"reached", list(stopped.reached)},
                                   {"unreached", list(stopped.unreached)}}) +
         "\n";
}

std::string stop_text(const chaos::StoppedFaults& stopped,
                      const std::vector<std::string>& started) {
  std::string text;
  for (const auto& node : started) text += "powered on " + node + "\n";
  for (const auto& fault : stopped.faults)
    text += fmt::format("{} {}: {}\n", live::is_over(fault.status) ? "ended" : "still ending",
                        fault.metadata.name, chaos::describe_fault(fault.spec));
  if (text.empty())
    text = fmt::format("no fault was active on {}\n", fmt::join(stopped.reached, ", "));
  return text;
}

}  // namespace

Result<int> run_chaos_stop(const Arguments& arguments) {
  if (arguments.words().size() > 1)
    return Status(Code::bad_request, fmt::format("'{}' is not understood", arguments.words()[1]));
  SHOAL_ASSIGN(auto cluster, ClusterAccess::find(arguments));
  std::vector<std::string> started;
  bool powered = true;
  if (const auto& record = cluster.local_record()) {
    // A node that does not start must not keep the other faults from ending.
    const auto nodes = chaos::power_on_all(record->plan.name);
    powered = nodes.ok();
    if (powered)
      started = *nodes;
    else
      say(nodes.status().message());
  }
  const auto connections = connect_after_power_on(cluster, started);
  auto stopped = connections.ok() ? chaos::stop_faults(**connections) : connections.status();
  if (!stopped.ok()) {
    if (stopped.status().code() != Code::unavailable) return stopped.status();
    for (const auto& node : started) say("powered on " + node);
    say(stopped.status().message() +
        "; run the command on any node, or wait: each fault ends by "
        "itself at its deadline");
    return exit_inconclusive;
  }
  print(arguments.json() ? stop_json(*stopped, started) : stop_text(*stopped, started));
  if (!stopped->unreached.empty())
    say(
        fmt::format("could not reach {}; run the command there, or wait: each fault ends by itself "
                    "at its deadline",
                    fmt::join(stopped->unreached, ", ")));
  chaos::remove_dead_run(**connections, say);
  const bool over = std::ranges::all_of(stopped->faults, live::is_over, &live::Fault::status);
  return powered && over && stopped->unreached.empty() ? 0 : exit_inconclusive;
}

}  // namespace shoal::cli
