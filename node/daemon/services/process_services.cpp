// The services that concern the process as a whole.

#include <signal.h>
#include <thread>

#include "actors/cluster/identity/identity.hpp"
#include "actors/cluster/rules/worker_roles.hpp"
#include "actors/runtime/services/thread_executor.hpp"
#include "node/daemon/services/crash_history.hpp"
#include "node/daemon/services/node_metrics.hpp"
#include "node/daemon/services/services.hpp"
#include "node/guard/watchdog/watchdog.hpp"
#include "schema/base/invariant.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::daemon {
namespace {

constexpr Duration first_state_timeout = std::chrono::minutes(10);
constexpr Duration first_state_check_every = std::chrono::milliseconds(5);
constexpr Duration first_state_warn_every = std::chrono::seconds(10);
constexpr std::string_view no_first_state =
    "no replica has sent its state to this worker. Start the replicas, or name one with --join. "
    "If this node was removed from the cluster, it needs an empty data directory and a join token";

bool is_asked_to_stop() {
  sigset_t pending;
  sigpending(&pending);
  return sigismember(&pending, SIGTERM) || sigismember(&pending, SIGINT);
}

SystemOptions system_options(Parts& node) {
  SystemOptions options = node.environment.system_options();
  options.node = node.options.name;
  options.clock = &node.clock;
  options.seed = node.environment.seed();
  return options;
}

// A worker that was promoted while it was down gets no feed. The replicas send it the members
// instead, and the next process reads its role from the saved ones.
Status follow_promotion(Parts& node) {
  const cluster::Member& self = node.state->self();
  const cluster::Members members = node.cluster->members();
  if (cluster::with_known_role(self, members).worker) return {};
  const cluster::Members saved = cluster::members_to_save(members, self.name);
  SHOAL_TRY(cluster::save_members(node.options.data_dir + "/identity", saved));
  node.environment.change_role(false);
  return {};
}

}  // namespace

// As with the kubelet, the name of the Node stands for its uid, which is not known yet.
Status open_crash_history(Parts& node) {
  node.crashes = std::make_shared<CrashHistory>(
      [record = agent::EventRecorder(node.pod_events), name = node.options.name](
          std::string reason, std::string message) {
        record("", name, name, {true, std::move(reason), std::move(message), ""});
      });
  guard::log_restarts(node.options.data_dir);
  return {};
}

Status open_actor_system(Parts& node) {
  auto& broken = node.metrics.counter("shoal_invariants_broken_total",
                                      "Deaths of actors because of a broken invariant");
  SystemOptions options = system_options(node);
  options.on_crash = [&broken, next = std::move(options.on_crash)](const CrashReport& report) {
    if (is_broken_invariant(report.reason)) broken.add();
    if (next) next(report);
  };
  node.system = System::create(std::move(options));
  return {};
}

Status open_metrics(Parts& node) {
  measure_process(node.metrics);
  measure_replica(node.metrics, *node.state);
  measure_disk(node.metrics, std::bind_front(&Environment::disk_space, &node.environment));
  measure_actors(node.metrics, [system = node.system.get()] { return system->tree(); });
  node.state->on_applied(
      std::bind_front(&ApplyMetrics::count, std::make_shared<ApplyMetrics>(node.metrics)));
  return {};
}

Status add_log(Parts& node) {
  node.add(log_thread().actor("log"));
  return {};
}

Status add_guard(Parts& node) {
  node.add(
      worker<guard::GuardActor>("guard", make_ref<guard::GuardActor>()).on(Scheduler::consensus));
  if (auto watch = guard::guard_watch("guard-watch")) node.add(std::move(*watch));
  return {};
}

// Blocks until a replica has sent its state to this worker. With an empty state, its actors
// would remove the rules of all Services and answer that objects do not exist.
Status await_first_state(Parts& node) {
  SystemOptions options = system_options(node);
  options.running_page = nullptr;  // the guard gets no heartbeats yet
  const auto system = System::create(std::move(options));
  system->run({}, {node.cluster->upstream(make_ref<replica::RaftActor>())});
  const MonoTime began = node.clock.mono();
  for (MonoTime warned = began; !node.state->store().snapshot().applied();) {
    SHOAL_TRY(follow_promotion(node));
    const MonoTime now = node.clock.mono();
    if (now - began > first_state_timeout || is_asked_to_stop())
      return {Code::unavailable, std::string(no_first_state)};
    if (now - warned > first_state_warn_every) {
      warned = now;
      log_warning("waiting_for_state", {{"reason", no_first_state}});
    }
    std::this_thread::sleep_for(first_state_check_every);
  }
  return {};
}

Status run_actors(Parts& node) {
  node.system->run({}, std::exchange(node.tree, {}));
  return {};
}

}  // namespace shoal::daemon
