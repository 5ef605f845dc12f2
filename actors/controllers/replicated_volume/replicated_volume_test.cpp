#include "actors/controllers/replicated_volume/replicated_volume.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/custom_resource/custom_resource.hpp"
#include "actors/controllers/persistent_volume/binder.hpp"
#include "actors/controllers/replicated/writer.hpp"
#include "actors/controllers/replicated_volume/volume_snapshot.hpp"
#include "actors/controllers/testing/story.hpp"
#include "actors/controllers/volume_protection/volume_protection.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::controllers {
namespace {

TEST(ReplicatedWriter, a_pod_whose_mounts_are_all_read_only_does_not_wait) {
  core::PersistentVolumeClaim claim;
  claim.metadata.name = "data";
  core::Pod pod;
  pod.metadata.ownerReferences.emplace_back().controller = true;
  auto& volume = pod.spec.volumes.emplace_back();
  volume.name = "v";
  volume.persistentVolumeClaim.emplace().claimName = "data";
  auto& mount = pod.spec.containers.emplace_back().volumeMounts.emplace_back();
  mount.name = "v";
  mount.readOnly = true;
  core::Pod holder = pod;
  holder.metadata.ownerReferences[0].uid = "earlier";
  EXPECT_FALSE(shoal::replicated::must_wait_for(pod, holder, claim));
  pod.spec.initContainers.emplace_back().volumeMounts.emplace_back().name = "v";
  EXPECT_TRUE(shoal::replicated::must_wait_for(pod, holder, claim));
}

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
