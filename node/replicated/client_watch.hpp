#pragma once
// ClientWatch notices a client of a volume that exists but no longer runs. It asks only the kernel
// about the processes, so a client that waits for Ceph never counts. Not thread safe.

#include <optional>
#include <string>

#include "node/replicated/syncs.hpp"

namespace shoal::replicated {

class ClientWatch {
 public:
  // Call it at least once a second with the folder of the attachment.
  bool hangs(const std::string& folder, MonoTime now);

 private:
  MonoTime sample_at_;
  std::optional<int64_t> cpu_ns_;  // of qemu-nbd, at the last sample
  // In a row. A time would also count a pause of the whole machine.
  int hung_samples_ = 0;
};

}  // namespace shoal::replicated
