#include "node/replicated/volume_meter.hpp"

#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>

#include <sstream>

#include "schema/base/files.hpp"

namespace shoal::replicated {
namespace {

constexpr Duration measure_every = 10s;
constexpr Duration stalled_after = 30s;
constexpr int32_t percent_step = 5;

int32_t percent_used(uint64_t available, uint64_t total) {
  if (total == 0) return 0;
  const auto percent = int32_t(100 * (total - available) / total);
  return percent - percent % percent_step;
}

struct DeviceRequests {
  uint64_t done = 0;  // reads and writes since the device was attached
  uint64_t in_flight = 0;
};

DeviceRequests requests_of(dev_t device) {
  const std::string number = std::to_string(major(device)) + ":" + std::to_string(minor(device));
  std::istringstream line(read_file("/sys/dev/block/" + number + "/stat"));

  enum Column { reads = 0, writes = 4, in_flight = 8 };
  uint64_t counters[in_flight + 1] = {};
  for (uint64_t& counter : counters) line >> counter;
  return {.done = counters[reads] + counters[writes], .in_flight = counters[in_flight]};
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

  const DeviceRequests requests = requests_of(root.st_dev);
  if (requests.done != requests_done_ || requests.in_flight == 0) moved_at_ = now;
  requests_done_ = requests.done;
  stalled_ = now - moved_at_ >= stalled_after;
}

}  // namespace shoal::replicated
