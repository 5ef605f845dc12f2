#pragma once
// ClientWatch notices a client of a volume that exists but no longer runs. It asks only the kernel
// about the processes, so a client that waits for Ceph never counts. Not thread safe.

#include <optional>
#include <string>

#include "schema/base/time.hpp"

namespace shoal::replicated {

class ClientWatch {
 public:
  static constexpr Duration sample_every = 1s;

  // Call it at that interval with the folder of the attachment.
  void sample(const std::string& folder);
  bool hangs() const;

 private:
  std::optional<int64_t> cpu_ns_;  // the CPU time of qemu-nbd at the last sample, if it was running
  // The samples in a row that found the client hung. A time would also count a pause of the whole
  // machine.
  int hung_samples_ = 0;
};

}  // namespace shoal::replicated
