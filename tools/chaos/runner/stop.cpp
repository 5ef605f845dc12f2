// Ends the faults on all nodes, and cleans up after a run that has died.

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

// Returns a reply for each route.
std::vector<Reply> end_faults_through_all(Connections& connections) {
  const auto& routes = connections.routes();
  const Request request{.method = "DELETE", .target = faults_path, .timeout = stop_timeout};

  std::vector<Reply> replies(routes.size());
  std::vector<std::jthread> threads;
  for (size_t i = 0; i < routes.size(); ++i)
    threads.emplace_back([&, i] { replies[i] = connections.send(routes[i], request); });
  for (std::jthread& thread : threads) thread.join();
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

  // Several nodes may report the same fault.
  StoppedFaults stopped;
  std::set<std::string> names;
  for (const auto& reply : replies)
    for (const auto& fault : faults_in(reply.body)) {
      if (!names.contains(fault.metadata.name)) stopped.faults.push_back(fault);
      names.insert(fault.metadata.name);
    }

  for (const auto& node : connections.members()) {
    const bool missed =
        std::ranges::all_of(replies, [&](const Reply& reply) { return misses_node(reply, node); });
    if (missed)
      stopped.unreached.push_back(node);
    else
      stopped.reached.push_back(node);
  }
  return stopped;
}

void remove_dead_run(Connections& connections, const ProgressCallback& say) {
  if (!RunLock::exists(connections)) return;
  const auto lock = RunLock::acquire(connections, lock_holder("stop"), say, /*interrupt=*/{});
  if (lock.status().code() == Code::conflict) return say("the run is alive, and cleans up itself");

  if (lock.ok()) end_abandoned_drains(connections, say);
  const auto removed = lock.ok() ? remove_workloads(connections) : lock.status();
  if (!removed.ok()) return say("cannot remove the run's workload: " + removed.status().message());
  for (const auto& name : *removed) say("removed the namespace " + name);
}

}  // namespace shoal::chaos
