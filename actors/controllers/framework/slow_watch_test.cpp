// A controller that needs a long time for each change must let other actors run in between.

#include <gtest/gtest.h>

#include "actors/controllers/testing/world.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::controllers {
namespace {

// Watches and looks are plain functions, so they reach the test through this.
struct Counts {
  testing::World* world;
  size_t wakes = 0;
  std::vector<size_t> wakes_before_looks;
};
Counts* run = nullptr;

TEST(SlowWatch, reads_each_change_once_and_in_several_messages) {
  const auto& kind = objects::View::kind_of<core::ConfigMap>();
  const ControllerRow row{.name = "slow",
                          .primaries = {&kind},
                          .watches = {watch<core::ConfigMap>([](const auto&, const auto&, auto&) {
                            ++run->wakes;
                            run->world->clock().advance(60ms);
                          })},
                          .look = [](const objects::View&, const ObjectName&, const Inputs&) {
                            run->wakes_before_looks.push_back(run->wakes);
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
  EXPECT_EQ(own.wakes, 100u);
  ASSERT_EQ(own.wakes_before_looks.size(), 100u);
  EXPECT_LT(own.wakes_before_looks.front(), 100u);
}

}  // namespace
}  // namespace shoal::controllers
