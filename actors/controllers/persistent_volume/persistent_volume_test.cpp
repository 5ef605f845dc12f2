#include <gtest/gtest.h>

#include "actors/controllers/persistent_volume/binder.hpp"
#include "actors/controllers/persistent_volume/ephemeral_volume.hpp"
#include "actors/controllers/persistent_volume/local_path.hpp"
#include "actors/controllers/testing/story.hpp"

namespace shoal::controllers {
namespace {

TEST(PersistentVolumes, do_what_the_stories_say) {
  std::vector<ControllerRow> rows{row<VolumeBinder>(), row<EphemeralVolumeController>(),
                                  row<LocalPathProvisioner>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

TEST(LocalPath, refuses_handles_that_leave_the_folder_of_volumes) {
  core::PersistentVolume volume;
  auto& source = volume.spec.csi.emplace();
  source.driver = "local-path.shoal.dev";
  source.volumeAttributes["node"] = "n1";
  for (const std::string handle : {"pvc-1", "", ".", "..", "../log", "/etc"}) {
    source.volumeHandle = handle;
    EXPECT_EQ(local_folder_of(volume).has_value(), handle == "pvc-1") << handle;
  }
}

}  // namespace
}  // namespace shoal::controllers
