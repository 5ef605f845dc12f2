#pragma once
// The parts of a simulated machine: its clock, the speed of its disks, and the executors whose jobs
// the loop runs after a delay drawn from the seed.

#include <deque>
#include <memory>

#include "cluster-tests/sim/harness/event_loop.hpp"
#include "schema/base/executor.hpp"
#include "schema/base/random.hpp"
#include "schema/base/time.hpp"

namespace shoal::sim {

// Each machine has another boot time, and its wall clock may be wrong or jump.
class SimClock final : public Clock {
 public:
  SimClock(const EventLoop& loop, Duration booted) : loop_(loop), booted_(booted) {}
  MonoTime mono() const override { return MonoTime(booted_ + ran(loop_.now())); }
  WallTime wall() const override {
    return wall_from_unix_ns(1'800'000'000'000'000'000) + ran(loop_.now()) + wrong_;
  }
  // The first simulated moment at which mono() is `t` or later.
  Duration simulated(MonoTime t) const;
  void jump(Duration by) { wrong_ += by; }
  void set_right() { wrong_ = loop_.now() - ran(loop_.now()); }  // the wall clock
  // From now on, the clock gains `ppm` microseconds per second. Negative values slow it down.
  void drift(int64_t ppm);

 private:
  Duration ran(Duration now) const;
  const EventLoop& loop_;
  Duration booted_;
  Duration wrong_{0};
  Duration since_{0};   // when the drift began
  Duration before_{0};  // the reading of the clock at that time
  int64_t ppm_ = 0;
};

struct DiskSpeed {
  Duration typical = 200us;  // of one job, which takes 0.5 to 1.5 times as long
  uint64_t slowness = 1;
  Duration hung_until{0};    // for jobs that start from now on
  Duration paused_until{0};  // for all jobs
};

// Runs jobs in order, each after a delay, until its process ends.
class SimExecutor final : public Executor {
 public:
  SimExecutor(EventLoop& loop, Random& random, const DiskSpeed& speed)
      : loop_(loop), random_(random), speed_(speed) {}
  ~SimExecutor() override { *alive_ = false; }
  void post(std::function<void()> job) override;
  // Completes the job in progress, as if the power had failed just before its acknowledgement.
  void run_front();

 private:
  void start_next();
  void finish_at(Duration when);

  EventLoop& loop_;
  Random& random_;
  const DiskSpeed& speed_;
  bool busy_ = false;  // the first waiting job is under way
  std::deque<std::function<void()>> waiting_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace shoal::sim
