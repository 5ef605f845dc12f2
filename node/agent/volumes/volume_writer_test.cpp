#include "node/agent/volumes/volume_writer.hpp"

#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "node/agent/volumes/mounts.hpp"
#include "node/agent/volumes/persistent_folder.hpp"

namespace shoal::agent {
namespace {

namespace fs = std::filesystem;

class Volumes : public testing::Test {
 protected:
  void SetUp() override { dir_ = "/tmp/shoal-volumes-test-" + std::to_string(getpid()); }
  void TearDown() override { fs::remove_all(dir_); }
  Status write(std::vector<VolumeFile> files) {
    VolumePlan plan;
    plan.kind = VolumePlan::Kind::files;
    plan.name = "v";
    plan.files = std::move(files);
    return write_volumes({plan}, dir_);
  }
  std::string read(const std::string& name) const {
    std::ifstream in(volumes() + "/v/" + name);
    return {std::istreambuf_iterator<char>(in), {}};
  }
  std::string version() const { return fs::read_symlink(volumes() + "/v/..data"); }
  std::string volumes() const { return dir_ + "/" + empty_dir_volumes; }
  std::string dir_;
};

TEST_F(Volumes, files_have_their_modes_and_are_reached_through_links) {
  ASSERT_TRUE(write({{"a", "one", 0400}, {"d/b", "two", 0640}}).ok());
  EXPECT_EQ(read("a"), "one");
  EXPECT_EQ(read("d/b"), "two");
  struct stat facts{};
  ASSERT_EQ(stat((volumes() + "/v/a").c_str(), &facts), 0);
  EXPECT_EQ(facts.st_mode & 0777, 0400u);
  EXPECT_TRUE(fs::is_symlink(volumes() + "/v/a"));
}

TEST_F(Volumes, a_file_may_have_the_longest_key_as_its_name) {
  const std::string key(253, 'k');
  EXPECT_EQ(write({{key, "one"}}), Status());
  EXPECT_EQ(read(key), "one");
}

TEST_F(Volumes, any_user_can_pass_through_folders_whatever_the_umask) {
  mode_t before = umask(077);
  Status written = write({{"d/e/b", "two", 0644}});
  VolumePlan scratch;
  scratch.name = "scratch";
  ASSERT_TRUE(write_volumes({scratch}, dir_).ok());
  runtime::ContainerSpec spec;
  spec.mounts = {{.host_path = volumes() + "/scratch/sub/path", .sub_path = "/sub/path"}};
  EXPECT_EQ(prepare_sub_paths(spec, dir_, false), Status());
  umask(before);
  ASSERT_TRUE(written.ok());
  auto mode = [&](const std::string& path) {
    struct stat facts{};
    return stat((volumes() + "/" + path).c_str(), &facts) == 0 ? facts.st_mode & 0777 : 0;
  };
  EXPECT_EQ(mode("v/d"), 0755u);
  EXPECT_EQ(mode("v/d/e"), 0755u);
  EXPECT_EQ(mode("scratch/sub"), 0777u);
  EXPECT_EQ(mode("scratch/sub/path"), 0777u);
}

TEST_F(Volumes, a_change_replaces_all_files_at_once_and_leaves_nothing_old) {
  ASSERT_TRUE(write({{"a", "one"}, {"b", "two"}}).ok());
  std::string before = version();
  ASSERT_TRUE(write({{"a", "one"}, {"b", "two"}}).ok());
  EXPECT_EQ(version(), before) << "nothing new is no change";
  ASSERT_TRUE(write({{"a", "three"}}).ok());
  EXPECT_NE(version(), before);
  EXPECT_EQ(read("a"), "three");
  EXPECT_FALSE(fs::exists(volumes() + "/v/b"));
  EXPECT_FALSE(fs::exists(volumes() + "/v/" + before));
}

TEST_F(Volumes, an_interrupted_write_does_not_disturb_the_next_one) {
  ASSERT_TRUE(write({{"a", "one"}}).ok());
  fs::create_directories(volumes() + "/v/..v2/a");
  fs::create_symlink("nowhere", volumes() + "/v/..data_tmp");
  ASSERT_TRUE(write({{"a", "two"}}).ok());
  EXPECT_EQ(read("a"), "two");
}

TEST_F(Volumes, an_empty_folder_keeps_what_a_container_wrote) {
  VolumePlan plan;
  plan.name = "scratch";
  ASSERT_TRUE(write_volumes({plan}, dir_).ok());
  std::ofstream(volumes() + "/scratch/file") << "kept";
  ASSERT_TRUE(write_volumes({plan}, dir_).ok());
  EXPECT_TRUE(fs::exists(volumes() + "/scratch/file"));
}

TEST_F(Volumes, follow_the_change_policy_only_before_the_pod_starts) {
  ASSERT_EQ(geteuid(), 0u) << "this test needs root";
  core::Pod pod;
  pod.spec.volumes.emplace_back().persistentVolumeClaim.emplace();
  pod.spec.securityContext.emplace().fsGroup = 77;
  Sources sources;
  sources.plan_claim = [&](const auto&, const auto&, VolumePlan& plan) {
    plan = {VolumePlan::Kind::persistent, "v", dir_};
    return Status();
  };
  fs::create_directories(dir_ + "/private");
  const auto shares = [&](std::optional<std::string> policy) {
    fs::permissions(dir_ + "/private", fs::perms::owner_all);
    pod.spec.securityContext->fsGroupChangePolicy = policy;
    EXPECT_EQ(write_volumes(*plan_volumes(pod, sources), dir_), Status());
    return fs::status(dir_ + "/private").permissions() == fs::perms(02770);
  };
  EXPECT_TRUE(shares("OnRootMismatch"));
  EXPECT_FALSE(shares("OnRootMismatch"));
  EXPECT_TRUE(shares("Always"));
  EXPECT_TRUE(shares({}));
  sources.volumes_exist = true;
  fs::permissions(dir_, fs::perms::owner_all);
  EXPECT_FALSE(shares("Always"));
}

TEST_F(Volumes, get_their_group_in_a_separate_step_that_can_be_cancelled) {
  const std::string folder = dir_ + "/claim";
  std::vector<VolumePlan> plans{{VolumePlan::Kind::persistent, "v", folder, "DirectoryOrCreate"}};
  plans[0].group = 77;
  const auto change = split_off_group_changes(plans).at(0);
  EXPECT_FALSE(prepare_persistent_folder(change).ok()) << "a deleted volume must stay deleted";
  EXPECT_EQ(write_volumes(plans, dir_), Status());
  EXPECT_FALSE(prepare_persistent_folder(change, [] { return true; }).ok());
  EXPECT_EQ(fs::status(folder).permissions(), fs::perms(0777));
  EXPECT_EQ(prepare_persistent_folder(change), Status());
  EXPECT_EQ(fs::status(folder).permissions(), fs::perms(02777));
}

TEST_F(Volumes, may_have_deep_folders_if_they_already_have_their_group) {
  VolumePlan plan{.host_path = dir_, .group = 77, .check_all_files = true};
  fs::create_directories(dir_);
  ASSERT_EQ(prepare_persistent_folder(plan), Status());
  fs::path deep = dir_;
  for (int i = 0; i < 130; ++i) fs::create_directory(deep /= "d");
  EXPECT_EQ(prepare_persistent_folder(plan), Status());
  plan.group = 78;
  EXPECT_FALSE(prepare_persistent_folder(plan).ok());
}

TEST_F(Volumes, in_memory_have_the_sticky_bit) {
  EXPECT_EQ(
      mount_memory_volumes(
          {{.name = "a", .in_memory = true}, {.name = "b", .group = 77, .in_memory = true}}, dir_),
      Status());
  EXPECT_EQ(fs::status(volumes() + "/a").permissions(), fs::perms(01777));
  EXPECT_EQ(fs::status(volumes() + "/b").permissions(), fs::perms(03777));
  EXPECT_TRUE(unmount_below(dir_));
}

TEST_F(Volumes, a_host_path_must_be_what_it_claims) {
  VolumePlan plan;
  plan.kind = VolumePlan::Kind::host_path;
  plan.name = "h";
  plan.host_path = "/etc/passwd";
  plan.host_path_type = "Directory";
  EXPECT_EQ(write_volumes({plan}, dir_).message(),
            "volume \"h\": hostPath type check failed: /etc/passwd is not a directory");
  plan.host_path = "/dev/null";
  for (const std::string type : {"CharDevice", "BlockDevice"}) {
    plan.host_path_type = type;
    EXPECT_EQ(write_volumes({plan}, dir_).ok(), type == "CharDevice");
  }
}

TEST_F(Volumes, those_of_drivers_are_neither_unmounted_nor_deleted) {
  const std::string target = dir_ + "/" + csi_volumes + "/pv";
  ASSERT_EQ(mount_memory_volumes({{.name = "pv", .in_memory = true, .parent = csi_volumes},
                                  {.name = "scratch", .in_memory = true}},
                                 dir_),
            Status());
  std::ofstream(target + "/file") << "kept";
  release_storage(dir_, true);
  remove_pod_folder(dir_);
  EXPECT_TRUE(fs::exists(target + "/file"));
  EXPECT_FALSE(fs::exists(volumes()));
  EXPECT_TRUE(unmount_below(target));
}

TEST_F(Volumes, the_folder_is_deleted_without_following_links) {
  fs::create_directories(dir_ + "/pod/volumes");
  fs::create_directories(dir_ + "/outside");
  std::ofstream(dir_ + "/outside/file") << "kept";
  fs::create_symlink(dir_ + "/outside", dir_ + "/pod/volumes/link");
  remove_pod_folder(dir_ + "/pod");
  EXPECT_FALSE(fs::exists(dir_ + "/pod"));
  EXPECT_TRUE(fs::exists(dir_ + "/outside/file"));
}

TEST_F(Volumes, a_sub_path_follows_links_only_within_its_volume) {
  fs::create_directories(dir_ + "/v/a/b");
  fs::create_directory_symlink("../../a", dir_ + "/v/a/b/up");
  fs::create_directory_symlink("../../..", dir_ + "/v/a/b/out");
  const auto prepare = [&](const std::string& path) {
    runtime::ContainerSpec spec;
    spec.mounts = {{.host_path = dir_ + "/v" + path, .sub_path = path}};
    return prepare_sub_paths(spec, dir_, false).message();
  };
  EXPECT_EQ(prepare("/a/b/up/new"), "");
  EXPECT_TRUE(fs::exists(dir_ + "/v/a/new"));
  EXPECT_TRUE(prepare("/a/b/up/b/out/new").ends_with("it leads out of the volume"));
  EXPECT_FALSE(fs::exists(dir_ + "/new"));
}

TEST_F(Volumes, a_deep_folder_is_deleted_in_steps) {
  std::string path = dir_;
  for (int i = 0; i < 100; ++i) fs::create_directories((path += "/d") + "/beside");
  int calls = 1;
  while (!remove_tree(dir_, [] { return true; })) ASSERT_LT(++calls, 1000);
  EXPECT_GE(calls, 50);
  EXPECT_FALSE(fs::exists(dir_));
}

}  // namespace
}  // namespace shoal::agent
