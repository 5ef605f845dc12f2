#include "storage/replica/heartbeat_repeater.hpp"

namespace shoal::replica {

void HeartbeatRepeater::set(std::vector<raft::RepeatedHeartbeat> repeated_heartbeats,
                            MonoTime until) {
  Lock lock(mutex_);
  repeated_heartbeats_ = std::move(repeated_heartbeats);
  heard_.clear();
  renew(until);
}

std::optional<raft::Message> HeartbeatRepeater::due(MemberId peer, MonoTime now) const {
  if (!hold(now)) return std::nullopt;
  Lock lock(mutex_);
  for (const raft::RepeatedHeartbeat& repeated : repeated_heartbeats_)
    if (repeated.follower == peer) return repeated.heartbeat();
  return std::nullopt;
}

HeartbeatRepeater::Taken HeartbeatRepeater::take(const raft::Message& message, MonoTime now) {
  const bool asks = message.type == raft::MessageType::heartbeat;
  if (!asks && message.type != raft::MessageType::heartbeat_reply) return {};
  if (!hold(now)) return {};
  Lock lock(mutex_);
  for (const raft::RepeatedHeartbeat& repeated : repeated_heartbeats_) {
    if (asks && message == repeated.heartbeat()) {
      heard_[message.from.value] = now;
      return {true, repeated.answer()};
    }
    if (!asks && message == repeated.answer()) {
      heard_[message.from.value] = now;
      return {true, std::nullopt};
    }
  }
  return {};
}

MonoTime HeartbeatRepeater::heard(MemberId peer) const {
  Lock lock(mutex_);
  auto at = heard_.find(peer.value);
  return at == heard_.end() ? MonoTime::min() : at->second;
}

}  // namespace shoal::replica
