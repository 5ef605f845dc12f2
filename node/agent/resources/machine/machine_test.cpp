#include "node/agent/resources/machine/machine.hpp"

#include <gtest/gtest.h>
#include <sched.h>
#include <sys/mount.h>

#include <filesystem>
#include <fstream>

namespace shoal::agent {
namespace {

// The pods are on a disk of 1000 KiB that only this process sees.
class FullDisk : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_EQ(unshare(CLONE_NEWNS), 0) << "this test needs root";
    ASSERT_EQ(mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr), 0);
    ASSERT_EQ(mount("small", "/tmp", "tmpfs", 0, "size=1000k"), 0);
  }
  void add_pod(const Uid& uid, size_t used_kib, int32_t priority, int64_t request_kib = 0) {
    core::Pod pod;
    pod.metadata.uid = uid, pod.spec.priority = priority;
    pod.spec.containers.emplace_back().resources.requests["ephemeral-storage"] =
        api::Quantity::bytes(request_kib << 10);
    std::filesystem::create_directories("/tmp/" + uid + "/volumes/kubernetes.io~empty-dir/v");
    machine_.record_rank(pod);
    std::ofstream("/tmp/" + uid + "/volumes/kubernetes.io~empty-dir/v/file")
        << std::string(used_kib << 10, 'x');
  }
  std::optional<Uid> fill_and_evict() {
    std::ofstream("/tmp/other") << std::string(1 << 20, 'x');
    return machine_.evict_from_full_disk();
  }
  const Machine machine_{.pods_dir = "/tmp", .pods_cgroup = "/shoal-machine-test"};
};

TEST_F(FullDisk, large_pods_are_evicted_by_request_and_priority) {
  add_pod("small", 20, -5);
  add_pod("normal", 120, 0);
  add_pod("important", 160, 1000);
  add_pod("within-request", 180, -5, 200);
  add_pod("critical", 200, 2'000'000'000);
  EXPECT_FALSE(machine_.evict_from_full_disk());
  for (const char* pod : {"normal", "important", "within-request", "critical"})
    EXPECT_EQ(fill_and_evict(), pod);
  EXPECT_FALSE(fill_and_evict());
  EXPECT_EQ(machine_.recorded_evictions().size(), 4u);
}

TEST_F(FullDisk, a_volume_is_measured_by_its_files_unless_it_has_a_file_system_of_its_own) {
  add_pod("a", 100, 0);
  add_pod("b", 200, 0);
  const auto folder = measure_volume("/tmp/a/volumes/kubernetes.io~empty-dir/v"),
             whole = measure_volume("/tmp");
  ASSERT_TRUE(folder && whole);
  EXPECT_EQ(folder->used.bytes, 100 << 10);
  EXPECT_EQ(folder->used.inodes, 2);
  EXPECT_EQ(folder->bytes.available, 700 << 10);
  EXPECT_EQ(whole->used.bytes, 300 << 10);
  EXPECT_EQ(whole->bytes.capacity, 1000 << 10);
  EXPECT_FALSE(measure_volume("/tmp/a/volumes/kubernetes.io~empty-dir/v/file"));
}

TEST_F(FullDisk, a_pod_cannot_hide_data_in_its_hosts_file) {
  add_pod("pod", 0, 0);
  std::filesystem::create_directory("/tmp/pod/cri");
  std::ofstream("/tmp/pod/cri/hosts") << std::string(200 << 10, 'x');
  EXPECT_EQ(fill_and_evict(), "pod");
  EXPECT_EQ(std::filesystem::file_size("/tmp/pod/cri/hosts"), 0u);
}

TEST_F(FullDisk, files_that_are_mounted_into_a_volume_are_kept) {
  add_pod("pod", 200, 0);
  for (const char* folder : {"/tmp/host/data", "/tmp/pod/volumes/kubernetes.io~empty-dir/v/inner"})
    std::filesystem::create_directories(folder);
  ASSERT_EQ(mount("/tmp/host", "/tmp/pod/volumes/kubernetes.io~empty-dir/v/inner", nullptr, MS_BIND,
                  nullptr),
            0);
  EXPECT_EQ(fill_and_evict(), "pod");
  EXPECT_TRUE(std::filesystem::exists("/tmp/host/data"));
}

TEST_F(FullDisk, an_eviction_is_recorded_even_if_no_file_could_be_created) {
  ASSERT_EQ(mount("small", "/tmp", "tmpfs", 0, "size=1000k,nr_inodes=20"), 0);
  add_pod("pod", 1000, 0);
  for (int i = 0; i < 20; ++i) std::ofstream("/tmp/empty" + std::to_string(i));
  EXPECT_EQ(machine_.evict_from_full_disk(), "pod");
  EXPECT_TRUE(machine_.recorded_evictions().contains("pod"));
}

}  // namespace
}  // namespace shoal::agent
