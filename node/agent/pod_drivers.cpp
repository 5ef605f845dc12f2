// The part of PodActor that asks for the volumes of CSI drivers and for devices.

#include <algorithm>

#include "node/agent/drivers/pod_requests.hpp"
#include "node/agent/drivers/rules/devices.hpp"
#include "node/agent/drivers/rules/needs.hpp"
#include "node/agent/lifecycle/pod_phase.hpp"
#include "node/agent/pod_actor.hpp"
#include "node/agent/volumes/claims/claimed_volume.hpp"

namespace shoal::agent {

void PodActor::ask_drivers(const core::Pod& pod, const objects::View& view) {
  const bool waited = std::exchange(waits_for_drivers_, false);
  const auto may_be_csi = [](auto& each) {
    return each.csi || each.persistentVolumeClaim || each.ephemeral;
  };
  if (!setup().drivers) return;
  if (pod.spec.resourceClaims.empty() && std::ranges::none_of(pod.spec.volumes, may_be_csi) &&
      (is_static_uid(name_->uid) || !plugins::wants_extended_resources(pod)))
    return;
  const bool ended = !pod.metadata.deletionTimestamp.is_zero() || is_terminal(pod.status.phase);
  if (ended ? runtime_status_ || memory_.sandbox_starting
            : !waited && !plugins::needs_drivers(view, pod))
    return;
  auto notify = [this, back = context().reentry()] {
    back.post([this] { reconcile(); }, "drivers");
  };
  const auto answer =
      setup().drivers->ask(name_->uid, {view.revision(), ended, context().now(), notify});
  if (answer.prepared && !prepared_) {
    volume_plans_.clear();  // they lack the paths, so no container may start with them
    volumes_stale_ = true;
  }
  prepared_ = answer.prepared;
  waits_for_drivers_ = ended ? !answer.released : !prepared_;
  if (!answer.problem.message.empty()) {
    record_problem(answer.problem.reason.c_str(), answer.problem.message);
    if (!ended && !prepared_) volumes_error_ = answer.problem.message;
  }
}

Status PodActor::plan_claim(const core::Pod& pod, const core::Volume& volume,
                            const objects::View& view, VolumePlan& plan) const {
  // After a restart, a running pod needs new tokens and files even if its driver does not answer.
  if (waits_for_drivers_) {
    plan.kind = VolumePlan::Kind::host_path;
    return {};
  }
  if (!prepared_ || !prepared_->volumes.contains(volume.name))
    return plan_claimed_volume(view, pod, volume, setup().volumes_dir, plan);
  const auto& published = prepared_->volumes.at(volume.name);
  plan.kind = VolumePlan::Kind::host_path;
  plan.host_path = published.path;
  plan.read_only = published.read_only;
  return {};
}

Status PodActor::add_devices(const core::Container& container, runtime::ContainerSpec& spec) {
  if (!setup().files) return {};
  if (setup().drivers && is_static_uid(name_->uid))
    for (const auto& [name, amount] : container.resources.limits)
      if (plugins::is_extended_resource(name) && setup().drivers->may_have_plugin(name))
        return {Code::invalid, "a static pod cannot use the device plugin for " + name};
  SHOAL_TRY(plugins::add_devices(prepared_ ? *prepared_ : plugins::Prepared(), container, spec));
  if (spec.cdi_devices.empty()) return {};
  const std::string version = runtime().capabilities().version;
  if (runtime().capabilities().name == "containerd" &&
      (version.starts_with("1.") || version.starts_with("v1.")))
    record_problem("CDIMayBeIgnored",
                   "containerd " + version + " passes " + spec.cdi_devices[0] +
                       " to the container only from version 1.7, and only with enable_cdi = true");
  return {};
}

void PodActor::start_with_devices(runtime::ContainerSpec spec, const core::Container& container,
                                  const std::string& field) {
  if (!prepared_ || !prepared_->pre_start.contains(container.name))
    return send_start(std::move(spec), container, field);
  const auto reply = reply_here<Done>(
      2 * plugins::device_call_timeout, [this, spec, container, field](const Result<Done>& ready) {
        if (ready.ok()) return send_start(spec, container, field);
        start_failed(container.name, ready.status(), "PreStartHookError", field);
      });
  setup().drivers->before_start({name_->uid, container.name, [reply](const Status& status) {
                                   reply.answer(status.ok() ? Result<Done>(Done{}) : status);
                                 }});
}

}  // namespace shoal::agent
