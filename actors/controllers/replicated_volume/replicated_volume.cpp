#include "actors/controllers/replicated_volume/replicated_volume.hpp"

#include <algorithm>

#include "actors/cluster/rules/member.hpp"
#include "actors/controllers/replicated_volume/parts.hpp"

namespace shoal::controllers::replicated_volume {
namespace {

using Names = std::vector<ObjectName>;

struct VolumesByHandle {
  static constexpr std::string_view sources[] = {"/persistentvolumes/"};
  static VolumesByHandle derive(const View& view) {
    VolumesByHandle index;
    for (const auto& each : view.list<PersistentVolume>(""))
      if (const auto handle = handle_of(*each); !handle.empty())
        index.volumes[handle].push_back(each);
    return index;
  }
  std::map<std::string, std::vector<Typed<PersistentVolume>>> volumes;
};

template <class T>
ObjectName name_of(const std::string& name, const std::string& namespace_ = "") {
  return {&View::kind_of<T>(), namespace_, name};
}

std::optional<ObjectName> pending_claim(const ReplicatedVolume& data) {
  const auto* path = data.metadata.annotations.get(pending_claim_key);
  if (!path) return std::nullopt;
  const size_t slash = path->find('/');
  return name_of<Claim>(path->substr(slash + 1), path->substr(0, slash));
}

objects::Unit create_class() {
  storage::StorageClass made;
  made.metadata.name = pool_name;
  made.provisioner = driver_name;
  made.volumeBindingMode = "Immediate";
  made.allowVolumeExpansion = true;
  return objects::unit_of(objects::create_of(std::move(made)), "the pool can store data");
}

// There is one pool, and each of its reconciles sees the reservations of all earlier ones.
Plan reserve(const Space& space) {
  const ReplicatedVolume* oldest = nullptr;
  for (const auto& each : space.volumes)
    if (space.awaits_room(*each) &&
        (!oldest || each->metadata.creationTimestamp < oldest->metadata.creationTimestamp) &&
        space.refusal(*each).empty())
      oldest = &*each;
  if (!oldest) return {};
  ReplicatedVolume next = *oldest;
  next.status.reservedBytes = next.spec.bytes;
  return plan_of(objects::update_status_of(std::move(next)),
                 "reserve space for " + oldest->metadata.name);
}

// A node that lacks only the room or the memory for a disk can still mount volumes.
Plan label_replicas(const View& view, const StoragePool& pool) {
  Plan plan;
  for (const PoolNode& report : pool.status.nodes) {
    const auto node = view.get<core::Node>("", report.name);
    if (!node || has_writer_label(*node) == !report.lacksCeph) continue;
    // A worker may have the name of a former replica.
    if (cluster::members_of(view.snapshot())[report.name].worker) continue;
    core::Node next = *node;
    next.metadata.labels[writer_label] = "true";
    if (report.lacksCeph) next.metadata.labels.erase(writer_label);
    plan.units.push_back(objects::unit_of(objects::update_of(std::move(next)),
                                          "say whether " + report.name + " has Ceph"));
  }
  return plan;
}

Plan plan_pool(const View& view) {
  const auto space = view.derived<Space>();
  if (!space->pool) return {};
  StoragePool pool = *space->pool;
  const bool is_protected = std::erase(pool.metadata.finalizers, data_finalizer) > 0;
  if (is_protected && space->volumes.empty())
    return plan_of(objects::update_of(std::move(pool)), "the pool has no volumes");
  if (!is_protected && !space->volumes.empty() && !is_terminating(pool.metadata)) {
    pool.metadata.finalizers.emplace_back(data_finalizer);
    return plan_of(objects::update_of(std::move(pool)), "the pool has volumes");
  }
  if (!space->pool_problem().empty()) return {};
  Plan plan = label_replicas(view, pool);
  if (plan.empty() && !view.get<storage::StorageClass>("", pool_name))
    plan.units.push_back(create_class());
  for (auto& unit : reserve(*space).units) plan.units.push_back(std::move(unit));
  return plan;
}

bool is_unclaimed(const View& view, const ReplicatedVolume& data) {
  const auto name = pending_claim(data);
  if (!name || is_terminating(data.metadata) ||
      !persistent_volumes_of(view, data.metadata.name).empty())
    return false;
  const auto claim = view.get<Claim>(name->namespace_, name->name);
  return !claim || provisioned_name(*claim) != data.metadata.name ||
         !claim->spec.volumeName.empty() || view.derived<Space>()->is_lost(data);
}

void enqueue_related(const PersistentVolume& volume, Names& out) {
  if (handle_of(volume).empty()) return;
  out.push_back(name_of<ReplicatedVolume>(handle_of(volume)));
  out.push_back(name_of<PersistentVolume>(volume.metadata.name));
  if (const auto& claim = volume.spec.claimRef)
    out.push_back(name_of<Claim>(claim->name, claim->namespace_));
}

void enqueue_related(const View& view, const ReplicatedVolume& data, Names& out) {
  out.push_back(name_of<ReplicatedVolume>(data.metadata.name));
  if (const auto claim = pending_claim(data)) out.push_back(*claim);
  for (const auto& volume : persistent_volumes_of(view, data.metadata.name))
    enqueue_related(*volume, out);
}

void on_persistent_volume(const ObjectChange& seen, const View&, Names& out) {
  for (const auto& box : {seen.before, seen.after})
    if (box) enqueue_related(box->as<PersistentVolume>(), out);
}

void on_claim(const ObjectChange& seen, const View& view, Names& out) {
  for (const auto& box : {seen.before, seen.after}) {
    if (!box) continue;
    const auto& claim = box->as<Claim>();
    if (const auto data = view.get<ReplicatedVolume>("", provisioned_name(claim)))
      enqueue_related(view, *data, out);
    if (const auto volume = view.get<PersistentVolume>("", claim.spec.volumeName))
      enqueue_related(*volume, out);
  }
}

void on_replicated_volume(const ObjectChange& seen, const View& view, Names& out) {
  const auto& data = (seen.after ? seen.after : seen.before)->as<ReplicatedVolume>();
  out.push_back(name_of<StoragePool>(pool_name));
  enqueue_related(view, data, out);
  if (!seen.before ||
      seen.before->as<ReplicatedVolume>().status.reservedBytes == data.status.reservedBytes)
    return;
  const auto space = view.derived<Space>();  // the pool may be full now
  for (const auto& each : space->volumes)
    if (space->awaits_room(*each)) enqueue_related(view, *each, out);
}

void on_class(const ObjectChange& seen, const View& view, Names& out) {
  out.push_back(name_of<StoragePool>(pool_name));
  enqueue_unbound_claims(seen, view, out);
}

// Most changes of the pool only report its health.
void on_pool(const ObjectChange& seen, const View& view, Names& out) {
  const auto essence = [](const objects::BoxPtr& box) {
    const auto& pool = box->as<StoragePool>();
    return std::tuple(pool.spec.id, pool.status.id, pool.status.capacityBytes,
                      std::ranges::count(pool.status.disks, true, &PoolDisk::up));
  };
  if (seen.before && seen.after && essence(seen.before) == essence(seen.after)) return;
  enqueue_unbound_claims(seen, view, out);
  for (const auto& data : view.list<ReplicatedVolume>("")) enqueue_related(view, *data, out);
  for (const auto& volume : view.list<PersistentVolume>("")) enqueue_related(*volume, out);
}

void on_pod(const ObjectChange& seen, const View& view, Names& out) {
  for (const auto& box : {seen.before, seen.after}) {
    if (!box) continue;
    const auto& pod = box->as<core::Pod>();
    for (const auto& each : pod.spec.volumes) {
      const std::string name = claim_of(pod, each);
      if (name.empty()) continue;
      const auto claim = view.get<Claim>(pod.metadata.namespace_, name);
      const auto volume = claim ? bound_volume(view, *claim) : Typed<PersistentVolume>();
      if (volume && !handle_of(*volume).empty())
        out.push_back(name_of<ReplicatedVolume>(handle_of(*volume)));
    }
  }
}

void on_node(const ObjectChange& seen, const View& view, Names& out) {
  const auto state = [](const objects::BoxPtr& box) {
    return std::pair(box && is_alive(box->as<core::Node>()),
                     box && has_writer_label(box->as<core::Node>()));
  };
  if (state(seen.before) == state(seen.after)) return;
  out.push_back(name_of<StoragePool>(pool_name));
  for (const auto& data : view.list<ReplicatedVolume>(""))
    out.push_back(name_of<ReplicatedVolume>(data->metadata.name));
}

}  // namespace

std::vector<Typed<PersistentVolume>> persistent_volumes_of(const View& view,
                                                           const std::string& handle) {
  const auto index = view.derived<VolumesByHandle>();
  const auto found = index->volumes.find(handle);
  if (found == index->volumes.end()) return {};
  return found->second;
}

Typed<Claim> bound_claim(const View& view, const PersistentVolume& volume) {
  const auto& reference = volume.spec.claimRef;
  const auto claim =
      reference ? view.get<Claim>(reference->namespace_, reference->name) : Typed<Claim>();
  return claim && claim->spec.volumeName == volume.metadata.name && is_reserved_for(volume, *claim)
             ? claim
             : Typed<Claim>();
}

Typed<PersistentVolume> bound_volume(const View& view, const Claim& claim) {
  const auto volume = view.get<PersistentVolume>("", claim.spec.volumeName);
  return volume && is_reserved_for(*volume, claim) ? volume : Typed<PersistentVolume>();
}

}  // namespace shoal::controllers::replicated_volume

