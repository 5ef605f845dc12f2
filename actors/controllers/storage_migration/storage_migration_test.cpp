#include "actors/controllers/storage_migration/storage_migration.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/testing/story.hpp"

namespace shoal::controllers {
namespace {

TEST(StorageMigration, stories) {
  std::vector<ControllerRow> rows{row<StorageMigrationController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

}  // namespace
}  // namespace shoal::controllers
