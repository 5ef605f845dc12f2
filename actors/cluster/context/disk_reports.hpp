#pragma once
// DiskReportTable contains the last report of each member about its disk, including this one, and
// the resulting decision. It belongs to the node and not to an actor, so that any thread can check
// whether the state may grow. Thread safe.

#include <algorithm>
#include <map>
#include <utility>

#include "actors/cluster/rules/disk_decision.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::cluster {

class DiskReportTable {
 public:
  // Returns true for the member's first report, and if the state of its disk has changed.
  bool note(const NodeName& member, const DiskReport& report) {
    Lock lock(mutex_);
    const bool first = !reported_.contains(member);
    const auto before = std::exchange(reported_[member], report);
    return first || before.state != report.state;
  }
  void forget(const NodeName& member) {
    Lock lock(mutex_);
    reported_.erase(member);
  }
  std::map<NodeName, DiskReport> reported() const {
    Lock lock(mutex_);
    return reported_;
  }
  // Whether any member, including this one, is low on disk space according to its last report.
  bool any_low() const {
    Lock lock(mutex_);
    return std::any_of(reported_.begin(), reported_.end(), [](const auto& each) {
      return each.second.state != disk_pressure::DiskState::ok;
    });
  }
  void conclude(std::string full_disks) {
    Lock lock(mutex_);
    full_disks_ = std::move(full_disks);
  }
  // Returns DiskDecision::full_disks of the latest decision.
  std::string full_disks() const {
    Lock lock(mutex_);
    return full_disks_;
  }

 private:
  mutable Mutex mutex_;
  std::map<NodeName, DiskReport> reported_ GUARDED_BY(mutex_);
  std::string full_disks_ GUARDED_BY(mutex_);
};

}  // namespace shoal::cluster
