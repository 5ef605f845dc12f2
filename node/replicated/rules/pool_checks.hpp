#pragma once
// Decides when the host of the pool checks Ceph, and what each check changes. The report of a check
// goes through decide_pool() until the status shows the result. Only then does the next check carry
// out the changes. Pure.

#include "node/replicated/rules/pool.hpp"

namespace shoal::replicated {

struct CheckInput {
  PoolInput pool;  // without long_down, which decide_check() works out
  // The value of CheckPool::volumes. It is not set while a volume is unreadable.
  std::optional<std::map<std::string, std::string>> volumes;
  StepStatus step;
  MonoTime now;
  int64_t now_s = 0;  // the wall time, which only labels a check
};

// It begins anew when a node becomes the host.
struct CheckMemory {
  int64_t began_s = 0;                 // the wall time at which the last check began
  MonoTime overdue_at;                 // from this time on, the running check counts as hung
  std::optional<Observation> pending;  // the last report, until the status shows it
  PoolChanges changes;                 // decided from that report, for the next check

  // The next check begins at this time, or as soon as the spec or a node's report changes.
  MonoTime next_check;
  int64_t generation = 0;       // of the pool at the last check
  std::vector<PoolNode> nodes;  // the reports of the nodes, as last seen

  // Since when each monitor (by name) and each disk (by UUID) is down while Ceph has a quorum.
  std::map<std::string, MonoTime> down_since;
  std::set<NodeName> dead;  // the nodes with monitors that were dead at the last report
  Peerings peerings;

  // The remaining time of a repair is estimated from its progress since this point.
  MonoTime repair_began;
  int64_t repair_bytes = 0;  // that were left to copy at that time
};

struct CheckDecision {
  CheckMemory memory;
  std::optional<StoragePoolStatus> status;  // to write
  std::optional<PlannedStep> step;
  std::optional<MonoTime> wake_at;
};

CheckDecision decide_check(const CheckInput& input, CheckMemory memory);

}  // namespace shoal::replicated
