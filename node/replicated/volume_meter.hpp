#pragma once
// VolumeMeter measures a mounted volume. It reads only counters of the kernel, so it does not wait
// for a volume that hangs. Not thread safe.

#include "actors/controllers/replicated/attachment.hpp"
#include "schema/base/time.hpp"

namespace shoal::replicated {

class VolumeMeter {
 public:
  // Sets `used_percent` and `stalled` from a recent measurement of the file system at `path`.
  void fill(Attachment& attachment, const std::string& path, MonoTime now);

 private:
  void measure(const std::string& path, MonoTime now);

  // The time of the next measurement. They are rare, because each change costs a write to the log.
  MonoTime measure_at_;
  int32_t used_percent_ = 0;    // as in ReplicatedVolumeStatus
  uint64_t requests_done_ = 0;  // by the block device, at the last measurement
  MonoTime moved_at_;     // the last measurement that found the device idle, or further than before
  bool stalled_ = false;  // likewise
};

}  // namespace shoal::replicated
