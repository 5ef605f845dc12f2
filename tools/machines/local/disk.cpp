#include "tools/machines/local/disk.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/loop.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <filesystem>

#include "schema/base/fd.hpp"
#include "schema/base/files.hpp"
#include "tools/machines/local/cgroups.hpp"
#include "tools/machines/local/processes.hpp"

namespace shoal::local {
namespace fs = std::filesystem;
namespace {

constexpr int64_t disk_bytes = int64_t{64} << 30;
constexpr int64_t disk_block_bytes = 4096;
constexpr int attach_attempts_max = 20;  // another program may take a free device first
// <linux/ext4.h> has these only since Linux 6.4.
constexpr auto ext4_shutdown = _IOR('X', 125, uint32_t);
constexpr uint32_t ext4_without_flush = 2;

// Contains the image, and the files that a power cut must not damage.
fs::path disk_folder(const NodePlan& node) {
  return fs::path(node.folder).parent_path().parent_path() / "disks" / node.name;
}

std::string disk_image(const NodePlan& node) {
  return disk_folder(node) / "image";
}

Fd open_to_read(const std::string& path) {
  return Fd(open(path.c_str(), O_RDONLY | O_CLOEXEC));
}

// `device` is a folder of sysfs. Unlike mount(8) and losetup, this does not touch the files of
// other loop devices, which hang while a replicated volume is unavailable.
bool has_image(const fs::path& device, const NodePlan& node) {
  std::error_code error;
  const std::string image = fs::canonical(disk_image(node), error);
  return !error && read_file(device / "loop/backing_file") == image + "\n";
}

// Returns a name such as loop3 if `folder` is on the node's disk, and otherwise an empty string.
std::string loop_device_of(const Fd& folder, const NodePlan& node) {
  struct stat file;
  if (fstat(folder.get(), &file) != 0) return "";
  const auto device = fmt::format("/sys/dev/block/{}:{}", major(file.st_dev), minor(file.st_dev));
  std::error_code error;
  return has_image(device, node) ? fs::read_symlink(device, error).filename() : "";
}

// Returns the path of the image's loop device, which exists while `device` is open or mounted.
Result<std::string> attach_image(const NodePlan& node, Fd& device) {
  std::error_code error;
  for (const auto& each : fs::directory_iterator("/sys/block", error))
    if (has_image(each, node) && read_file(each.path() / "loop/offset") == "0\n")
      return "/dev/" + each.path().filename().string();
  const Fd image(open(disk_image(node).c_str(), O_RDWR | O_CLOEXEC));
  const Fd control = open_to_read("/dev/loop-control");
  loop_config config{};
  config.fd = image.get();
  config.info.lo_flags = LO_FLAGS_AUTOCLEAR | LO_FLAGS_DIRECT_IO;
  for (int attempt = 0; control && attempt < attach_attempts_max; ++attempt) {
    const std::string path = fmt::format("/dev/loop{}", ioctl(control.get(), LOOP_CTL_GET_FREE));
    device.reset(open(path.c_str(), O_RDWR | O_CLOEXEC));
    if (device && ioctl(device.get(), LOOP_CONFIGURE, &config) == 0) return path;
  }
  return errno_status("cannot get a loop device");
}

// The logs must tell what happened before a cut. containerd does not sync the images that it
// unpacks, and does not notice when they are damaged.
Status link_spared_files(const NodePlan& node) {
  std::error_code error;
  fs::create_directory(disk_folder(node) / "containerd", error);
  for (const char* name : {"shoald.log", "containerd"})
    if (!error)
      fs::create_symlink(fs::absolute(disk_folder(node) / name), node.folder + "/" + name, error);
  if (error) return {Code::internal, node.folder + ": " + error.message()};
  return syncfs(open_to_read(node.folder).get()) == 0 ? Status() : errno_status(node.folder);
}

Status format_disk(const NodePlan& node) {
  if (!freeze_cgroup(node.cgroup, false))
    return {Code::unavailable, "no cgroup hierarchy of version 2 is mounted"};
  SHOAL_TRY(run({"mkfs.ext4", "-q", "-m0", "-Jsize=64", "-Osparse_super2,^resize_inode",
                 "-Elazy_itable_init,lazy_journal_init,nodiscard,num_backup_sb=0",
                 fmt::format("-b{}", disk_block_bytes), disk_image(node),
                 std::to_string(disk_bytes / disk_block_bytes)}));
  SHOAL_TRY(mount_disk(node));
  return link_spared_files(node);
}

}  // namespace

Status make_disk(const NodePlan& node) {
  std::error_code ignored;
  fs::create_directories(disk_folder(node), ignored);
  const Status status = format_disk(node);
  if (!status.ok() && unmount_disk(node).ok()) fs::remove_all(disk_folder(node), ignored);
  return status;
}

bool has_disk(const NodePlan& node) {
  return access(disk_image(node).c_str(), F_OK) == 0;
}

Result<int64_t> cut_disk(const NodePlan& node) {
  SHOAL_TRY(mount_disk(node));  // the cluster may have been started in another mount namespace
  const Fd folder = open_to_read(node.folder);
  const std::string name = loop_device_of(folder, node);
  if (name.empty()) return Status(Code::internal, node.folder + " is not on the node's disk");
  const std::string blocks = read_file("/sys/fs/ext4/" + name + "/delayed_allocation_blocks");
  const Fd device = open_to_read("/dev/" + name);
  loop_info64 loop{};
  if (ioctl(device.get(), LOOP_GET_STATUS64, &loop) != 0 ||
      ioctl(folder.get(), ext4_shutdown, &ext4_without_flush) != 0)
    return errno_status("cannot shut down the disk of " + node.name);
  // ext4 still writes old metadata when its last user is gone, which may be after the next mount.
  // A device that begins at the end of the image can write nothing.
  loop.lo_offset = disk_bytes;
  if (ioctl(device.get(), LOOP_SET_STATUS64, &loop) != 0)
    return errno_status("cannot disconnect the disk of " + node.name);
  return std::atoll(blocks.c_str()) * disk_block_bytes;
}

Status mount_disk(const NodePlan& node) {
  if (!has_disk(node) || !loop_device_of(open_to_read(node.folder), node).empty()) return {};
  Fd device;
  SHOAL_ASSIGN(const std::string path, attach_image(node, device));
  if (mount(path.c_str(), node.folder.c_str(), "ext4", 0, "noinit_itable,discard") == 0) return {};
  return errno_status("cannot mount the disk of " + node.name);
}

Status unmount_disk(const NodePlan& node) {
  if (umount2(node.folder.c_str(), MNT_DETACH | UMOUNT_NOFOLLOW) != 0)
    return errno == EINVAL || errno == ENOENT ? Status()
                                              : errno_status("unmounting " + node.folder);
  // This removes the copies of the mount from the namespaces of other nodes.
  if (rmdir(node.folder.c_str()) == 0) mkdir(node.folder.c_str(), 0755);
  return {};
}

}  // namespace shoal::local
