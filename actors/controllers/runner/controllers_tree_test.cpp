#include "actors/controllers/runner/controllers_tree.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/runner/subscriptions.hpp"

namespace shoal::controllers {
namespace {

TEST(ControllersTree, a_change_is_not_reported_to_the_shards_of_other_nodes) {
  const auto setup = std::make_shared<ControllersSetup>();
  setup->hosts = [](std::string_view shard) { return shard == "here"; };
  const auto pods = store::Resources::of("/pods/");
  ControllersTree tree;
  tree.setup = setup;
  for (const char* name : {"here", "elsewhere"})
    tree.shards.push_back({ControllerRef(std::make_shared<Mailbox>()), pods, name});
  tree.changed(pods);
  EXPECT_EQ(tree.shards[0].ref.mailbox()->depth(), 1u);
  EXPECT_EQ(tree.shards[1].ref.mailbox()->depth(), 0u);
  tree.changed();
  EXPECT_EQ(tree.shards[1].ref.mailbox()->depth(), 1u);
}

}  // namespace
}  // namespace shoal::controllers
