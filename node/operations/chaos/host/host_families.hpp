#pragma once
// Creates the families of faults that touch the machine. docs/reference/faults.md describes their
// effects, their evidence, and how they end if shoald does not.

#include <functional>
#include <memory>
#include <string>

#include "actors/chaos/faults/family.hpp"
#include "actors/cluster/rules/member.hpp"
#include "actors/net/link/link_faults.hpp"
#include "node/runtime/cgroup_driver.hpp"
#include "schema/base/ids.hpp"

namespace shoal::objects {
class View;
}

namespace shoal::chaos {

struct HostSetup {
  std::string cri_socket;   // empty: the node does not use containerd
  bool real_pods = false;   // they are not simulated
  std::string pods_cgroup;  // "/shoal/kubepods"; empty: pods have no cgroups
  runtime::CgroupDriver cgroup_driver = {};
  std::shared_ptr<link::LinkFaults> link_faults;
  // Called before a kill that ends shoald, so that its current work is not blamed.
  std::function<void()> excuse_death;
  // Any thread may call these. The last two are needed only with `real_pods`.
  std::function<cluster::Members()> members;
  std::function<objects::View()> view;
  std::function<Uid(const Uid&)> runtime_uid;  // differs for the mirror of a static pod
};

std::unique_ptr<Family> make_process_family(HostSetup setup);
std::unique_ptr<Family> make_link_family(HostSetup setup);
std::unique_ptr<Family> make_pod_family(HostSetup setup);

}  // namespace shoal::chaos
