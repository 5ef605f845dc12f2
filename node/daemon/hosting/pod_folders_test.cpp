#include "node/daemon/hosting/pod_folders.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>

namespace shoal::daemon {
namespace {

TEST(PodFolders, belong_to_one_node_while_it_exists) {
  const std::string dir = testing::TempDir() + "shoal-pod-folders-" + std::to_string(getpid());
  const auto claim = [&](const std::string& data, const std::string& kubelet) {
    options::Options options;
    options.data_dir = dir + data;
    options.containers.kubelet_dir = dir + kubelet;
    return claim_folders(options).message();
  };
  EXPECT_EQ(claim("/n1", "/kubelet"), "");
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "its own --kubelet-dir", claim("/n2", "/kubelet"));
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "different folders", claim("/n2", "/n2"));
  std::filesystem::create_directories(dir + "/kubelet/pods/uid/cri");
  EXPECT_EQ(claim("/n1", "/kubelet"), "");
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "still has pods", claim("/n1", "/elsewhere"));
  std::filesystem::remove_all(dir + "/n1");
  EXPECT_EQ(claim("/n2", "/kubelet"), "");
  std::filesystem::remove_all(dir);
}

}  // namespace
}  // namespace shoal::daemon
