#include "actors/runtime/services/cpu.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <ctime>
#include <utility>

namespace shoal {
namespace {

// On Linux, each thread has a nice level of its own. 0 is the calling thread.
int nice_of(pid_t thread) {
  return getpriority(PRIO_PROCESS, static_cast<id_t>(thread));
}

void set_own_nice(int nice) {
  (void)setpriority(PRIO_PROCESS, 0, nice);
}

bool may_raise_priority() {
  const int before = nice_of(0);
  set_own_nice(before - 1);
  const bool raised = nice_of(0) < before;
  set_own_nice(before);
  return raised;
}

class ThreadCpuClock final : public Clock {
 public:
  MonoTime mono() const override {
    timespec used{};
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
    return MonoTime(std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec));
  }
  WallTime wall() const override { return system_clock().wall(); }
};

}  // namespace

const Clock& thread_cpu_clock() {
  static const ThreadCpuClock clock{};
  return clock;
}

void CpuMeter::begin() {
  began_ = elapsed_.mono();
  if (began_ < read_again_at_) return;
  read_again_at_ = began_ + reading_age_max;
  counted_ = cpu_.mono();
}

Duration CpuMeter::end() {
  const MonoTime now = elapsed_.mono();
  const Duration took = now - began_;
  if (took <= short_work_max) {
    counted_ += took;
    return took;
  }
  read_again_at_ = now + reading_age_max;
  const MonoTime before = std::exchange(counted_, cpu_.mono());
  return std::clamp<Duration>(counted_ - before, Duration::zero(), took);
}

LowPriority::LowPriority() {
  static const bool can_be_undone = may_raise_priority();
  if (!can_be_undone) return;
  nice_before_ = nice_of(0);
  set_own_nice(*nice_before_ + low_priority_nice);
}

LowPriority::~LowPriority() {
  if (nice_before_) set_own_nice(*nice_before_);
}

void use_normal_priority() {
  set_own_nice(nice_of(getpid()));
}

}  // namespace shoal
