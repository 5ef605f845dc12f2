#pragma once
// WatchActor runs on the leader. It declares nodes dead as decided by decide_deaths(), and revokes
// this when they return. A single transaction raises the epochs and updates the Node objects and
// the member's record. It also covers the simulated nodes that the node's process hosts; if there
// are too many for one transaction, the record is written by the last one.

#include <set>

#include "actors/cluster/core.hpp"
#include "actors/cluster/look_rounds.hpp"
#include "actors/objects/view.hpp"
#include "schema/actor/actor.hpp"
#include "schema/kinds/node.hpp"

namespace shoal::cluster {

struct LookAtDeaths {};

class WatchActor final : public Actor<WatchActor, LookAtDeaths> {
 public:
  WatchActor(Context& context, CorePtr core);
  Status start() override;
  void on(const LookAtDeaths& m);

 private:
  void look();
  void set_dead(const NodeName& name, bool dead);
  void find_tainted(const objects::View& view);
  void clear_taints();
  void write(const NodeName& about, log::Transaction transaction, const char* what);
  // Returns the Node object of the member and those of the nodes that it simulates.
  std::vector<objects::Typed<core::Node>> nodes_of(const objects::View& view,
                                                   const NodeName& name) const;

  CorePtr core_;
  std::shared_ptr<objects::Cache> cache_;
  std::set<NodeName> writing_;  // nodes with a transaction in flight
  std::set<NodeName> tainted_;  // includes all nodes that were declared dead at revision scanned_
  Revision scanned_;
  CheckTimer rounds_;
};

}  // namespace shoal::cluster
