// The services through which workers write (docs/internals/workers.md#writes).

#include "actors/api/audit/log/audit_log.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "node/base/writer/writes_actor.hpp"
#include "node/daemon/services/services.hpp"
#include "node/workers/writes/worker_writes_actor.hpp"

namespace shoal::daemon {

Status add_writes(Parts& node) {
  const auto ask = [&node](RemoteMessage request, Duration deadline) {
    node.cluster->ask_upstream(node::writes_target, std::move(request), deadline);
  };
  node.add(worker<node::WritesActor>("writes", node.writes_actor,
                                     node::WritesSetup{ask, &node.state->gate()}));
  return {};
}

Status add_worker_writes(Parts& node) {
  constexpr size_t actors_max = 4, wakeups_max = 16;
  // Workers must not occupy all threads of the controllers.
  const size_t threads = node.environment.system_options().threads.control / 2;
  std::vector<Ref<workers::WorkerWritesMail>> actors(std::clamp<size_t>(threads, 1, actors_max));
  for (auto& actor : actors) actor = make_ref<workers::WorkerWritesActor>(wakeups_max);
  const auto setup = std::make_shared<workers::WorkerWritesSetup>();
  setup->queue = std::make_shared<workers::RequestQueue>(actors, node.clock);
  setup->replica = node.state.get();
  setup->propose = node.propose();
  setup->catch_up = node.catch_up();
  setup->tokens = node.tokens;
  setup->webhooks = node.webhooks;
  setup->admission.disabled_plugins = node.disabled_plugins;
  setup->admission.not_ready_toleration = node.options.not_ready_toleration;
  setup->admission.unreachable_toleration = node.options.unreachable_toleration;
  if (const auto log = node.api->audit)
    setup->audit = {&log->policy(), [log](api::AuditEvent event) { log->add(std::move(event)); },
                    [&node] { return node.clock.wall(); }};
  std::vector<ActorSpec> children;
  for (const auto& actor : actors)
    children.push_back(worker<workers::WorkerWritesActor>(
        std::to_string(children.size()), actor,
        std::shared_ptr<const workers::WorkerWritesSetup>(setup)));
  node.add(supervisor("worker-writes", {}, std::move(children)));
  node.cluster->serve_workers(node::writes_target,
                              std::bind_front(&workers::RequestQueue::add, setup->queue));
  return {};
}

}  // namespace shoal::daemon
