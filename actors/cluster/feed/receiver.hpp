#pragma once
// FeedReceiver is the worker's side of one session of its feed (docs/internals/workers.md). Pure.

#include <optional>

#include "actors/cluster/feed/feed.capnp.hpp"
#include "storage/store/batch.hpp"
#include "storage/store/snapshot.hpp"

namespace shoal::feed {

inline constexpr std::string_view feed_target = "feed";  // the Frame::target of an UpstreamMail
inline constexpr size_t held_max = 500'000;              // fingerprints in one Poll
// The only index that a worker's store has: pods by node.
inline constexpr std::string_view node_index = "node";

// In Object::flags: the object has only some of its fields. It is sent again only if they change,
// so its revision may be older than that of the real object.
inline constexpr uint32_t flag_reduced = 1u << 31;

// Identifies one version of an object. It is the same on all replicas, and on a worker that has got
// this version. A tenant cannot cause a collision.
uint64_t fingerprint_of(const store::Object& object);

class FeedReceiver {
 public:
  // Begins a session that continues this state. Only the batches of this session may change the
  // state.
  FeedReceiver(uint64_t session, store::Snapshot state);

  Poll next_poll(LogIndex wanted) const;  // without a reply
  // Takes the answer to next_poll(). Returns a batch after its last part, which the caller must
  // apply. After an error, it must begin a new session.
  Result<std::optional<store::Batch>> take(Part part);

 private:
  Status finish(BatchEnd end);
  void remove_outdated(std::vector<uint64_t> outdated);

  uint64_t session_;
  uint64_t received_ = 0;
  LogIndex opened_at_;  // of the first part
  LogIndex applied_;
  ClusterEpoch cluster_epoch_;
  // Until the first batch is complete: the state, and the fingerprints that the replica gets.
  std::optional<store::Snapshot> before_;
  std::vector<uint64_t> held_;
  store::Batch batch_;
};

}  // namespace shoal::feed
