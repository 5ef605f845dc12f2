// A controller that needs a long time for each change must let other actors run in between.

#include <gtest/gtest.h>

#include "actors/controllers/testing/world.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::controllers {
namespace {

// Watches and reconciles are plain functions, so they reach the test through this.
struct Counts {
  testing::World* world;
  size_t enqueues = 0;
  std::vector<size_t> enqueues_before_reconciles;
};
Counts* run = nullptr;

TEST(SlowWatch, reads_each_change_once_and_in_several_messages) {
  const auto& kind = objects::View::kind_of<core::ConfigMap>();
  const ControllerRow row{.name = "slow",
                          .primaries = {&kind},
                          .watches = {watch<core::ConfigMap>([](const auto&, const auto&, auto&) {
                            ++run->enqueues;
                            run->world->clock().advance(60ms);
                          })},
                          .reconcile = [](const objects::View&, const ObjectName&, const Inputs&) {
                            run->enqueues_before_reconciles.push_back(run->enqueues);
                            return objects::Plan();
                          }};
  testing::World world({&row, 1});
  Counts own{&world};
  run = &own;
  world.run();
  for (int i = 0; i < 100; ++i) {
    core::ConfigMap map;
    map.metadata.namespace_ = "default";
    map.metadata.name = "m" + std::to_string(i);
    world.model().put(kind, schema::Box::of(std::move(map)));
  }
  world.run_for(20s);
  EXPECT_EQ(own.enqueues, 100u);
  ASSERT_EQ(own.enqueues_before_reconciles.size(), 100u);
  EXPECT_LT(own.enqueues_before_reconciles.front(), 100u);
}

}  // namespace
}  // namespace shoal::controllers
