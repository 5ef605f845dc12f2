// The part of PodActor that carries out actions. Each operation is recorded in the memory while it
// is in progress. Its result updates the known state and starts the next check.

#include <fmt/format.h>

#include <set>

#include "node/agent/lifecycle/containers.hpp"
#include "node/agent/lifecycle/images.hpp"
#include "node/agent/lifecycle/qos.hpp"
#include "node/agent/lifecycle/resize.hpp"
#include "node/agent/pod_actor.hpp"
#include "node/agent/pod_measures.hpp"
#include "node/agent/policy_gate.hpp"
#include "node/agent/volumes/mounts.hpp"
#include "node/agent/volumes/persistent_folder.hpp"
#include "node/agent/volumes/volume_writer.hpp"
#include "schema/kinds/core/lease_bound.hpp"
#include "schema/kinds/node/runtime_class.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::agent {
namespace {

constexpr Duration runtime_retry = 1s;
constexpr Duration resize_retry = 5s;
constexpr Duration quiet_policy_wait = 5s;  // a longer wait becomes an Event
constexpr std::string_view policy_keys = "networking.k8s.io/networkpolicies/";

// Whether a pod whose object is gone is still being stopped, and may use a volume of this pod.
bool volume_is_in_use(const core::Pod& pod, const PodTable& table, const objects::View& view) {
  std::set<std::string> claims;
  for (const auto& volume : pod.spec.volumes)
    if (volume.persistentVolumeClaim) claims.insert(volume.persistentVolumeClaim->claimName);
  if (claims.empty()) return false;
  const auto is_shared = [&](const core::Volume& volume) {
    return volume.persistentVolumeClaim && claims.contains(volume.persistentVolumeClaim->claimName);
  };
  for (const auto& [id, entry] : table.all()) {
    if (!id.starts_with(pod.metadata.namespace_ + "/")) continue;
    const auto& last = entry.last_seen.object;
    if (!last) return true;  // its volumes are unknown
    if (const auto now = view.snapshot().get(last->key); now && now->uid == entry.uid) continue;
    const auto other = objects::decode(objects::View::kind_of<core::Pod>(), *last);
    if (!other.ok() || std::ranges::any_of(other->as<core::Pod>().spec.volumes, is_shared))
      return true;
  }
  return false;
}

}  // namespace

const core::Container* PodActor::find_container(const core::Pod& pod,
                                                const std::string& name) const {
  for (const auto* list : {&pod.spec.containers, &pod.spec.initContainers, &memory_.ephemeral})
    for (const auto& each : *list)
      if (each.name == name) return &each;
  return nullptr;
}

void PodActor::carry_out(const PodActions& actions, const core::Pod* pod,
                         const objects::View& view) {
  for (const auto& stop : actions.stop) stop_container(stop, pod);
  for (const auto& remove : actions.remove) remove_container(remove);
  if (pod) check_policies(*pod, view);
  for (const auto& start : actions.start)
    if (may_start(*pod)) start_container(start, *pod, view);
  for (const auto& resize : actions.resize) resize_container(resize, *pod);
  for (const auto& probe : actions.probes) run_probe(probe, *pod);
  if (actions.run_sandbox && volumes_ == Volumes::ready && may_start(*pod)) run_sandbox(*pod);
  if (actions.remove_sandbox) remove_sandbox();
  if (actions.delete_object && !reporting_ && !waits_for_drivers_) send_report(true, {});
  if (actions.gone && !removal_reported_) {
    removal_reported_ = true;
    if (setup().measures) setup().measures->forget(name_->uid);
    if (setup().files)
      setup().files->post(
          [folder = pod_folder(setup().pods_dir, name_->uid)] { remove_pod_folder(folder); });
    (void)parts_->agent.send(std::make_shared<const PodGone>(PodGone{name_->id(), name_->uid}));
  }
}

