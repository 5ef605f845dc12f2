#pragma once
// ScrubPass: reads all data that a member has on disk once, in steps: first the log, then the
// state. It bypasses caches and checks all checksums, both RocksDB's and shoal's own. Used by one
// thread at a time.

#include "storage/replica/disk.hpp"

namespace shoal::replica {

class ScrubPass {
 public:
  explicit ScrubPass(const Disk& disk)
      : disk_(disk), log_(disk.log().cursor()), state_(disk.state().cursor()) {}
  bool done() const { return log_.done() && state_.done(); }
  // Reads the next part and returns its size in bytes. Fails if the disk cannot be read, or with
  // engine::damaged if the data is damaged.
  [[nodiscard]] Result<size_t> step(size_t bytes_max) {
    return log_.done() ? disk_.state().check(state_, bytes_max)
                       : disk_.log().check(log_, bytes_max);
  }

 private:
  const Disk& disk_;
  engine::ScanCursor log_;
  engine::ScanCursor state_;
};

}  // namespace shoal::replica
