#include "actors/scheduler/scheduler_state.hpp"

#include "actors/scheduler/model/work_marks.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/images/images.hpp"
#include "schema/kinds/policy/disruption.hpp"
#include "schema/kinds/resource/resource.hpp"
#include "schema/kinds/storage/storage.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/quarantine.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::scheduler {
namespace {

bool has_ended(const core::Pod& pod) {
  return pod.status.phase == "Succeeded" || pod.status.phase == "Failed";
}

// Whether this scheduler should choose a node for the pod now.
bool waits_for_us(const core::Pod& pod, const Profiles& profiles) {
  return pod.metadata.deletionTimestamp.is_zero() && pod.spec.schedulingGates.empty() &&
         profiles.find(pod.spec.schedulerName);
}

PendingPod pending(const core::Pod& pod, ClassPtr cls) {
  PendingPod out;
  out.namespace_ = pod.metadata.namespace_;
  out.name = pod.metadata.name;
  out.uid = pod.metadata.uid;
  out.cls = std::move(cls);
  out.priority = pod.spec.priority.value_or(0);
  out.created_unix_s = pod.metadata.creationTimestamp.unix_s();
  out.never_preempts = pod.spec.preemptionPolicy.value_or("") == "Never";
  out.nomination.node = pod.status.nominatedNodeName;
  for (const auto& condition : pod.status.conditions)
    if (condition.type == "PodScheduled" && condition.reason == waiting_for_volumes_reason)
      out.nomination.for_volumes = !out.nomination.node.empty();
  return out;
}

const std::vector<const schema::Kind*>& watched_kinds() {
  using objects::View;
  static const std::vector<const schema::Kind*> kinds{
      &View::kind_of<core::Node>(),
      &View::kind_of<core::Pod>(),
      &View::kind_of<core::Namespace>(),
      &View::kind_of<policy::PodDisruptionBudget>(),
      &View::kind_of<core::PersistentVolumeClaim>(),
      &View::kind_of<core::PersistentVolume>(),
      &View::kind_of<storage::StorageClass>(),
      &View::kind_of<storage::CSIDriver>(),
      &View::kind_of<storage::CSINode>(),
      &View::kind_of<storage::CSIStorageCapacity>(),
      &View::kind_of<resource::DeviceClass>(),
      &View::kind_of<resource::DeviceTaintRule>(),
      &View::kind_of<resource::ResourceClaim>(),
      &View::kind_of<resource::ResourceSlice>(),
      &View::kind_of<images::PushedImage>(),
  };
  return kinds;
}

Budget budget_of(const policy::PodDisruptionBudget& budget) {
  Budget out{schema::LabelSelector::nothing(), budget.status.disruptionsAllowed};
  if (budget.spec.selector)
    if (auto pods = schema::label_selector_of(*budget.spec.selector); pods.ok())
      out.pods = std::move(*pods);
  return out;
}

template <class T>
std::shared_ptr<const T> share(const objects::BoxPtr& box) {
  return {box, box ? &box->as<T>() : nullptr};
}

void see_storage(Storage& model, const objects::KeyParts& parts, const objects::BoxPtr& box) {
  const auto key =
      parts.namespace_.empty() ? std::string(parts.name) : pod_key(parts.namespace_, parts.name);
  const auto put = [&]<class T>(ObjectTable<T>& table) {
    if (parts.plural == objects::View::kind_of<T>().plural) table.put(key, share<T>(box));
  };
  put(model.claims);
  put(model.classes);
  put(model.drivers);
  put(model.nodes);
  put(model.capacities);
  if (parts.plural == "persistentvolumes")
    model.put_volume(key, share<core::PersistentVolume>(box));
}

void see_devices(Inventory& model, const objects::KeyParts& parts, const objects::BoxPtr& box) {
  const std::string name(parts.name);
  if (parts.plural == "deviceclasses") model.classes.put(name, share<resource::DeviceClass>(box));
  if (parts.plural == "devicetaintrules")
    model.taint_rules.put(name, share<resource::DeviceTaintRule>(box));
  if (parts.plural == "resourceslices") model.put_slice(name, share<resource::ResourceSlice>(box));
  if (parts.plural == "resourceclaims")
    model.put_claim(pod_key(parts.namespace_, name), share<resource::ResourceClaim>(box));
}

}  // namespace

const schema::Kind* watched_kind(std::string_view key) {
  const auto parts = objects::split_key(key);
  for (const auto* kind : watched_kinds())
    if (kind->plural == parts.plural && kind->group == parts.group) return kind;
  return nullptr;
}

store::ResourceFilter watched_resources() {
  store::ResourceFilter watched;
  for (const auto* kind : watched_kinds())
    watched.add(store::ResourceFilter::of(objects::prefix_of(*kind, {})));
  return watched;
}

SchedulerState SchedulerState::of(const objects::View& view, Profiles profiles) {
  SchedulerState state;
  state.profiles = std::move(profiles);
  LoadPosition start;
  state.load(view, start, SIZE_MAX);
  return state;
}

