#include "actors/api/writes/registry/worker_departure.hpp"

#include "actors/api/access/request/errors.hpp"
#include "actors/cluster/rules/former_member.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::api {
namespace {

// `kubectl drain` leaves the pods of DaemonSets and static pods, which no other node takes over.
bool awaits_drain(const core::Pod& pod) {
  if (pod.status.phase == "Succeeded" || pod.status.phase == "Failed") return false;
  if (pod.metadata.annotations.get("kubernetes.io/config.mirror")) return false;
  return std::ranges::none_of(pod.metadata.ownerReferences, [](const auto& owner) {
    return owner.kind == "DaemonSet" && owner.controller.value_or(false);
  });
}

}  // namespace

Status plan_departure(const objects::View& view, const schema::Box& removed,
                      PlannedWrite& planned) {
  if (!removed.is<core::Node>()) return {};
  const std::string& name = removed.as<core::Node>().metadata.name;
  const auto record = view.snapshot().get(cluster::member_key(name));
  if (!record) return {};
  const auto member = cluster::decode_member(store::body_of(*record));
  if (!member.ok() || !member->worker) {
    planned.warnings.push_back(name + " stays a member of the cluster, and registers again if it " +
                               "runs; to remove it, run `shoal node remove " + name + "`");
    return {};
  }
  if (!member->dead) {
    const auto pods = view.by_index<core::Pod>("node", name);
    if (std::ranges::any_of(pods, [](const auto& pod) { return awaits_drain(*pod); }))
      return conflict({"", "nodes", "Node"}, name,
                      "this worker is alive and has pods, and deleting its Node would remove it "
                      "from the cluster for good; drain it or shut it down first");
    planned.transaction.preconditions.push_back(
        log::precondition::PlacementSequence{name, view.snapshot().placement_sequence(name)});
  }
  cluster::put_removal(planned.transaction, *record, member->pod_cidr);
  planned.transaction.records.push_back(cluster::close_origin(view.snapshot(), name));
  return {};
}

}  // namespace shoal::api
