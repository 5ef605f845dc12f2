#include "actors/controllers/runner/controllers_tree.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/runner/subscriptions.hpp"
#include "actors/controllers/testing/world.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers {
namespace {

TEST(ControllersTree, a_change_is_not_reported_to_the_shards_of_other_nodes) {
  const auto setup = std::make_shared<ControllersSetup>();
  setup->hosts = [](std::string_view shard) { return shard == "here"; };
  const auto pods = store::ResourceFilter::of("/pods/");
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

TEST(ControllersTree, a_controller_reads_a_stream_of_changes_that_do_not_concern_it_on_a_timer) {
  static size_t changes, reconciles;
  changes = reconciles = 0;
  const auto& maps = objects::View::kind_of<core::ConfigMap>();
  ControllerRow row{.name = "watcher", .primaries = {&objects::View::kind_of<core::Secret>()}};
  row.watches = {watch<core::ConfigMap>([](const ObjectChange& seen, const auto&, auto& out) {
    ++changes;
    if (seen.metadata().name == "wanted")
      out.push_back({&objects::View::kind_of<core::Secret>(), "default", "a"});
  })};
  row.reconcile = [](const auto&, const auto&, const auto&) {
    ++reconciles;
    return objects::Plan();
  };
  testing::World world({&row, 1});
  world.run_for(1s);
  const auto write = [&](std::string name) {
    core::ConfigMap map;
    map.metadata.namespace_ = "default";
    map.metadata.name = std::move(name);
    world.model().put(maps, schema::Box::of(std::move(map)));
    world.run_for(1ms);
  };
  const auto& shard = world.tree().shards.at(0);
  for (int i = 0; i < 20; ++i) write("m" + std::to_string(i));
  ASSERT_TRUE(*shard.is_polling);
  world.tree().changed(store::ResourceFilter::of("/configmaps/"));
  EXPECT_EQ(shard.ref.mailbox()->depth(), 0u);
  world.set_faults({.notified = [](uint64_t) { return 0u; }});
  write("wanted");
  world.run_for(30ms);
  EXPECT_EQ(changes, 21u);
  EXPECT_EQ(reconciles, 1u);
  EXPECT_FALSE(*shard.is_polling);
}

TEST(ControllersTree, a_controller_gets_changes_of_pods_only_while_it_has_a_primary_object) {
  static size_t changes;
  const auto& secrets = objects::View::kind_of<core::Secret>();
  ControllerRow row{.name = "watcher", .primaries = {&secrets}};
  row.watches = {watch<core::Pod>([](const auto&, const auto&, auto&) { ++changes; })};
  row.reconcile = [](const auto&, const auto&, const auto&) { return objects::Plan(); };
  testing::World world({&row, 1});
  world.run_for(1s);
  const auto changes_after_writing = [&]<class T>(T object) {
    changes = 0;
    object.metadata.namespace_ = "default";
    object.metadata.name = "a";
    world.model().put(objects::View::kind_of<T>(), schema::Box::of(std::move(object)));
    world.run_for(1s);
    return changes;
  };
  EXPECT_EQ(changes_after_writing(core::Pod()), 0u);
  EXPECT_EQ(changes_after_writing(core::Secret()), 0u);
  EXPECT_EQ(changes_after_writing(core::Pod()), 1u);
}

TEST(ControllersTree, a_controller_that_watches_every_kind_does_not_get_records_without_a_kind) {
  static size_t changes;
  ControllerRow row{.name = "watcher"};
  row.watches = {{nullptr, [](const auto&, const auto&, auto&) { ++changes; }}};
  testing::World world({&row, 1});
  world.run_for(1s);
  const auto changes_after_writing = [&](const std::string& key) {
    changes = 0;
    // A message with an empty struct, which can be decoded as any kind.
    const std::string empty("\0\0\0\0\1\0\0\0\xfc\xff\xff\xff\0\0\0\0", 16);
    log::Transaction transaction;
    transaction.writes.push_back({.key = key, .uid = "u", .body = Bytes::copy(empty)});
    EXPECT_TRUE(world.model().commit(std::move(transaction)).committed());
    world.run_for(5s);
    return changes;
  };
  EXPECT_EQ(changes_after_writing("/configmaps/default/a"), 1u);
  EXPECT_EQ(changes_after_writing("shoal.dev/members/n1"), 0u);
}

}  // namespace
}  // namespace shoal::controllers
