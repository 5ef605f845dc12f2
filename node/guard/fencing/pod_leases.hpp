#pragma once
// PodLeases writes the leases of this node's pods into the table that the guard enforces. If the
// node cannot enforce leases, no pod may start under one. check() is thread safe; only one thread
// at a time may call grant().

#include <string>

#include "node/guard/lease_table.hpp"
#include "node/runtime/cgroup_driver.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/status.hpp"

namespace shoal::guard {

class PodLeases {
 public:
  // `cgroup_parent` contains the cgroups of all lease-bound pods and nothing else. It is relative
  // to the root of the hierarchy; empty: this node has no cgroups.
  PodLeases(const std::string& cgroup_parent, runtime::CgroupDriver driver);

  void grant(const Uid& pod, int64_t deadline_ns);  // CLOCK_BOOTTIME
  // Whether processes of the pod may start; see AgentSetup::check_lease.
  Status check(const Uid& pod) const;

 private:
  const std::string cgroup_parent_;
  const runtime::CgroupDriver driver_;
  LeaseTable* table_ = nullptr;  // null without a guard
  Status problem_;
};

}  // namespace shoal::guard
