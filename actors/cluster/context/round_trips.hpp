#pragma once
// RoundTrips keeps the round trip from this node to each peer. A replica times its own requests for
// reports, so a peer can lengthen only its own round trip. A witness and a worker ask nobody, and
// use what the replicas tell them. Thread safe.

#include <deque>
#include <map>

#include "schema/base/ids.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/time.hpp"

namespace shoal::cluster {

class RoundTrips {
 public:
  void note_answer(const NodeName& peer, Duration took);
  void note_told(const NodeName& replica, Duration round_trip);
  void forget(const NodeName& peer);

  bool is_measured(const NodeName& peer) const;
  Duration to(const NodeName& peer) const;  // zero if it is not known, or is very short
  Duration allowance(const NodeName& peer) const;

 private:
  struct Path {
    std::deque<Duration> answers;  // the times of the last ones, oldest first
    Duration round_trip{};         // follows the fastest of them, but ignores small changes
  };
  static void follow(const NodeName& peer, Path& path, Duration measured);

  mutable Mutex mutex_;
  std::map<NodeName, Path> paths_ GUARDED_BY(mutex_);
};

}  // namespace shoal::cluster
