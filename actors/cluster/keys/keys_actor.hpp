#pragma once
// KeysActor carries out rotations of keys. On every replica, it publishes the node's public key and
// puts new keys into use. On the leader, it also distributes them and encrypts Secrets again. All
// progress is in the replicated state, so another incarnation or another leader continues the work.

#include "actors/cluster/keys/key_rotation.capnp.hpp"
#include "actors/cluster/keys/node_keys.hpp"
#include "schema/actor/actor.hpp"
#include "storage/objects/local_replica.hpp"
#include "storage/replica/handles.hpp"

namespace shoal::keys {

struct KeysSetup {
  NodeName node;
  std::shared_ptr<const NodeKeys> keys;
  const objects::LocalReplica* replica = nullptr;
  std::function<bool()> leads;
  replica::Proposer propose;
  // Saves changed keys and renews certificates. If it returns false, it is called again later.
  std::function<bool(const KeySet&)> install;
};

class KeysActor final : public Actor<KeysActor, KeysMail> {
 public:
  KeysActor(Context& context, std::shared_ptr<const KeysSetup> setup)
      : Actor(context), setup_(std::move(setup)) {}
  Status start() override;
  void on(const Rotate& m);
  void on(const CheckKeys&);

 private:
  void rotate(const Rotate& m, int tries_left);
  void answer_status(const Reply<RotationStatus>& reply);
  void install();
  log::Transaction next_work();
  log::Transaction next_secrets(const store::Snapshot& state, const KeySet& keys);

  std::shared_ptr<const KeysSetup> setup_;
  uint64_t installed_ = 0;  // generation of the keys
  uint64_t checks_while_inactive_ = 0;
  std::string cursor_;  // the last Secret of the previous batch
  // From the last check that found no outdated Secret: the generation of the keys, and the revision
  // of the last change of a Secret.
  std::pair<uint64_t, Revision> encrypted_;
};

}  // namespace shoal::keys
