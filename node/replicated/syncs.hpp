#pragma once
// The Syncs of replicated volumes (docs/internals/replicated-volumes.md). They do nothing while the
// cluster has no StoragePool. Each one observes, calls a decision in rules/, and carries it out.

#include "actors/runtime/supervision/supervisor.hpp"
#include "node/base/sync/sync.hpp"
#include "node/base/writer/node_writer.hpp"
#include "node/runtime/mailbox/runtime_ref.hpp"

namespace shoal::replicated {

inline constexpr const char* step_program = "shoal-ceph";

struct StorageSetup {
  NodeName node;
  std::string program;  // the path of step_program
  std::string volumes_dir;
  node::NodeWriter writer;
  runtime::RuntimeRef runtime;
  const Clock* clock = nullptr;  // must outlive the Syncs
  // Returns the bytes that must stay free on a disk of this size.
  std::function<uint64_t(uint64_t disk_bytes)> reserve;
  std::function<bool(const NodeName&)> is_connected;
  std::function<Duration(const NodeName&)> round_trip;
  // The Syncs give it a child for each daemon of Ceph that runs.
  SupervisorRef daemons;
};

// Only for replicas.
node::SyncSpec monitor_sync(const StorageSetup& setup);
node::SyncSpec disk_sync(const StorageSetup& setup);
node::SyncSpec pool_sync(const StorageSetup& setup);
node::SyncSpec image_sync(const StorageSetup& setup);
// For all nodes.
node::SyncSpec mount_sync(const StorageSetup& setup);
// For all nodes that manage their network.
node::SyncSpec port_sync(const StorageSetup& setup);

// Registers the metrics of the pool and of its volumes. `clock` must outlive the registry.
void measure_pool(metrics::Registry& metrics, std::function<objects::View()> view,
                  const Clock& clock);

}  // namespace shoal::replicated
