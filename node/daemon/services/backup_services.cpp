// The service of scheduled backups.

#include "actors/cluster/context/peer_comparison.hpp"
#include "node/daemon/services/services.hpp"
#include "node/operations/backup/backups.hpp"
#include "node/operations/backup/job/job.hpp"
#include "node/operations/backup/volumes/broker.hpp"
#include "node/operations/backup/volumes/order_sync.hpp"
#include "node/operations/backup/volumes/volume_backups.capnp.hpp"
#include "node/runtime/process/process_runtime.hpp"

namespace shoal::daemon {
namespace {

constexpr Duration backup_command_timeout = 1h, broker_timeout = 10s;

node::SyncSpec state_backups(Parts& node) {
  node::State& state = *node.state;
  const cluster::Secrets& secrets = state.identity().secrets;
  backup::measure_backups(node.metrics, state, node.clock);
  const auto data_keys = [keys = node.keys->node_keys()] { return keys->current()->data_keys; };
  node.api->extensions = backup::with_recovery_key(node.api->extensions, state, data_keys);
  backup::BackupSetup setup;
  setup.writer = {node.options.name, node.propose(), node.comparison.get()};
  setup.program = runtime::beside_own_executable(backup::job_program);
  setup.data_dir = node.options.data_dir;
  setup.cluster = secrets.cluster;
  setup.data_keys = data_keys;
  setup.soft_limit = node.options.disk_limits.soft;
  if (node.options.runtime != options::RuntimeChoice::simulated)
    setup.evictions = {node.options.resources.hard, node.options.resources.soft};
  setup.has_leader = [&state] { return bool(state.leadership().leader()); };
  setup.metrics = &node.metrics;
  const node::SyncSpec sync = backup::backup_sync(std::move(setup));
  for (const auto key : backup::object_keys) state.on_object_changed(key, sync.wake);
  return sync;
}

// The error omits the output, because users who cannot read the pod's logs may see it.
void run_backup_command(const Parts& node, const backup::Order& order,
                        const backup::Answered& done) {
  const Reply<runtime::ExecResult> ran([done, pod = order.pod](const auto& end) {
    if (end.ok() && !end->timed_out && end->exit_code == 0) return done(std::string());
    const std::string how = !end.ok()        ? "cannot run: " + end.status().message()
                            : end->timed_out ? "has not ended within an hour"
                                             : "has exited with " + std::to_string(end->exit_code);
    done(Status(Code::internal, "the backup command of pod " + pod + " " + how));
  });
  const runtime::ContainerKey container{order.pod_uid, order.container, uint32_t(order.restarts)};
  ask(node.agents->own_setup().runtime.ref,
      runtime::RunCommand{container, order.command, backup_command_timeout, ran,
                          /*replaces=*/true});
}

void ask_upstream_broker(const Parts& node, const std::string& question,
                         const backup::Answered& done) {
  const Reply<backup::BrokerAnswer> reply([done](const Result<backup::BrokerAnswer>& answer) {
    done(answer.ok() ? Result<std::string>(answer->text) : answer.status());
  });
  node.cluster->ask_upstream(backup::broker_target,
                             to_remote(backup::BrokerMail(backup::AskBroker{question, reply})),
                             broker_timeout);
}

auto open_broker(Parts& node) {
  const auto broker = std::make_shared<backup::Broker>(
      backup::BrokerSetup{.writer = {node.options.name, node.propose(), node.comparison.get()},
                          .view = node.view(),
                          .has_leader = [&node] { return bool(node.state->leadership().leader()); },
                          .key = node.state->identity().secrets.data_key,
                          .images = node.images});
  node.cluster->serve_workers(backup::broker_target,
                              backup::broker_service(broker, node.system->blocking_pool()));
  backup::measure_volume_backups(node.metrics, node.view(), node.clock);
  return [broker, &node](const std::string& question, const backup::Answered& done) {
    done(broker->answer(node.options.name, question));
  };
}

}  // namespace

Status add_backups(Parts& node) {
  backup::OrderSetup setup{.node = node.options.name,
                           .is_worker = node.state->self().worker,
                           .program = runtime::beside_own_executable(backup::job_program),
                           .volumes_dir = node.options.volumes_path(),
                           .data_dir = node.options.data_dir,
                           .clock = &node.clock,
                           .reserve = node.images->setup().reserve,
                           .ask_broker = std::bind_front(ask_upstream_broker, std::cref(node)),
                           .run_command = std::bind_front(run_backup_command, std::cref(node))};
  if (!setup.is_worker) setup.ask_broker = open_broker(node);
  auto syncs = backup::order_syncs(setup);
  if (!setup.is_worker) syncs.insert(syncs.begin(), state_backups(node));
  for (auto& sync : syncs) sync.area = cluster::Area::backups;
  node.backups = std::make_unique<node::Syncs>(
      node::SyncSetup{node.state.get(), node.catch_up(), &node.metrics, node.health},
      std::move(syncs));
  node.add(node.backups->actors());
  node.state->on_changed(
      [&node](const store::ResourceFilter& changed, Revision) { node.backups->changed(changed); });
  return {};
}

}  // namespace shoal::daemon
