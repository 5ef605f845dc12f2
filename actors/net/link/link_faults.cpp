#include "actors/net/link/link_faults.hpp"

#include <algorithm>
#include <utility>

namespace shoal::link {

MonoTime LinkFault::release_time(Direction direction, MonoTime arrived, MonoTime now) const {
  if (!(direction == Direction::incoming ? incoming : outgoing)) return now;
  if (delay != Duration::zero()) return std::min(arrived + delay, ends);
  if (period == Duration::zero()) return ends;
  return std::min(now - (now - began) % period + period / 2, ends);
}

void LinkFaults::set(const NodeName& peer, const LinkFault& fault) {
  Lock lock(mutex_);
  faults_[peer] = {fault};
  any_ = true;
}

void LinkFaults::clear(const NodeName& peer) {
  Lock lock(mutex_);
  faults_.erase(peer);
  any_ = !faults_.empty();
}

int64_t LinkFaults::take_count(const NodeName& peer) {
  Lock lock(mutex_);
  const auto found = faults_.find(peer);
  return found == faults_.end() ? 0 : std::exchange(found->second.held, 0);
}

bool LinkFaults::holds(const NodeName& peer, Direction direction, MonoTime now) {
  Lock lock(mutex_);
  const auto found = faults_.find(peer);
  if (found == faults_.end() || found->second.fault.release_time(direction, now, now) <= now)
    return false;
  ++found->second.held;
  return true;
}

MonoTime LinkFaults::release_time(const NodeName& peer, Direction direction, MonoTime arrived,
                                  MonoTime now) const {
  Lock lock(mutex_);
  const auto found = faults_.find(peer);
  return found == faults_.end() ? now : found->second.fault.release_time(direction, arrived, now);
}

}  // namespace shoal::link
