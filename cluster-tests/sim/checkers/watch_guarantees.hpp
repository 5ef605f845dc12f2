#pragma once
// WatchGuarantees checks one watch of the store against the common history of the replicas, also
// when the watch moves to another node. It checks watch_ordered, watch_unique, watch_atomic,
// watch_reliable, watch_resumable, watch_bookmarks, watch_filters, watch_previous and watch_kind.
// Pure.

#include <string>

#include "cluster-tests/sim/checkers/replica_checker.hpp"
#include "storage/store/watch_window.hpp"

namespace shoal::sim {

class WatchGuarantees {
 public:
  WatchGuarantees(std::string name, std::string prefix) : name_(name), prefix_(prefix) {}

  Revision position() const { return position_; }  // the revision at which it resumes
  uint64_t events() const { return events_; }
  uint64_t lists() const { return lists_; }
  // Reports a list, after which the watch continues at `revision`.
  void listed(Revision revision) {
    position_ = revision;
    ++lists_;
  }
  // Reports that a node has refused to resume the watch because its position was compacted.
  void expired(const ReplicaChecker& replicas, Violations& violations);
  void saw(const store::Changes& changes, const ReplicaChecker& replicas, Violations& violations);

 private:
  void event(const store::Change& change, const ReplicaChecker& replicas, Violations& violations);
  // Checks that the history has no change under the prefix in (from, through].
  void nothing_missed(uint64_t from, uint64_t through, const char* checker,
                      const ReplicaChecker& replicas, Violations& violations);

  std::string name_;
  std::string prefix_;
  Revision position_;
  Revision last_event_;
  std::string last_key_;
  uint64_t events_ = 0;
  uint64_t lists_ = 0;
};

}  // namespace shoal::sim