bool PodActor::may_start(const core::Pod& pod) {
  if (waits_for_drivers_) return false;
  if (!runtime_status_ && volume_is_in_use(pod, *parts_->table, setup().view()))
    return requeue_in(runtime_retry), false;
  if (!setup().check_lease || !core::is_lease_bound(pod)) return true;
  const Status lease = setup().check_lease(name_->uid);
  if (lease.ok()) return true;
  const bool soon = lease.code() == Code::unavailable;
  if (!soon) record_problem("FailedFencing", lease.message());
  requeue_in(soon ? 100ms : 5000ms);
  return false;
}

// The rules come from the address in the pod's status. Other nodes apply the same write at about
// the same time. A static pod does not wait, because it must start without the API.
void PodActor::check_policies(const core::Pod& pod, const objects::View& view) {
  const auto notify = [this, back = context().reentry()] {
    back.post([this] { reconcile(); }, "policies");
  };
  const bool concerned = setup().policy_gate && runtime_status_ && runtime_status_->ready &&
                         runtime_status_->containers.empty() && !pod.spec.hostNetwork &&
                         !is_static_uid(name_->uid) && pod.metadata.deletionTimestamp.is_zero();
  if (!concerned || setup().policy_gate->is_open(name_->uid, runtime_status_->ip,
                                                 view.snapshot().count(policy_keys) > 0, notify))
    return waits_for_policies_.reset();
  if (!waits_for_policies_) waits_for_policies_ = context().now();
  if (context().now() - *waits_for_policies_ >= quiet_policy_wait)
    record_problem("NetworkNotReady", "The containers wait until node " + setup().node +
                                          " has applied the NetworkPolicies for this pod");
  requeue_in(quiet_policy_wait);
}

void PodActor::run_sandbox(const core::Pod& pod) {
  memory_.sandbox_starting = true;
  Places where = places();
  if (!parts_->runs_images) where.pod_ip = parts_->table->claim_address(name_->uid);
  auto answer = here<Result<std::string>>(
      [this](const Result<std::string>& address) {
        if (!address.ok()) return sandbox_failed(address.status());
        runtime::SandboxStatus made;
        made.uid = name_->uid, made.pod_namespace = name_->namespace_, made.name = name_->name;
        made.ip = *address, made.ready = true, made.created = context().wall();
        runtime_status_ = std::move(made);
        if (setup().measures) setup().measures->sandboxes.add();
        memory_.sandbox_starting = false;
        memory_.sandbox_failures = 0;
        memory_.sandbox_failed.reset();
        memory_.sandbox_error.clear();
        happened();
      },
      "sandbox");
  runtime::SandboxSpec spec = sandbox_spec(pod, where);
  if (const auto name = pod.spec.runtimeClassName.value_or(""); parts_->runs_images && name != "") {
    const auto found = setup().view().get<runtime_class::RuntimeClass>("", name);
    if (!found)
      return answer({Code::invalid, "runtimeclass.node.k8s.io \"" + name + "\" not found"});
    spec.handler = found->handler;
  }
  runtime().run_sandbox(std::move(spec), answer);
}

void PodActor::sandbox_failed(const Status& why) {
  memory_.sandbox_error = "Failed to create pod sandbox: " + why.message();
  record_problem("FailedCreatePodSandBox", memory_.sandbox_error);
  if (setup().measures) setup().measures->sandbox_errors.add();
  if (why.code() == Code::unavailable) {
    // The pod is not at fault, so there is no backoff.
    auto retry = [this] { memory_.sandbox_starting = false, reconcile(); };
    (void)context().later(runtime_retry, retry, "retry");
  } else {
    memory_.sandbox_starting = false;
    ++memory_.sandbox_failures;
    memory_.sandbox_failed = context().now();
  }
  happened();
}

void PodActor::remove_sandbox() {
  memory_.sandbox_removing = true;
  runtime().remove_sandbox(name_->uid, here<Status>(
                                           [this](Status status) {
                                             memory_.sandbox_removing = false;
                                             if (!status.ok() && status.code() != Code::not_found)
                                               return requeue_in(runtime_retry);
                                             runtime_status_.reset();
                                             happened();
                                           },
                                           "removed"));
}

