// The service of scheduled backups.

#include "node/daemon/services/services.hpp"
#include "node/operations/backup/backups.hpp"
#include "node/operations/backup/job/job.hpp"
#include "node/runtime/process/process_runtime.hpp"

namespace shoal::daemon {

Status add_backups(Parts& node) {
  node::State& state = *node.state;
  const cluster::Secrets& secrets = state.identity().secrets;
  backup::measure_backups(node.metrics, state, node.clock);
  const auto data_keys = [keys = node.keys->node_keys()] { return keys->current()->data_keys; };
  node.api->extensions = backup::with_recovery_key(node.api->extensions, state, data_keys);
  backup::BackupSetup setup;
  setup.writer = {node.options.name, node.propose(), &node.clock};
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
  node.backups = std::make_unique<node::Syncs>(
      node::SyncSetup{&state, node.catch_up(), &node.metrics}, std::vector{sync});
  node.add(node.backups->actors());
  return {};
}

}  // namespace shoal::daemon
