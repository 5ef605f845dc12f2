#include "node/agent/pod/pod_drivers.hpp"

#include <algorithm>

#include "node/agent/lifecycle/pod_phase.hpp"
#include "node/agent/plugins/pod_requests.hpp"
#include "node/agent/plugins/rules/devices.hpp"
#include "node/agent/plugins/rules/needs.hpp"
#include "node/agent/volumes/claims/claimed_volume.hpp"
#include "schema/kinds/core/node.hpp"

namespace shoal::agent {

bool PodDrivers::ask(const core::Pod& pod, const objects::View& view) {
  const bool waited = std::exchange(waiting_, false);
  const auto may_need_driver = [&](auto& each) {
    return each.csi || each.persistentVolumeClaim || each.ephemeral ||
           (each.nfs && !is_static_uid(pod_.name.uid));
  };
  if (!pod_.setup().drivers) return false;
  if (pod.spec.resourceClaims.empty() && std::ranges::none_of(pod.spec.volumes, may_need_driver) &&
      (is_static_uid(pod_.name.uid) || !plugins::wants_extended_resources(pod)))
    return false;
  const bool ended = !pod.metadata.deletionTimestamp.is_zero() || is_terminal(pod.status.phase);
  if (ended ? pod_.may_have_sandbox() : !waited && !plugins::needs_drivers(view, pod)) return false;
  const auto answer = pod_.setup().drivers->ask(
      pod_.name.uid, {view.revision(), ended, pod_.context.now(), actor_});
  const bool just_prepared = answer.prepared && !prepared_;
  prepared_ = answer.prepared;
  waiting_ = ended ? !answer.released : !prepared_;
  if (!answer.problem.message.empty()) {
    pod_.events.record_problem(answer.problem.reason.c_str(), answer.problem.message);
    if (!ended && !prepared_) pod_.volumes_error = answer.problem.message;
  }
  return just_prepared;
}

Status PodDrivers::plan_claim(const core::Pod& pod, const core::Volume& volume,
                              const objects::View& view, VolumePlan& plan) const {
  // After a restart, a running pod needs new tokens and files even if its driver does not answer.
  if (waiting_) {
    plan.kind = VolumePlan::Kind::host_path;
    return {};
  }
  if (!prepared_ || !prepared_->volumes.contains(volume.name))
    return plan_claimed_volume(view, pod, volume, pod_.setup().volumes_dir, plan);
  const auto& published = prepared_->volumes.at(volume.name);
  plan.kind = VolumePlan::Kind::host_path;
  plan.host_path = published.path;
  plan.read_only = published.read_only;
  plan.remote = true;
  return {};
}

Status PodDrivers::add_devices(const core::Container& container, const objects::View& view,
                               runtime::ContainerSpec& spec) const {
  if (!pod_.setup().files) return {};
  if (pod_.setup().drivers && is_static_uid(pod_.name.uid))
    for (const auto& [name, amount] : container.resources.limits)
      if (plugins::is_extended_resource(name) && pod_.setup().drivers->may_have_plugin(name))
        return {Code::invalid, "a static pod cannot use the device plugin for " + name};
  SHOAL_TRY(plugins::add_devices(prepared_ ? *prepared_ : plugins::Prepared(), container, spec));
  if (spec.cdi_devices.empty()) return {};
  constexpr std::string_view containerd = "containerd://";
  const auto node = view.get<core::Node>("", pod_.setup().node);
  if (!node || !node->status.nodeInfo.containerRuntimeVersion.starts_with(containerd)) return {};
  const auto version = node->status.nodeInfo.containerRuntimeVersion.substr(containerd.size());
  if (version.starts_with("1.") || version.starts_with("v1."))
    pod_.events.record_problem(
        "CDIMayBeIgnored",
        "containerd " + version + " passes " + spec.cdi_devices[0] +
            " to the container only from version 1.7, and only with enable_cdi = true");
  return {};
}

bool PodDrivers::wants_call_before_start(const std::string& container) const {
  return prepared_ && prepared_->pre_start.contains(container);
}

}  // namespace shoal::agent
