#pragma once
// The controllers' branch of a node's supervision tree:
//   n1/controllers/deployment/shard-0        the ControllerActor of the shard
//   n1/controllers/deployment/default/web    the WorkloadActor of one object
// A controller that fails repeatedly is degraded alone; the other controllers keep running.

#include <memory>
#include <span>
#include <vector>

#include "actors/controllers/runner/messages.hpp"
#include "actors/runtime/supervision/supervisor.hpp"

namespace shoal::controllers {

using ControllerRef = Ref<ControllerMail>;

struct ControllersTree {
  ActorSpec spec;  // the supervisor "controllers", to be added to the node's tree
  // For external controllers (external_controller.hpp).
  SupervisorRef supervisor = make_supervisor_ref();
  std::shared_ptr<const ControllersSetup> setup;
  struct Shard {
    ControllerRef ref;
    store::ResourceFilter watched_resources;
    std::string name;
    std::shared_ptr<std::atomic<bool>> is_polling = std::make_shared<std::atomic<bool>>();
  };
  std::vector<Shard> shards;

  // Notifies the shards of this node that watch these kinds. Call it after the local replica has
  // applied changes of them. After the placement of shards has changed, call it for all kinds,
  // which also notifies the other shards.
  void changed(const store::ResourceFilter& of = store::ResourceFilter::all()) const;
};

ControllersTree controllers_tree(std::span<const ControllerRow> rows,
                                 std::shared_ptr<const ControllersSetup> setup);

}  // namespace shoal::controllers
