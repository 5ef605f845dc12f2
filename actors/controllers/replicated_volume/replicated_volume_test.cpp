#include "actors/controllers/replicated_volume/replicated_volume.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/custom_resource/custom_resource.hpp"
#include "actors/controllers/persistent_volume/binder.hpp"
#include "actors/controllers/replicated_volume/volume_snapshot.hpp"
#include "actors/controllers/testing/story.hpp"
#include "actors/controllers/volume_protection/volume_protection.hpp"

namespace shoal::controllers {
namespace {

TEST(ReplicatedVolumes, do_what_the_stories_say) {
  const std::vector<ControllerRow> rows{row<ReplicatedVolumeController>(), row<VolumeBinder>(),
                                        row<VolumeProtectionController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

TEST(SnapshotsOfVolumes, do_what_the_stories_say) {
  const std::vector<ControllerRow> rows{row<ReplicatedVolumeController>(), row<VolumeBinder>(),
                                        row<VolumeSnapshotController>(),
                                        row<CustomResourceController>()};
  EXPECT_EQ(testing::failed_stories("testdata/snapshots", rows), "");
}

}  // namespace
}  // namespace shoal::controllers