namespace shoal::controllers {

std::vector<const schema::Kind*> ReplicatedVolumeController::primaries() {
  using namespace replicated_volume;
  return {&View::kind_of<Claim>(), &View::kind_of<PersistentVolume>(),
          &View::kind_of<ReplicatedVolume>(), &View::kind_of<StoragePool>()};
}

objects::Plan ReplicatedVolumeController::reconcile(const Observed& observed,
                                                    const Inputs& inputs) {
  using namespace replicated_volume;
  const auto& [view, object] = observed;
  const auto box = view.get(*object.kind, object.namespace_, object.name);
  if (!box) return {};
  if (box->is<Claim>()) return plan_claim(view, box->as<Claim>(), inputs.now);
  if (box->is<PersistentVolume>()) return plan_persistent_volume(view, box->as<PersistentVolume>());
  if (box->is<StoragePool>()) return plan_pool(view);
  const auto& data = box->as<ReplicatedVolume>();
  if (!is_unclaimed(view, data)) return plan_writer(view, data, inputs);
  return plan_of(objects::remove_unchanged(*object.kind, data.metadata), "no claim waits for it");
}

std::vector<Watch> ReplicatedVolumeController::watches() {
  using namespace replicated_volume;
  return {watch<Claim>(on_claim),
          watch<PersistentVolume>(on_persistent_volume),
          watch<ReplicatedVolume>(on_replicated_volume),
          watch<StoragePool>(on_pool),
          watch<storage::StorageClass>(on_class),
          watch<core::Pod>(on_pod),
          watch<core::Node>(on_node)};
}

}  // namespace shoal::controllers
