#pragma once
// PodDrivers is the part of a pod's actor that asks for the volumes of CSI drivers and for devices,
// and releases them when the pod has ended.

#include "node/agent/pod/local_pod.hpp"

namespace shoal::agent {

class PodDrivers {
 public:
  PodDrivers(LocalPod& pod, const PodRef& actor) : pod_(pod), actor_(actor) {}

  // Returns true if the drivers have just finished their preparations.
  bool ask(const core::Pod& pod, const objects::View& view);
  // Whether the pod waits for drivers to set up its volumes and devices, or to release them.
  bool waiting() const { return waiting_; }
  Status plan_claim(const core::Pod& pod, const core::Volume& volume, const objects::View& view,
                    VolumePlan& plan) const;
  Status add_devices(const core::Container& container, const objects::View& view,
                     runtime::ContainerSpec& spec) const;
  bool wants_call_before_start(const std::string& container) const;

 private:
  LocalPod& pod_;
  const PodRef& actor_;
  bool waiting_ = false;
  std::shared_ptr<const plugins::Prepared> prepared_;
};

}  // namespace shoal::agent
