#include "node/runtime/logs/pod_logs.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <set>

namespace shoal::runtime {
namespace {

namespace fs = std::filesystem;
using Paths = std::set<std::string>;

class PodLogs : public testing::Test {
 protected:
  void TearDown() override { fs::remove_all(dir_); }

  std::string start(const LoggingPod& pod, const std::string& id, int attempt) {
    const std::string folder = log_folder_of(dir_ + "/log/pods", pod);
    const std::string file = folder + "/app/" + std::to_string(attempt) + ".log";
    fs::create_directories(dir_ + "/" + pod.uid);
    EXPECT_EQ(create_log_folder(folder, dir_ + "/" + pod.uid), Status());
    fs::create_directories(folder + "/app");
    EXPECT_EQ(link_container_log(folder, pod, "app", id, file), Status());
    EXPECT_TRUE(fs::exists(file)) << "the link must lead to a file from the start";
    std::ofstream(file) << "line\n";
    return file;
  }
  Paths logs() const {
    Paths all;
    for (const auto& each : fs::recursive_directory_iterator(dir_ + "/log"))
      if (!each.is_directory()) all.insert(each.path().lexically_relative(dir_ + "/log"));
    return all;
  }

  const std::string dir_ = testing::TempDir() + "shoal-pod-logs-" + std::to_string(getpid());
};

TEST_F(PodLogs, have_the_names_of_the_kubelet_and_end_with_their_container_or_pod) {
  const std::string first = start({"shop", "web", "u1"}, "a1", 0);
  std::ofstream(first + ".0") << "rotated\n";
  start({"shop", "web", "u1"}, "b2", 1);
  start({"shop", "web", "u10"}, "c3", 0);
  remove_container_log(first);
  const Paths other = {"containers/web_shop_app-c3.log", "pods/shop_web_u10/app/0.log"};
  Paths both = other;
  both.insert({"containers/web_shop_app-b2.log", "pods/shop_web_u1/app/1.log"});
  EXPECT_EQ(logs(), both);
  EXPECT_EQ(read_log_chunk(dir_ + "/u1/logs/app/1.log", 0)->bytes, "line\n");
  remove_pod_logs(dir_ + "/u1");
  EXPECT_EQ(logs(), other);
  EXPECT_TRUE(fs::is_empty(dir_ + "/u1"));
}

TEST_F(PodLogs, work_for_the_longest_names) {
  start({std::string(63, 'n'), std::string(253, 'p'), "u1"}, std::string(64, 'f'), 0);
  EXPECT_EQ(logs().size(), 2u);
  remove_pod_logs(dir_ + "/u1");
  EXPECT_EQ(logs(), Paths());
}

TEST_F(PodLogs, a_link_in_place_of_a_log_is_not_followed) {
  const fs::path file = start({"shop", "web", "u1"}, "a1", 0);
  fs::create_directory(dir_ + "/private");
  std::ofstream(dir_ + "/private/key") << "secret\n";
  fs::remove(file);
  fs::create_symlink(dir_ + "/private/key", file);
  EXPECT_FALSE(read_log_chunk(file, 0).ok());
  fs::remove_all(file.parent_path().parent_path());
  fs::create_symlink(dir_ + "/private", file.parent_path().parent_path());
  remove_pod_logs(dir_ + "/u1");
  EXPECT_TRUE(fs::exists(dir_ + "/private/key"));
}

}  // namespace
}  // namespace shoal::runtime
