#pragma once
// EarlyReplacements finds the waiting pods that are early replacements for pods of a failed node
// (Move::node_lost). That node may return, while a preemption cannot be undone, so they must not
// preempt. The pods of one owner are interchangeable: for each of its lost pods, one waiting pod
// counts as a replacement. Bounded by the number of lost pods. Not thread safe; pure.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/scheduler/queue.hpp"

namespace shoal::scheduler {

class EarlyReplacements {
 public:
  // `pod` is null if it is gone. Returns true if a waiting pod may have ceased to be a replacement.
  bool see(const std::string& key, const core::Pod* pod);
  // Sets PendingPod::replaces_early in a batch that was taken from `queue`.
  void mark(std::vector<PendingPod>& batch, const Queue& queue);

 private:
  struct Owner {
    size_t lost = 0;
    std::set<std::string> replacements;
  };
  std::map<std::string, Uid> lost_;  // the owner of each lost pod, by pod_key()
  std::map<Uid, Owner> owners_;
};

}  // namespace shoal::scheduler
