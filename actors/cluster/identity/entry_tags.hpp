#pragma once
// EntryTags keeps a witness from forging the log entries that it hands to a replica
// (storage/raft/catch_up.cpp). The leader appends a tag to each entry that it sends to a witness.
// The witness stores the tag as a part of the payload, and a replica checks and removes it. The
// logs of replicas contain no tags.
//
// A tag is an HMAC of the entry and of the term of the entry before it. Index and term identify an
// entry, so entries with valid tags can only continue a log as a leader has continued it.
// Immutable; thread safe.

#include <optional>
#include <string>

#include "storage/raft/types.hpp"

namespace shoal::cluster {

class EntryTags {
 public:
  // `secret` must be unknown to witnesses, and must not depend on the log: the replica that checks
  // a tag may have missed a rotation of keys. Tags of another epoch are invalid, because a recovery
  // uses indexes and terms again.
  EntryTags(std::string_view secret, ClusterEpoch epoch);

  raft::Message add(raft::Message message) const;
  // Returns nothing if the tag of an entry is missing or wrong.
  std::optional<raft::Message> remove(raft::Message message) const;

 private:
  std::string tag(const raft::Entry& entry, Term previous) const;

  std::string key_;
};

}  // namespace shoal::cluster
