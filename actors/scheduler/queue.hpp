#pragma once
// Queue holds the pods that wait for a node and decides when each is tried. Ready pods are ordered
// by priority, then by age. A pod that fits no node is parked. It is tried again when something has
// changed that may help and its backoff (1 s, doubling up to 10 s) has passed, and in any case
// after five minutes. The size is bounded by the number of pods. Not thread safe; pure: the time is
// an argument.

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "actors/scheduler/schedule.hpp"
#include "schema/base/time.hpp"

namespace shoal::scheduler {

inline constexpr Duration backoff_first = std::chrono::seconds(1);
inline constexpr Duration backoff_max = std::chrono::seconds(10);
inline constexpr Duration parked_max = std::chrono::minutes(5);

class Queue {
 public:
  struct Parked {
    uint32_t attempts = 0;
    MonoTime due{};  // earliest time of the next attempt
  };

  // Adds a waiting pod or updates it. A change that does not affect scheduling keeps its position.
  void put(PendingPod pod);
  // Removes a pod that was bound, was deleted, or belongs to another scheduler.
  void drop(const std::string& key);

  // Returns up to `max` pods to try now. They are in progress until they are parked, dropped or
  // given back. Pods of a group are returned without other pods, but with the members that are not
  // ready, up to group_pods_max.
  std::vector<PendingPod> take(MonoTime now, size_t max);
  // Call this if the pods of a namespace have used up a round. take() then prefers the pods of
  // other namespaces that have the same priority, until there are none or end_turns() is called.
  void let_others_go_first(const std::string& namespace_) { yielding_.insert(namespace_); }
  void end_turns() { yielding_.clear(); }
  // Call this if no node fits the pod.
  void park(const std::string& key, MonoTime now);
  // Makes all pods in progress ready again, because their bindings were refused.
  void give_back();
  // Call this after a change that may help parked pods: all of them, those that depend on where
  // other pods are placed, or those that have claims.
  enum class PodSet : uint8_t { all, depending_on_other_pods, with_claims };
  void activate(MonoTime now, PodSet pods = PodSet::all);
  // Requeues one pod, if it is parked.
  void activate(MonoTime now, const std::string& key);
  // Returns the pods that take() has returned since the last call, if they still wait.
  std::vector<PendingPod> take_tried();

  bool has_ready() const { return !ready_.empty(); }
  std::optional<MonoTime> next_due() const;
  size_t size() const { return entries_.size(); }
  // Pods that are ready or in progress; pods in backoff; pods that wait for a change that may help.
  struct Sizes {
    size_t active = 0, backoff = 0, unschedulable = 0;
  };
  Sizes sizes() const {
    const size_t active = ready_.size() + in_progress_.size();
    return {active, entries_.size() - active - parked_.size(), parked_.size()};
  }
  const PendingPod* waiting_pod(const std::string& key) const;

 private:
  using Rank = std::tuple<int64_t, int64_t, uint64_t>;  // -priority, created, arrival
  enum class Where : uint8_t { ready, in_progress, waiting, parked };
  struct Entry {
    PendingPod pod;
    Rank rank;
    Where where = Where::ready;
    MonoTime due{};  // for waiting and parked pods: their position in waiting_
    Parked parked;
  };
  void move(const std::string& key, Entry& entry, Where to, MonoTime due = {});
  void take_ready(size_t max, std::vector<PendingPod>& out);
  void take_group(const std::string& group, std::vector<PendingPod>& out);
  void take_one(std::string key, std::vector<PendingPod>& out);

  std::map<std::string, Entry> entries_;
  std::map<Rank, std::string> ready_;
  // Also contains parked pods, with the time parked_max after they were parked.
  std::set<std::pair<MonoTime, std::string>> waiting_;
  std::set<std::string> parked_, in_progress_;
  std::set<std::string> parked_dependent_, parked_with_claims_;  // subsets of parked_
  std::set<std::pair<std::string, std::string>> members_;        // group, key
  std::set<std::string, std::less<>> yielding_;                  // namespaces
  std::vector<std::string> tried_;
  uint64_t next_arrival_ = 1;
};

Duration backoff_after(uint32_t attempts);

}  // namespace shoal::scheduler
