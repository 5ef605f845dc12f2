#pragma once
// LeaseActor renews the leases of this node's lease-bound pods. It notes the time, waits until the
// local state is confirmed as current by the leader, and then grants a lease from the noted time to
// each pod that may have one. A node without such pods does not ask the leader.

#include "node/guard/fencing/fencing.capnp.hpp"
#include "node/guard/fencing/pod_leases.hpp"
#include "schema/actor/actor.hpp"
#include "storage/objects/local_replica.hpp"
#include "storage/replica/handles.hpp"

namespace shoal::guard {

struct LeaseSetup {
  NodeName node;
  const objects::LocalReplica* replica = nullptr;
  replica::CatchUp catch_up;
  std::shared_ptr<PodLeases> leases;
};

class LeaseActor final : public Actor<LeaseActor, LeaseMail> {
 public:
  LeaseActor(Context& context, LeaseSetup setup) : Actor(context), setup_(std::move(setup)) {}
  Status start() override;
  void on(const RenewLeases&);

 private:
  std::vector<Uid> renewable_pods() const;
  LeaseSetup setup_;
};

}  // namespace shoal::guard
