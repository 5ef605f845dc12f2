#pragma once
// Backpressure keeps a controller from creating pods much faster than the scheduler and the agents
// start them. It counts the starting pods of the whole cluster. While there are too many, workloads
// wait for a turn, and their reconciles create no pods (may_create_pods() in slow_start.hpp).
//
// No workload waits for pods that will not start:
// - A pod counts only until the scheduler or its agent has reported on it, and for 10 s at most.
// - If none of the pods starts for a second, their number is ignored until one does.
// - Small plans have a higher limit and a queue of their own.
// - Each queue gives a turn at least every 3 s, however many pods are starting.
//
// It has an entry for each waiting workload and each starting pod. Pure: the time is an argument.
// Not thread safe.

#include <deque>
#include <map>
#include <vector>

#include "actors/controllers/framework/controller.hpp"

namespace shoal::controllers {

inline constexpr uint32_t small_plan_pods_max = 32;
inline constexpr uint32_t unlimited_pods = UINT32_MAX;
// No workload gets a turn while this many pods are starting.
inline constexpr size_t starting_pods_max = 1000;
inline constexpr size_t small_plans_extra_pods = 1000;  // added to that limit for small plans
inline constexpr Duration starting_age_max = std::chrono::seconds(10);
inline constexpr Duration no_start_max = std::chrono::seconds(1);
inline constexpr Duration turn_period_max = std::chrono::seconds(3);

class Backpressure {
 public:
  // `created` is the revision at which the pod was created. An outline suffices.
  void see_pod(Revision created, const ObjectChange& change, MonoTime now);
  // While this is false, see_pod() does nothing.
  bool counts_pods() const { return creates_pods_; }

  // Call these three in order for each reconcile. begin() returns how many pods it may create.
  uint32_t begin(const ObjectName& name, MonoTime now);
  void planned(const ObjectName& name, uint32_t pods, uint32_t pods_max);
  // Returns true if this ends a turn.
  bool end(const ObjectName& name);

  // Returns the workloads that get a turn now. The caller must reconcile them.
  std::vector<ObjectName> take_turns(MonoTime now);

 private:
  struct WaitQueue {
    size_t extra_pods = 0;
    std::deque<ObjectName> workloads = {};  // the next one first
    MonoTime advanced = MonoTime::min();
  };
  struct Turn {
    uint32_t pods = 0;
    MonoTime given{};
    bool begun = false;
    bool was_full = false;  // the workload probably needs further pods
  };

  void wait(const ObjectName& name, uint32_t pods);
  bool advance(WaitQueue& queue, MonoTime now, std::vector<ObjectName>& out);
  bool has_room(const WaitQueue& queue, MonoTime now) const;
  size_t pods_of_turns(MonoTime now) const;
  void forget_old(MonoTime now);

  bool creates_pods_ = false;              // most controllers never do, and count nothing
  std::map<Revision, MonoTime> starting_;  // since when, by the revision of the creation
  MonoTime last_start_{};
  WaitQueue small_{small_plans_extra_pods}, large_;
  std::map<ObjectName, uint32_t> waiting_;  // the workloads in the queues, with their pods
  std::map<ObjectName, Turn> turns_;
};

}  // namespace shoal::controllers
