#include "actors/cluster/context/round_trips.hpp"

#include <algorithm>

#include "schema/base/log/logging.hpp"
#include "storage/raft/distance.hpp"

namespace shoal::cluster {
namespace {

// The fastest of several answers has waited neither for a lost packet nor for a busy machine.
constexpr size_t timed_answers_min = 3;
constexpr size_t timed_answers_max = 5;
constexpr Duration round_trip_change_min = 2ms;  // and a tenth of the round trip

}  // namespace

void RoundTrips::note_answer(const NodeName& peer, Duration took) {
  const Lock lock(mutex_);
  Path& path = paths_[peer];
  path.answers.push_back(took);
  if (path.answers.size() > timed_answers_max) path.answers.pop_front();
  if (path.answers.size() >= timed_answers_min) follow(peer, path, std::ranges::min(path.answers));
}

void RoundTrips::note_told(const NodeName& replica, Duration round_trip) {
  const Lock lock(mutex_);
  follow(replica, paths_[replica], round_trip);
}

void RoundTrips::follow(const NodeName& peer, Path& path, Duration measured) {
  const Duration change = std::chrono::abs(measured - path.round_trip);
  if (change < std::max(round_trip_change_min, path.round_trip / 10)) return;
  const Duration allowance = raft::allowance_for(measured);
  if (allowance != raft::allowance_for(path.round_trip))
    log_info("peer_distance", {{"peer", peer},
                               {"round_trip_ms", int64_t{measured / 1ms}},
                               {"allowance_ms", int64_t{allowance / 1ms}}});
  path.round_trip = measured;
}

void RoundTrips::forget(const NodeName& peer) {
  const Lock lock(mutex_);
  paths_.erase(peer);
}

bool RoundTrips::is_measured(const NodeName& peer) const {
  const Lock lock(mutex_);
  const auto path = paths_.find(peer);
  return path != paths_.end() && path->second.answers.size() >= timed_answers_min;
}

Duration RoundTrips::to(const NodeName& peer) const {
  const Lock lock(mutex_);
  const auto path = paths_.find(peer);
  return path == paths_.end() ? Duration() : path->second.round_trip;
}

Duration RoundTrips::allowance(const NodeName& peer) const {
  return raft::allowance_for(to(peer));
}

}  // namespace shoal::cluster
