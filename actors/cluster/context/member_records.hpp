#pragma once
// MemberRecords decodes the member records of the replicated state once after each change, and
// limits how often a worker's record is written on its request. Thread safe.

#include <map>
#include <memory>

#include "actors/cluster/rules/member.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::cluster {

// The minimum time between two writes for one worker. Each write causes work on all nodes.
inline constexpr Duration worker_record_gap = std::chrono::seconds(2);

class MemberRecords {
 public:
  struct Decoded {
    Members all;
    std::vector<NodeName> unreadable;  // see unreadable_members()
  };
  std::shared_ptr<const Decoded> of(const store::Snapshot& state) const;

  // Returns unavailable if the last call that succeeded for this worker is too recent.
  [[nodiscard]] Status take_turn(const NodeName& worker, MonoTime now);

 private:
  mutable Mutex mutex_;
  mutable Revision last_change_ GUARDED_BY(mutex_);
  mutable std::shared_ptr<const Decoded> decoded_ GUARDED_BY(mutex_);
  std::map<NodeName, MonoTime> turns_ GUARDED_BY(mutex_);
};

}  // namespace shoal::cluster
