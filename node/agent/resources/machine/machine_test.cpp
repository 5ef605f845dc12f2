#include "node/agent/resources/machine/machine.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>
#include <sched.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>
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
    std::filesystem::create_directory(memory_);
    ASSERT_EQ(mount("memory", memory_.c_str(), "tmpfs", 0, nullptr), 0);
  }
  void add_pod(const Uid& uid, size_t used_kib, int32_t priority, int64_t request_kib = 0) {
    core::Pod pod;
    pod.metadata.uid = uid;
    pod.spec.priority = priority;
    pod.spec.containers.emplace_back().resources.requests["ephemeral-storage"] =
        api::Quantity::bytes(request_kib << 10);
    std::filesystem::create_directories("/tmp/" + uid + "/volumes/kubernetes.io~empty-dir/v");
    machine_.record_rank(pod);
    std::ofstream("/tmp/" + uid + "/volumes/kubernetes.io~empty-dir/v/file")
        << std::string(used_kib << 10, 'x');
  }
  // Returns the evicted pods, separated by spaces.
  std::string start() {
    return fmt::format("{}", fmt::join(machine_.make_room_to_start(memory_), " "));
  }
  std::string fill_and_start() {
    std::ofstream("/tmp/other") << std::string(1 << 20, 'x');
    return start();
  }
  const std::string memory_ = "/tmp/.memory";
  Machine machine_{.pods_dir = "/tmp", .pods_cgroup = "/shoal-machine-test"};
};

TEST_F(FullDisk, large_pods_are_evicted_by_request_and_priority) {
  add_pod("small", 20, -5);
  add_pod("normal", 120, 0);
  add_pod("important", 160, 1000);
  add_pod("within-request", 180, -5, 200);
  add_pod("critical", 200, 2'000'000'000);
  EXPECT_EQ(start(), "");
  for (const char* pod : {"normal", "important", "within-request", "critical"})
    EXPECT_EQ(fill_and_start(), pod);
  EXPECT_EQ(fill_and_start(), "");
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
  EXPECT_EQ(fill_and_start(), "pod");
  EXPECT_EQ(std::filesystem::file_size("/tmp/pod/cri/hosts"), 0u);
}

TEST_F(FullDisk, files_that_are_mounted_into_a_volume_are_kept) {
  add_pod("pod", 200, 0);
  for (const char* folder : {"/tmp/host/data", "/tmp/pod/volumes/kubernetes.io~empty-dir/v/inner"})
    std::filesystem::create_directories(folder);
  ASSERT_EQ(mount("/tmp/host", "/tmp/pod/volumes/kubernetes.io~empty-dir/v/inner", nullptr, MS_BIND,
                  nullptr),
            0);
  EXPECT_EQ(fill_and_start(), "pod");
  EXPECT_TRUE(std::filesystem::exists("/tmp/host/data"));
}

TEST_F(FullDisk, an_eviction_is_recorded_even_if_no_file_could_be_created) {
  ASSERT_EQ(mount("small", "/tmp", "tmpfs", 0, "size=1000k,nr_inodes=20"), 0);
  add_pod("pod", 1000, 0);
  for (int i = 0; i < 20; ++i) std::ofstream("/tmp/empty" + std::to_string(i));
  EXPECT_EQ(start(), "pod");
  EXPECT_TRUE(machine_.recorded_evictions().contains("pod"));
}

// Each pod has one container with a real process and a real layer. Its cgroup is a plain folder.
class RunningPods : public FullDisk {
 protected:
  // How the process holds its file. In all cases but the first, it has deleted the file.
  enum class File { kept, open, mapped, in_a_message };

  void SetUp() override {
    FullDisk::SetUp();
    if (HasFatalFailure()) return;
    machine_.layout = {.pids = memory_};
    signal(SIGCHLD, SIG_IGN);  // an eviction would wait for zombies
  }

  // The process writes a file at `path`, in its root. That has the pod's emptyDir volume at /v.
  PodUsage run_pod(const Uid& uid, const char* path, size_t kib, File file, int32_t priority = 0) {
    add_pod(uid, 0, priority);
    const std::string home = "/tmp/.layers/" + uid, root = home + "/rootfs";
    for (const char* part : {"/lower/v", "/upper", "/work", "/rootfs"})
      std::filesystem::create_directories(home + part);
    const auto layers =
        "lowerdir=" + home + "/lower,upperdir=" + home + "/upper,workdir=" + home + "/work";
    EXPECT_EQ(mount("overlay", root.c_str(), "overlay", 0, layers.c_str()), 0);
    const std::string volume = "/tmp/" + uid + "/volumes/kubernetes.io~empty-dir/v";
    EXPECT_EQ(mount(volume.c_str(), (root + "/v").c_str(), nullptr, MS_BIND, nullptr), 0);
    const pid_t child = fork();
    if (child == 0) hold_file(root, path, kib << 10, file);
    int status = 0;
    EXPECT_TRUE(waitpid(child, &status, WUNTRACED) == child && WIFSTOPPED(status));
    const std::string cgroup = memory_ + "/shoal-machine-test/pod" + uid + "/" + uid;
    std::filesystem::create_directories(cgroup);
    std::ofstream(cgroup + "/cgroup.procs") << child << "\n";
    const auto pod = std::make_shared<core::Pod>();
    pod->metadata.uid = uid;
    return {pod};
  }

  static void hold_file(const std::string& root, const char* path, size_t bytes, File file) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    const int fd = chroot(root.c_str()) == 0 ? open(path, O_CREAT | O_RDWR | O_CLOEXEC, 0600) : -1;
    if (posix_fallocate(fd, 0, bytes) != 0) _exit(1);
    if (file != File::kept) unlink(path);
    if (file == File::mapped && mmap(nullptr, bytes, PROT_READ, MAP_SHARED, fd, 0) == MAP_FAILED)
      _exit(1);
    if (file == File::in_a_message) send_to_self(fd);
    if (file == File::open ? fcntl(fd, F_DUPFD_CLOEXEC, 0) < 0 : close(fd) != 0) _exit(1);
    raise(SIGSTOP);
    _exit(0);
  }

  static void send_to_self(int fd) {
    alignas(cmsghdr) char buffer[CMSG_SPACE(sizeof fd)] = {};
    iovec data{buffer, 1};  // qemu-user drops a message without data
    const msghdr message{
        .msg_iov = &data, .msg_iovlen = 1, .msg_control = buffer, .msg_controllen = sizeof buffer};
    cmsghdr* rights = CMSG_FIRSTHDR(&message);
    rights->cmsg_len = CMSG_LEN(sizeof fd);
    rights->cmsg_level = SOL_SOCKET;
    rights->cmsg_type = SCM_RIGHTS;
    std::memcpy(CMSG_DATA(rights), &fd, sizeof fd);
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_DGRAM, 0, ends) != 0 || sendmsg(ends[0], &message, 0) < 0)
      _exit(1);
  }
};

