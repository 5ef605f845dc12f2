#pragma once
// The Syncs `volume-backups` and `volume-restores` of replicas and workers. Each asks the broker
// for orders. For each order, it runs the pod's command and then shoal-backup, passes on the
// questions of that job, and reports the result. There are two, so that a restore never waits for a
// backup. volume_rules/order_runs.hpp decides.

#include "node/base/sync/sync.hpp"
#include "node/operations/backup/protocol/questions.hpp"

namespace shoal::backup {

// Must be called once, on any thread, within a bounded time.
using Answered = std::function<void(Result<std::string>)>;

struct OrderSetup {
  std::string node;
  bool is_worker = false;
  std::string program;           // the path of shoal-backup
  std::string volumes_dir;       // contains the folders of the volumes
  std::string data_dir;          // contains the pushed images
  const Clock* clock = nullptr;  // must outlive the Syncs
  // Returns the bytes that must stay free on a disk of this size.
  std::function<uint64_t(uint64_t disk_bytes)> reserve;
  std::function<void(const std::string& question, Answered)> ask_broker;
  // First kills the pod's previous command. If Order::command is empty, it does only that.
  std::function<void(const Order&, Answered)> run_command;
};

std::vector<node::SyncSpec> order_syncs(const OrderSetup& setup);

}  // namespace shoal::backup
