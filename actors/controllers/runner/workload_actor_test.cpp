#include "actors/controllers/runner/workload_actor.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/testing/world.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/node.hpp"

namespace shoal::controllers {
namespace {

// Each Secret is a workload that keeps the outline of one large Node.
class KeepingWorkloads : public ::testing::Test {
 protected:
  static inline size_t found_outlines = 0, bytes_of_each = 0;

  static ControllerRow keeper() {
    ControllerRow row{.name = "keeper", .primaries = {&objects::View::kind_of<core::Secret>()}};
    row.reconcile = [](const objects::View& view, const ObjectName&, const Inputs& inputs) {
      found_outlines += inputs.kept->bytes() > 0;
      (void)KeptOutlines::nodes(view, inputs.kept);
      bytes_of_each = inputs.kept->bytes();
      return objects::Plan();
    };
    return row;
  }

  void SetUp() override {
    core::Node node;
    node.metadata.name = "large";
    node.metadata.annotations["padding"] = std::string(1'000'000, 'x');
    world_.model().put(objects::View::kind_of<core::Node>(), schema::Box::of(std::move(node)));
    world_.run_for(1s);
  }

  // Returns the number of workloads that still had their outlines.
  size_t reconcile(size_t workloads) {
    found_outlines = 0;
    for (size_t i = 0; i < workloads; ++i) {
      core::Secret secret;
      secret.metadata.namespace_ = "default";
      secret.metadata.name = std::to_string(i);
      secret.metadata.labels["write"] = std::to_string(++writes_);
      world_.model().put(*row_.primaries[0], schema::Box::of(std::move(secret)));
    }
    world_.run_for(100ms);
    return found_outlines;
  }

  const ControllerRow row_ = keeper();
  testing::World world_{{&row_, 1}};
  size_t writes_ = 0;
};

TEST_F(KeepingWorkloads, drop_their_outlines_three_seconds_after_the_last_reconcile) {
  EXPECT_EQ(reconcile(1), 0u);
  for (int i = 0; i < 2; ++i) {
    world_.run_for(2800ms);
    EXPECT_EQ(reconcile(1), 1u);
  }
  world_.run_for(3s);
  EXPECT_EQ(reconcile(1), 0u);
}

TEST_F(KeepingWorkloads, share_one_limit_and_return_their_part_of_it) {
  constexpr size_t workloads = 80;
  for (int i = 0; i < 2; ++i) {
    EXPECT_EQ(reconcile(workloads), 0u);
    ASSERT_GT(workloads * bytes_of_each, kept_outlines_max_bytes);
    EXPECT_EQ(reconcile(workloads), kept_outlines_max_bytes / bytes_of_each);
    EXPECT_EQ(reconcile(workloads), kept_outlines_max_bytes / bytes_of_each);
    world_.run_for(3s);
  }
}

}  // namespace
}  // namespace shoal::controllers
