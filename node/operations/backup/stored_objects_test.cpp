#include "node/operations/backup/stored_objects.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/testing/story.hpp"

namespace shoal::backup {
namespace {

TEST(BackupSettings, are_the_defaults_if_they_are_missing_but_not_if_they_are_unreadable) {
  controllers::testing::StoryRunner stage{std::span<const controllers::ControllerRow>()};
  auto& model = stage.world().model();
  EXPECT_TRUE(read_backup_settings(model.view()).ok());
  log::Transaction damage;
  damage.writes.push_back(
      {.key = "/secrets/kube-system/shoal-backup", .uid = "a", .body = Bytes::copy("damaged")});
  ASSERT_TRUE(model.commit(std::move(damage)).committed());
  EXPECT_EQ(read_backup_settings(model.view()).status().code(), Code::internal);
}

}  // namespace
}  // namespace shoal::backup
