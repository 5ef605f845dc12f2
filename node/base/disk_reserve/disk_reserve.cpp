#include "node/base/disk_reserve/disk_reserve.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cstdint>
#include <filesystem>

#include "schema/base/fd.hpp"

namespace shoal::node {
namespace {

std::string path_of(const std::string& data_dir) {
  return data_dir + "/reserve";
}

// SIZE_MAX if it is unknown.
size_t free_bytes(const std::string& data_dir) {
  std::error_code error;
  const auto space = std::filesystem::space(data_dir, error);
  return error ? SIZE_MAX : space.available;
}

}  // namespace

void release_disk_reserve(const std::string& data_dir) {
  if (free_bytes(data_dir) < disk_reserve_bytes) (void)::unlink(path_of(data_dir).c_str());
}

void keep_disk_reserve(const std::string& data_dir) {
  if (free_bytes(data_dir) < 8 * disk_reserve_bytes) return;
  const Fd file(::open(path_of(data_dir).c_str(), O_CREAT | O_WRONLY | O_CLOEXEC, 0600));
  if (file && ::posix_fallocate(file.get(), 0, disk_reserve_bytes) != 0)
    (void)::unlink(path_of(data_dir).c_str());
}

}  // namespace shoal::node