void PodActor::start_container(const StartContainer& start, const core::Pod& pod,
                               const objects::View& view) {
  const auto* container = find_container(pod, start.name);
  auto* memory = find_memory(memory_, start.name);
  if (!container || !memory) return;
  if (setup().files && volume_plans_.size() != pod.spec.volumes.size()) {
    // After a restart, the actor must write the volumes again to know their paths. It continues
    // when that is done.
    if (volumes_ != Volumes::writing) config_errors_.emplace_back(start.name, volumes_error_);
    return;
  }
  const ImageMemory& image = memory->image;
  if (image.name != container->image || !image.found) return request_image(pod, *container, view);
  if (waits_for_policies_) return;
  const objects::ReadCheck reads;
  auto spec = container_spec(pod, *container, start.attempt, places(), sources(view), volume_plans_,
                             *image.found);
  if (!reads.ok()) spec = reads.status();
  if (Status status = spec.ok() ? add_devices(*container, *spec) : spec.status(); !status.ok()) {
    config_errors_.emplace_back(start.name, status.message());
    return;
  }
  set_image_ids(image, spec->mounts);
  if (const auto before = before_resize(pod); before && !input(&pod).allocation.covers(pod)) {
    const core::Container& admitted = *find_container(*before, start.name);
    spec->resources = resources_of(admitted);
    spec->resources.oom_score_adj = oom_score_of(*before, admitted, setup().facts.memory.value());
  }
  memory->starting = true;
  start_with_devices(std::move(*spec), *container, field_of(pod, start.name));
}

void PodActor::send_start(runtime::ContainerSpec spec, const core::Container& container,
                          const std::string& field) {
  auto answer = here<Result<std::string>>(
      [this, attempt = spec.attempt, resources = spec.resources, container,
       field](const Result<std::string>& id) {
        if (setup().measures) setup().measures->container(field.starts_with("spec.init"), id.ok());
        if (id.ok()) return started(container, attempt, *id, resources, field);
        const bool created = id.status().code() != Code::bad_request;
        start_failed(container.name, id.status(),
                     created ? "RunContainerError" : "CreateContainerError", field);
      },
      "started");
  if (!setup().files || spec.mounts.empty())
    return runtime().start_container(name_->uid, std::move(spec), answer);
  auto refused = here<Status>(
      [this, name = container.name, field](const Status& why) {
        start_failed(name, why, "CreateContainerConfigError", field);
      },
      "started");
  setup().files->post([runtime = setup().runtime, uid = name_->uid, pin = parts_->runs_images,
                       folder = pod_folder(setup().pods_dir, name_->uid), spec = std::move(spec),
                       plans = volume_plans_, answer, refused]() mutable {
    if (Status status = check_persistent_folders(plans); !status.ok()) return refused(status);
    if (Status status = prepare_sub_paths(spec, folder, pin); !status.ok()) return refused(status);
    runtime->start_container(uid, std::move(spec), answer);
  });
}

void PodActor::started(const core::Container& container, uint32_t attempt, const std::string& id,
                       const runtime::Resources& resources, const std::string& field) {
  record_event(false, "Created", "Container created", field);
  record_event(false, "Started", "Container started", field);
  auto* memory = find_memory(memory_, container.name);
  const auto image = std::exchange(memory->image, {}).found;
  memory->starting = false;
  memory->start_failures = 0;
  memory->start_failed.reset();
  memory->start_error.clear();
  if (runtime_status_) {
    auto& run =
        note_started(*runtime_status_, container.name, attempt, container.image, context().wall());
    run.id = id;
    if (parts_->runs_images) run.resources = resources;
    if (image) run.image_digest = image->digest;
  }
  refresh(memory_, runtime_status(), context().wall(), context().now());
  if (container.lifecycle && container.lifecycle->postStart) post_start(container, attempt, field);
  happened();
}

