#pragma once
// Turns the decisions of a round into transactions. For each node, one transaction binds the chosen
// pods; the pods of a group are bound by one transaction for all nodes. For each pod that must
// wait, one transaction sets its status, deletes its victims and requests its volumes. The objects
// are written by the rules of the API server. Pure.

#include <string>
#include <utility>
#include <vector>

#include "actors/api/writes/registry/write.hpp"
#include "actors/scheduler/schedule.hpp"
#include "storage/journal/cause.hpp"
#include "storage/log/transaction.hpp"

namespace shoal::scheduler {

// Total size of the objects in one transaction. Pods that do not fit are left for the next round.
inline constexpr size_t proposal_bytes_max = log::transaction_bytes_max / 2;

struct PreemptedPod {
  std::string namespace_, name;
  Uid uid;
};

struct Proposal {
  log::Transaction transaction;  // origin and sequence are set by the proposer
  bool binds = false;
  std::vector<PreemptedPod> victims;
  std::vector<size_t> pods;  // positions in the batch
  size_t bytes = 0;          // total size of the objects
};

struct Proposals {
  std::vector<Proposal> list;
  std::vector<std::pair<size_t, Status>> impossible;  // pods whose writes were refused by admission
};

// The user that the scheduler writes as.
api::Caller scheduler_caller();

// `view` must be the view that the decisions are based on. The placement sequences of the nodes are
// read from it, so a binding is refused if other pods were placed on the node since. `fence` is the
// precondition on the shard's epoch.
Proposals plan_round(const api::WriteContext& context, const objects::View& view,
                     const log::precondition::AtShardEpoch& fence,
                     const std::vector<PendingPod>& batch, const std::vector<Decision>& decisions,
                     size_t node_pods_max);

// Puts the bindings of up to `nodes_max` nodes into one transaction, with all their preconditions.
void combine_bindings(std::vector<Proposal>& proposals, size_t nodes_max);

// For `shoal timeline`: the cause of a write is the version of the pod that was scheduled.
journal::Cause cause_of(const Proposal& proposal);

// "Successfully assigned default/web-1 to n1"
std::string assigned_message(const PendingPod& pod, const NodeName& node);

// The size of the pod's stored body, which decides how much work its transaction takes to plan.
size_t stored_size(const objects::View& view, const PendingPod& pod);

}  // namespace shoal::scheduler
