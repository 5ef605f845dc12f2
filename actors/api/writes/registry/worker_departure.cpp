#include "actors/api/writes/registry/worker_departure.hpp"

#include "actors/cluster/rules/former_member.hpp"
#include "schema/kinds/core/node.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::api {

void plan_departure(const objects::View& view, const schema::Box& removed, PlannedWrite& planned) {
  if (!removed.is<core::Node>()) return;
  const std::string& name = removed.as<core::Node>().metadata.name;
  const auto record = view.snapshot().get(cluster::member_key(name));
  if (!record) return;
  const auto member = cluster::decode_member(store::body_of(*record));
  if (!member.ok() || !member->worker) {
    planned.warnings.push_back(name + " stays a member of the cluster, and registers again if it " +
                               "runs; to remove it, run `shoal node remove " + name + "`");
    return;
  }
  cluster::put_removal(planned.transaction, *record, member->pod_cidr);
  planned.transaction.records.push_back(cluster::close_origin(view.snapshot(), name));
}

}  // namespace shoal::api
