#include "node/replicated/volume_meter.hpp"

#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>

#include <sstream>

#include "schema/base/files.hpp"

namespace shoal::replicated {
namespace {

constexpr Duration measure_every = 10s, stalled_after = 30s;
constexpr int32_t percent_step = 5;

int32_t percent_used(uint64_t available, uint64_t total) {
  return total == 0 ? 0 : int32_t(100 * (total - available) / total) / percent_step * percent_step;
}

}  // namespace

void VolumeMeter::fill(Attachment& attachment, const std::string& path, MonoTime now) {
  if (now >= measure_at_) measure(path, now);
  attachment.used_percent = used_percent_;
  attachment.stalled = stalled_;
}

void VolumeMeter::measure(const std::string& path, MonoTime now) {
  measure_at_ = now + measure_every;
  struct statvfs space{};
  struct stat root{};
  if (statvfs(path.c_str(), &space) != 0 || stat(path.c_str(), &root) != 0) return;
  used_percent_ = std::max(percent_used(space.f_bavail, space.f_blocks),
                           percent_used(space.f_favail, space.f_files));

  const std::string device =
      std::to_string(major(root.st_dev)) + ":" + std::to_string(minor(root.st_dev));
  std::istringstream line(read_file("/sys/dev/block/" + device + "/stat"));
  constexpr int reads = 0, writes = 4, in_flight = 8;  // its columns
  uint64_t counters[in_flight + 1] = {};
  for (uint64_t& each : counters) line >> each;
  const uint64_t done = counters[reads] + counters[writes];
  if (std::exchange(requests_done_, done) != done || counters[in_flight] == 0) moved_at_ = now;
  stalled_ = now - moved_at_ >= stalled_after;
}

}  // namespace shoal::replicated