void PodActor::start_failed(const std::string& container, const Status& why, const char* reason,
                            const std::string& field) {
  record_problem("Failed", "Error: " + why.message(), field);
  if (why.code() == Code::unavailable || why.code() == Code::not_found) {
    // The runtime or the sandbox is gone. The container is not at fault, so there is no backoff.
    auto retry = [this, container] {
      find_memory(memory_, container)->starting = false;
      if (std::exchange(known_, false)) ask_runtime();
    };
    return (void)context().later(runtime_retry, retry, "retry");
  }
  auto* memory = find_memory(memory_, container);
  memory->image = {};
  memory->starting = false;
  ++memory->start_failures;
  memory->start_failed = context().now();
  memory->start_error = why.message();
  memory->start_reason = reason;
  happened();
}

void PodActor::stop_container(const StopContainer& stop, const core::Pod* pod) {
  auto* memory = find_memory(memory_, stop.name);
  if (memory && !pod) {
    memory->stop_sent = stop.grace;
    return send_stop(key(stop.name, stop.attempt), stop.grace);
  }
  const auto* container = pod ? find_container(*pod, stop.name) : nullptr;
  if (!memory || !container) return;
  bool first = !memory->stop_sent;
  if (stop.why.empty() && !memory_.stopping_since) memory_.stopping_since = context().now();
  memory->stop_sent = stop.grace;
  memory->replacing = stop.why == definition_changed;
  const std::string field = field_of(*pod, stop.name);
  if (first)
    record_event(false, "Killing",
                 stop.why.empty() ? "Stopping container " + stop.name
                                  : fmt::format("Container {} {}", stop.name, stop.why),
                 field);
  bool hook = container->lifecycle && container->lifecycle->preStop;
  if (first && hook && stop.grace > Duration::zero()) return pre_stop(*container, stop, field);
  send_stop(key(stop.name, stop.attempt), stop.grace);
}

void PodActor::send_stop(const runtime::ContainerKey& key, Duration grace) {
  auto stopped = [this, key, grace, began = context().now()](const Status& status) {
    if (status.ok() || !runtime_status_) return;
    if (std::exchange(known_, false)) ask_runtime();  // the known state may be wrong
    if (status.code() == Code::not_found) return;
    // The container may not have received SIGTERM yet, so it keeps a short grace period.
    const Duration left = std::max(grace - (context().now() - began) - runtime_retry,
                                   std::min(grace, 2 * runtime_retry));
    (void)context().later(
        runtime_retry, [this, key, left] { send_stop(key, left); }, "retry");
  };
  runtime().stop_container(key, grace, here<Status>(stopped, "stopped"));
}

void PodActor::resize_container(const StartContainer& resize, const core::Pod& pod) {
  find_memory(memory_, resize.name)->resizing = true;
  const runtime::Resources resources = resources_of(*find_container(pod, resize.name));
  auto resized = [this, resize, resources](const Status& status) {
    find_memory(memory_, resize.name)->resize_error = status.message();
    if (status.ok() && runtime_status_)
      for (auto& run : runtime_status_->containers)
        if (run.name == resize.name && run.attempt == resize.attempt) run.resources = resources;
    auto over = [this, resize] {
      find_memory(memory_, resize.name)->resizing = false, reconcile();
    };
    (void)context().later(status.ok() ? Duration::zero() : resize_retry, over, "resized");
    happened();
  };
  runtime().resize_container(key(resize.name, resize.attempt), resources,
                             here<Status>(resized, "resized"));
}

void PodActor::remove_container(const StartContainer& remove) {
  auto done = here<Status>(
      [this, remove](const Status& status) {
        if (runtime_status_ && (status.ok() || status.code() == Code::not_found))
          note_removed(*runtime_status_, remove.name, remove.attempt);
      },
      "forgotten");
  runtime().remove_container(key(remove.name, remove.attempt), done);
}

}  // namespace shoal::agent