bool SchedulerState::load(const objects::View& view, LoadPosition& position, size_t bytes_max) {
  size_t bytes = 0;
  const objects::Quarantine quarantine(view, scheduler_component);
  const objects::Quarantine allocations(view, "device-allocations");
  for (; position.kind < watched_kinds().size(); ++position.kind) {
    const auto& kind = *watched_kinds()[position.kind];
    const std::string after = std::exchange(position.key, {});
    // Bypasses the cache, from which so many objects would evict everything else.
    view.snapshot().scan(objects::prefix_of(kind, {}), after, [&](const store::ObjectPtr& object) {
      // A quarantined claim keeps its devices, under a name that no pod can refer to.
      const bool hidden = quarantine.skips(object->key);
      if (hidden && kind.plural != "resourceclaims") return true;
      if (is_skipped(allocations.skipped(), object->key)) return true;
      const WorkMark mark = (hidden ? allocations : quarantine).mark(object->key);
      if (auto value = objects::decode(kind, *object); value.ok())
        see(hidden ? object->key + " (quarantined)" : object->key,
            std::make_shared<const schema::Box>(std::move(*value)), {});
      bytes += store::body_size(*object);
      if (bytes > bytes_max) position.key = object->key;
      return bytes <= bytes_max;
    });
    if (bytes > bytes_max) return false;
  }
  return true;
}

void SchedulerState::see(std::string_view key, const objects::BoxPtr& now_is, MonoTime now) {
  auto parts = objects::split_key(key);
  if (parts.plural == "pods") {
    if (now_is)
      see_pod(now_is->as<core::Pod>(), now);
    else
      pod_gone(pod_key(parts.namespace_, parts.name), now);
  } else if (parts.plural == "nodes") {
    bool differs =
        now_is ? cluster.put_node(now_is->as<core::Node>()) : cluster.remove_node(parts.name);
    if (differs) queue.activate(now);
  } else if (parts.plural == "namespaces") {
    if (!now_is)
      cluster.remove_namespace(parts.name);
    else if (cluster.put_namespace(parts.name, now_is->as<core::Namespace>().metadata.labels))
      queue.activate(now);
  } else if (parts.plural == "poddisruptionbudgets") {
    const auto name = pod_key(parts.namespace_, parts.name);
    cluster.budgets.erase(name);
    if (now_is) cluster.budgets[name] = budget_of(now_is->as<policy::PodDisruptionBudget>());
  } else if (parts.plural == "pushedimages") {
    cluster.pushed_images.put(pod_key(parts.namespace_, parts.name),
                              share<images::PushedImage>(now_is));
    queue.activate(now);
  } else if (watched_kind(key)) {
    see_storage(cluster.storage, parts, now_is);
    see_devices(cluster.devices, parts, now_is);
    queue.activate(now, Queue::PodSet::with_claims);
  }
}

void SchedulerState::see_pod(const core::Pod& pod, MonoTime now) {
  auto key = pod_key(pod.metadata.namespace_, pod.metadata.name);
  if (has_ended(pod)) return pod_gone(key, now);
  if (replacements_.see(key, &pod)) queue.activate(now);
  bool bound = !pod.spec.nodeName.empty();
  if (!bound && !waits_for_us(pod, profiles)) return pod_gone(key, now);
  auto cls = cluster.classes().of(pod);
  const auto* waited = queue.waiting_pod(key);
  const NodeName nominated = waited ? waited->nomination.node : NodeName();
  // The pod has given up room that was kept for it, or has replaced a bound pod with its name.
  const bool frees_room =
      waited ? !nominated.empty() &&
                   nominated != (bound ? pod.spec.nodeName : pod.status.nominatedNodeName)
             : !bound && cluster.knows(key);
  if (frees_room) queue.activate(now);
  if (!bound) {
    auto waiting = pending(pod, std::move(cls));
    keep_room(waiting);
    return queue.put(std::move(waiting));
  }
  const bool new_here = waited || !cluster.knows(key);
  const auto& started = pod.status.startTime;
  cluster.nominate(key, nullptr, {});
  const bool leaving = !pod.metadata.deletionTimestamp.is_zero();
  const bool changed = cluster.place(key, std::move(cls), pod.spec.nodeName, leaving,
                                     started.is_zero() ? INT64_MAX : started.unix_s());
  queue.drop(key);
  if (new_here || (changed && leaving))
    queue.activate(now, Queue::PodSet::depending_on_other_pods);
  else if (changed)  // it was resized or has other labels
    queue.activate(now);
}

// Makes the cluster agree with the nomination in the pod's status.
void SchedulerState::keep_room(const PendingPod& pod) {
  const auto key = pod_key(pod.namespace_, pod.name);
  const auto& [node, for_volumes] = pod.nomination;
  cluster.nominate(key, pod.cls, for_volumes ? NodeName() : node);
  if (for_volumes)
    cluster.place(key, pod.cls, node, false);
  else
    cluster.remove_pod(key);
}

void SchedulerState::pod_gone(const std::string& key, MonoTime now) {
  if (replacements_.see(key, nullptr)) queue.activate(now);
  const auto* waited = queue.waiting_pod(key);
  // The other members of a group may have waited because of this pod.
  const bool held_others =
      waited && (!waited->nomination.node.empty() || !waited->cls->group.empty());
  queue.drop(key);
  const bool was_nominated = cluster.nominate(key, nullptr, {});
  if (cluster.remove_pod(key) || was_nominated || held_others) queue.activate(now);
}

std::vector<PendingPod> SchedulerState::take(MonoTime now, size_t max) {
  auto batch = queue.take(now, max);
  replacements_.mark(batch, queue);
  return batch;
}

void SchedulerState::settle() {
  cluster.forget_assumed();
  for (const auto& pod : queue.take_tried()) keep_room(pod);
  queue.give_back();
}

}  // namespace shoal::scheduler
