#pragma once
// PodSandbox is the part of a pod's actor that creates and removes its sandbox, opens its host
// ports, and finds out whether anything may start in it.

#include "node/agent/pod/local_pod.hpp"

namespace shoal::agent {

class PodSandbox {
 public:
  PodSandbox(LocalPod& pod, const PodRef& actor) : pod_(pod), actor_(actor) {}

  // False while another pod uses one of its volumes, or a lease-bound pod has no lease.
  bool may_start(const core::Pod& pod);
  void check_policies(const core::Pod& pod, const objects::View& view);
  // Whether containers must wait until the node has applied the NetworkPolicies for the pod.
  bool waits_for_policies() const { return waiting_since_.has_value(); }

  void run(const core::Pod& pod);
  void remove();
  void keep_host_ports(const core::Pod* pod);

  void on(const SandboxCreated& m);
  void on(const SandboxRemoved& m);
  void end_pause();  // after PodWait::sandbox

 private:
  void failed(const Status& why);

  LocalPod& pod_;
  const PodRef& actor_;
  std::optional<MonoTime> waiting_since_;  // for policies
};

}  // namespace shoal::agent
