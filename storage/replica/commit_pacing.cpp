#include "storage/replica/commit_pacing.hpp"

namespace shoal::replica {

void CommitPacing::note_write_of(MemberId follower, MonoTime now) {
  Lock lock(mutex_);
  if (!waits_until_.insert_or_assign(follower, now + writer_waits_for).second) return;
  std::erase_if(waits_until_, [now](const auto& each) { return each.second <= now; });
}

bool CommitPacing::may_wait(const raft::Message& message, MonoTime now) {
  if (message.type != raft::MessageType::append) return false;
  Lock lock(mutex_);
  if (!message.entries.empty()) {
    back_to_back_ = now <= soon_until_;
    return false;
  }
  if (!message.context) return false;  // a probe, for whose answer the leader waits
  soon_until_ = now + next_append_soon;
  const auto writer = waits_until_.find(message.to);
  return back_to_back_ && (writer == waits_until_.end() || writer->second <= now);
}

}  // namespace shoal::replica
