#include "node/replicated/syncs.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/testing/model.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "node/replicated/step.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::replicated {
namespace {

TEST(CephSyncs, an_unreadable_volume_does_not_interrupt_the_work_for_others) {
  const ManualClock clock;
  controllers::testing::Model model(clock);
  log::Transaction damage;
  damage.writes.push_back(
      {.key = std::string(volumes_prefix) + "a", .uid = "a", .body = Bytes::copy("damaged")});
  ASSERT_TRUE(model.commit(std::move(damage)).committed());
  const StorageSetup setup{.node = "n1", .volumes_dir = "/nonexistent", .clock = &clock};
  for (const node::SyncSpec& spec : {image_sync(setup), mount_sync(setup)}) {
    bool has_returned = false;
    objects::ReadCheck reads;
    (void)reads.run_until_failure([&] {
      (void)spec.make()->run(model.view(), true);
      has_returned = true;
    });
    EXPECT_TRUE(has_returned) << spec.name;
  }
}

}  // namespace
}  // namespace shoal::replicated
