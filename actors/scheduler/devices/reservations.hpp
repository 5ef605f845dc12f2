#pragma once
// Reservations collects the changes of ResourceClaims that belong into the transactions that bind
// the pods of one round. Each claim is written once, by one transaction. Pure.

#include "actors/api/writes/registry/write.hpp"
#include "actors/scheduler/model/decision.hpp"

namespace shoal::scheduler {

class Reservations {
 public:
  struct Write {
    size_t proposal;
    ClaimPtr claim;
    log::Transaction transaction;
  };

  // False if another proposal writes one of the claims. The pod must wait for the next round then.
  bool can_add(size_t proposal, const std::vector<ClaimPtr>& claims) const;
  // Plans to reserve Decision::claims for the pod. Returns the size of the writes in bytes. After
  // an error, nothing has changed.
  Result<size_t> add(const api::WriteContext& context, const objects::View& view, size_t proposal,
                     const PendingPod& pod, const std::vector<ClaimPtr>& claims);

  std::map<Uid, Write> writes;  // by the uid of the claim
};

// Adds the pod to status.reservedFor, unless it is there.
void reserve_for(const PendingPod& pod, resource::ResourceClaim& claim);

}  // namespace shoal::scheduler
