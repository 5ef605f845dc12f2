#pragma once
// BootstrapActor creates the objects that every cluster needs: the system namespaces, the CA
// certificate that pods use to verify the API server, the Service `kubernetes` with its endpoints,
// and the default objects of Kubernetes, such as the roles of RBAC. It compares them with the state
// and writes only what is missing, so it can be restarted at any time.

#include <atomic>
#include <memory>

#include "actors/controllers/bootstrap/bootstrap.hpp"
#include "actors/controllers/bootstrap/default_objects.hpp"
#include "node/daemon/control_plane/control_plane.capnp.hpp"
#include "schema/actor/actor.hpp"
#include "storage/objects/local_replica.hpp"
#include "storage/replica/handles.hpp"
#include "storage/replica/leadership.hpp"

namespace shoal::daemon {

struct BootstrapSetup {
  const objects::LocalReplica* replica = nullptr;
  replica::Proposer propose;
  std::function<controllers::ApiServers()> servers;
  // Set when a new cluster has its objects, or another node is responsible for them.
  std::shared_ptr<std::atomic<bool>> done;
  const replica::Leadership* leadership = nullptr;
  MemberId self;
  bool storage_class = false;  // whether to create the default StorageClass
};

class BootstrapActor final : public Actor<BootstrapActor, BootstrapMail> {
 public:
  BootstrapActor(Context& context, std::shared_ptr<const BootstrapSetup> setup);
  Status start() override;
  void on(const Reconcile&);

 private:
  bool is_due();
  bool write_missing();
  void note_outcome(bool committed);
  void add_defaults(const objects::View& view, objects::Plan& plan);

  std::shared_ptr<const BootstrapSetup> setup_;
  MonoTime due_{};  // of the next comparison, unless the members change first
  Revision members_seen_;
  // The transactions that are in flight.
  size_t pending_ = 0, committed_ = 0, refused_ = 0;
  // Set once this node has found all default objects.
  bool has_defaults_ = false;
  std::unique_ptr<controllers::DefaultObjects> defaults_;  // null unless they are being checked
};

}  // namespace shoal::daemon
