#pragma once
// WorkerService answers the requests that workers send to this replica. It passes on only entries
// that this replica has applied, so a worker never shows a write before a replica does. It
// keeps at most one waiting request for each member. Thread safe. For this folder only.

#include "actors/cluster/context/cluster_context.hpp"
#include "actors/cluster/rules/peer_messages.hpp"

namespace shoal::cluster {

// Size of the entries in one answer; it always contains at least one.
inline constexpr size_t changes_bytes_max = 1u << 20;

class WorkerService {
 public:
  explicit WorkerService(ClusterContextPtr cluster);

  void take(const NodeName& from, ChangesRequest request);
  void take(const ForwardedRead& read);
  void take(Relay relay);
  // Call this after an entry was applied or a snapshot was installed.
  void advance(store::SnapshotHead position);
  // Answers waiting requests. Call this when the leader has changed.
  void wake();
  // Drops the waiting request of a member whose link has ended.
  void forget(const NodeName& member);

 private:
  bool has_news(const ChangesRequest& request) const;  // requires mutex_
  void answer(const ChangesRequest& request);

  ClusterContextPtr cluster_;
  std::mutex mutex_;
  store::SnapshotHead position_;  // the last applied entry
  std::map<NodeName, ChangesRequest> waiting_;
};

}  // namespace shoal::cluster
