#pragma once
// This Sync registers drivers, makes them set up the volumes and devices of pods, and makes them
// undo that when the pods have ended. After a restart it repeats the calls, which drivers must
// tolerate.

#include "node/base/sync/sync.hpp"
#include "node/base/writer/token_source.hpp"
#include "node/runtime/mailbox/runtime_ref.hpp"

namespace shoal {
class BlockingPool;
}

namespace shoal::plugins {

class PodRequests;

struct DriverSetup {
  NodeName node;
  std::string kubelet_dir;
  std::shared_ptr<PodRequests> requests;
  node::NodeWriter writer;
  node::TokenSource tokens;
  const Clock* clock = nullptr;
  runtime::RuntimeRef runtime;
  BlockingPool* pool = nullptr;  // it and the clock must outlive the Sync
};

node::SyncSpec driver_sync(DriverSetup setup);

}  // namespace shoal::plugins
