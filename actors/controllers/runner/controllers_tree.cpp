#include "actors/controllers/runner/controllers_tree.hpp"
#include "actors/controllers/framework/pod_index.hpp"
#include "actors/controllers/runner/controller_actor.hpp"

namespace shoal::controllers {

void ControllersTree::changed(const store::ResourceFilter& of) const {
  const bool everything = of == store::ResourceFilter::all();
  // If the mailbox is full, it already contains this message.
  for (const auto& shard : shards)
    if (everything ||
        (shard.watched_resources.meet(of) && !*shard.is_polling && setup->hosts(shard.name)))
      (void)shard.ref.send(Changed{});
  setup->subscriptions->notify(of);
}

ControllersTree controllers_tree(std::span<const ControllerRow> rows,
                                 std::shared_ptr<const ControllersSetup> setup) {
  index_pods(setup->cache, std::bind_front(&objects::LocalReplica::changes_of, setup->replica));
  ControllersTree tree;
  tree.setup = setup;
  std::vector<ActorSpec> branches;
  for (const auto& row : rows) {
    auto supervised = make_supervisor_ref();
    std::vector<ActorSpec> shells;
    for (uint32_t shard = 0; shard < row.shards; ++shard) {
      auto ref = make_ref<ControllerActor>(controller_letters_max);
      tree.shards.push_back({ref, row.watched_resources(), row.shard(shard)});
      shells.push_back(shard_actor({setup, row, shard, nullptr, tree.shards.back().is_polling},
                                   supervised, ref));
    }
    SupervisorFlags flags;
    // With an ordered strategy, each start or stop would visit all workload actors.
    flags.strategy = Strategy::simple_one_for_one;
    branches.push_back(
        supervisor(std::string(row.name), flags, std::move(shells), std::move(supervised)));
  }
  tree.spec = supervisor("controllers", {.strategy = Strategy::one_for_one}, std::move(branches),
                         tree.supervisor);
  return tree;
}

}  // namespace shoal::controllers
