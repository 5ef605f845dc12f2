#pragma once
// BurstDetector finds a program whose writes keep causing further writes. A burst is a series of
// writes without a quiet time in between. A round of it is a reconcile that follows a write.

#include "tools/sdk/tester/write_recorder.hpp"

namespace shoal::tester {

class BurstDetector {
 public:
  // Call this after each reconcile. Returns a finding without a story if the burst is too long.
  // The limits grow with the number of objects that the scenario has applied.
  std::optional<Finding> check(const WriteRecorder& recorder, size_t applied_objects);

 private:
  Finding explain(const WriteRecorder& recorder) const;

  // The rounds of the current burst.
  size_t rounds_ = 0;
  // The number of its latest rounds between which only the program has written.
  size_t rounds_alone_ = 0;
  // The position of its first write in WriteRecorder::writes().
  size_t first_write_ = 0;

  // What the WriteRecorder showed in the last round.
  size_t writes_ = 0;
  uint64_t foreign_commits_ = 0;
  MonoTime wrote_at_{};
};

}  // namespace shoal::tester