TEST_F(RunningPods, a_layer_counts_once_whether_or_not_the_runtime_reports_its_container) {
  PodUsage unreported = run_pod("a", "/file", 200, File::kept), reported = unreported;
  add_stats(reported, std::vector<runtime::ContainerStats>{{.name = "app", .id = "a"}});
  add_stats(unreported, Status(Code::timeout, "the runtime hangs"));
  for (PodUsage* usage : {&reported, &unreported}) {
    machine_.measure_files(*usage);
    machine_.measure_unreported_files(*usage);
  }
  EXPECT_EQ(reported.containers["app"].layer.bytes, 200 << 10);
  EXPECT_EQ(reported.other_layer_files.bytes, 0);
  EXPECT_FALSE(reported.stats_failed);
  EXPECT_EQ(unreported.other_layer_files.bytes, 200 << 10);
  EXPECT_TRUE(unreported.stats_failed);
}

TEST_F(RunningPods, deleted_files_count_while_they_are_open_or_mapped) {
  PodUsage layer = run_pod("layer", "/file", 300, File::open);
  PodUsage volume = run_pod("volume", "/v/file", 200, File::open);
  machine_.measure_unreported_files(layer);
  machine_.measure_unreported_files(volume);
  EXPECT_EQ(layer.other_layer_files.bytes, 300 << 10);
  EXPECT_EQ(layer.deleted_files.bytes, 0);
  EXPECT_EQ(volume.other_layer_files.bytes, 0);
  EXPECT_EQ(volume.deleted_files.bytes, 200 << 10);
  PodUsage mapped = run_pod("mapped", "/file", 120, File::mapped);
  machine_.measure_unreported_files(mapped);
  EXPECT_EQ(mapped.other_layer_files.bytes, 120 << 10);
  EXPECT_EQ(fill_and_start(), "layer");
  EXPECT_EQ(fill_and_start(), "volume");
}

TEST_F(RunningPods, the_last_resort_evicts_in_order_until_the_disk_has_room) {
  add_pod("ended", 4, -1);
  run_pod("first", "/file", 4, File::kept, 0);
  run_pod("hiding", "/file", 500, File::in_a_message, 1);
  add_pod("hiding", 4, 1);
  run_pod("spared", "/file", 4, File::kept, 2);
  run_pod("critical", "/file", 4, File::kept, system_priority_min);
  for (int i = 0; i < 10; ++i) EXPECT_EQ(start(), "") << "the disk has room";
  for (int i = 0; i < 5; ++i) EXPECT_EQ(fill_and_start(), "") << "shoald may still be able to run";
  EXPECT_EQ(fill_and_start(), "first hiding");
}

TEST_F(RunningPods, the_last_resort_spares_critical_pods) {
  run_pod("critical", "/file", 4, File::kept, system_priority_min);
  for (int i = 0; i < 10; ++i) EXPECT_EQ(fill_and_start(), "");
}

TEST_F(RunningPods, the_last_resort_forgets_old_restarts) {
  run_pod("pod", "/file", 4, File::kept);
  const Duration long_ago = std::chrono::steady_clock::now().time_since_epoch() - 2min;
  std::ofstream(memory_ + "/starts-on-full-disk") << "5 " << long_ago.count();
  EXPECT_EQ(fill_and_start(), "");
}

TEST_F(RunningPods, the_reserve_of_the_runtime_is_used_before_the_last_resort) {
  run_pod("pod", "/file", 4, File::kept);
  machine_.reserve_folder = "/tmp";
  std::ofstream("/tmp/reserve") << std::string(200 << 10, 'x');
  EXPECT_EQ(fill_and_start(), "");
  EXPECT_TRUE(machine_.is_disk_full());
  for (int i = 0; i < 10; ++i) EXPECT_EQ(start(), "");
  EXPECT_FALSE(machine_.is_disk_full());
}

TEST_F(FullDisk, layers_are_on_another_disk_only_if_the_runtime_has_said_so) {
  EXPECT_EQ(machine_.levels(std::nullopt).images, ImageLocation::unknown);
  EXPECT_EQ(machine_.levels("").images, ImageLocation::none);
  EXPECT_EQ(machine_.levels("/tmp").images, ImageLocation::same_disk);
  EXPECT_EQ(machine_.levels("/").images, ImageLocation::other_disk);
}

}  // namespace
}  // namespace shoal::agent
