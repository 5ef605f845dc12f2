#pragma once
// PeerObservations contains what this node and the others observe about each member: alive, refused
// (its control connection was closed and its port refuses connections) or silent, and since when.
// It also knows since when this node has been running without a pause. It belongs to the node and
// not to an actor, so it survives a restart of FailureDetectorActor. Thread safe; times are
// arguments.

#include <map>
#include <utility>

#include "actors/cluster/rules/death.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::cluster {

// A longer gap between two calls of note_running() is a pause of this node.
inline constexpr Duration pause_min = std::chrono::milliseconds(500);

class PeerObservations {
 public:
  // Returns running_since().
  MonoTime note_running(MonoTime now) {
    Lock lock(mutex_);
    if (paused(now)) running_since_ = now;
    ran_at_ = now;
    return running_since_;
  }
  MonoTime running_since(MonoTime now) const {
    Lock lock(mutex_);
    return paused(now) ? now : running_since_;
  }
  // Returns true if the observation of `peer` by `observer` has changed.
  bool note(const NodeName& observer, const NodeName& peer, PeerHealth health, MonoTime now) {
    Lock lock(mutex_);
    auto& seen = all_[peer][observer];
    if (seen.since != MonoTime{} && seen.health == health) return false;
    seen = {health, now};
    return true;
  }
  bool known(const NodeName& observer, const NodeName& peer) const {
    Lock lock(mutex_);
    auto of = all_.find(peer);
    return of != all_.end() && of->second.contains(observer);
  }
  void forget(const NodeName& node) {
    Lock lock(mutex_);
    all_.erase(node);
    for (auto& [peer, observers] : all_) observers.erase(node);
  }
  std::vector<Observation> unheard_by(const NodeName& observer) const {
    Lock lock(mutex_);
    std::vector<Observation> unheard;
    for (const auto& [peer, observers] : all_)
      if (auto by = observers.find(observer);
          by != observers.end() && by->second.health != PeerHealth::alive)
        unheard.push_back({peer, by->second.health});
    return unheard;
  }
  bool partly_cut_off(const NodeName& self, const Members& group) const {
    Lock lock(mutex_);
    return is_partly_cut_off(self, group, all_);
  }
  Observations seen() const {
    Lock lock(mutex_);
    return all_;
  }

 private:
  bool paused(MonoTime now) const REQUIRES(mutex_) {
    return !ran_at_ || now - *ran_at_ > pause_min;
  }

  mutable Mutex mutex_;
  Observations all_ GUARDED_BY(mutex_);
  std::optional<MonoTime> ran_at_ GUARDED_BY(mutex_);
  MonoTime running_since_ GUARDED_BY(mutex_){};
};

}  // namespace shoal::cluster
