#include "tools/chaos/runner/stop.hpp"

#include <algorithm>
#include <set>
#include <thread>

#include "tools/chaos/runner/fault_api.hpp"
#include "tools/chaos/runner/graceful_faults.hpp"
#include "tools/chaos/workload/workload.hpp"
#include "tools/machines/local/power.hpp"
#include "tools/machines/local/record.hpp"

namespace shoal::chaos {
namespace {

constexpr Duration stop_timeout = 5s;

std::vector<Reply> end_faults_through_all(Connections& connections) {
  const auto& routes = connections.routes();
  std::vector<Reply> replies(routes.size());
  std::vector<std::jthread> threads;
  for (size_t i = 0; i < routes.size(); ++i)
    threads.emplace_back([&, i] {
      replies[i] = connections.send(routes[i], {"DELETE", faults_path, "", "", stop_timeout});
    });
  threads.clear();
  return replies;
}

}  // namespace

Result<std::vector<std::string>> power_on_all(const std::string& local_cluster) {
  SHOAL_ASSIGN(const auto record, local::load_record(local_cluster));
  std::vector<std::string> started;
  for (const auto& node : record.nodes) {
    if (!local::is_powered_off(local_cluster, node.plan.name)) continue;
    SHOAL_TRY(local::power_on(local_cluster, node.plan.name));
    started.push_back(node.plan.name);
  }
  return started;
}

Result<StoppedFaults> stop_faults(Connections& connections) {
  std::vector<Reply> replies = end_faults_through_all(connections);
  const Reply first = replies.front();
  std::erase_if(replies, [](const Reply& reply) { return !reply.ok(); });
  if (replies.empty()) return first.error();
  StoppedFaults stopped;
  std::set<std::string> names;
  for (const auto& reply : replies)
    for (const auto& fault : faults_in(reply.body))
      if (names.insert(fault.metadata.name).second) stopped.faults.push_back(fault);
  for (const auto& node : connections.members()) {
    const bool missed =
        std::ranges::all_of(replies, [&](const Reply& reply) { return misses_node(reply, node); });
    (missed ? stopped.unreached : stopped.reached).push_back(node);
  }
  return stopped;
}

void remove_dead_run(Connections& connections, const ProgressCallback& say) {
  if (!RunLock::exists(connections)) return;
  const auto lock = RunLock::acquire(connections, lock_holder("stop"), say, {});
  if (lock.status().code() == Code::conflict) return say("the run is alive, and cleans up itself");
  if (lock.ok()) end_abandoned_drains(connections, say);
  const auto removed = lock.ok() ? remove_workloads(connections) : lock.status();
  if (!removed.ok()) return say("cannot remove the run's workload: " + removed.status().message());
  for (const auto& name : *removed) say("removed the namespace " + name);
}

}  // namespace shoal::chaos
