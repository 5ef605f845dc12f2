// The rules for the volumes of a worker.

#include "actors/controllers/persistent_volume/local_path.hpp"
#include "actors/controllers/replicated/attachment.hpp"
#include "node/workers/writes/rules/kind_rules.hpp"
#include "schema/kinds/core/persistent_volume.hpp"

namespace shoal::workers {

// The node authorizer has found a pod of the node that uses the claim.
Reason claim_rule(const Write& write) {
  const auto& next = write.next<core::PersistentVolumeClaim>().status;
  const auto& claim = write.old->as<core::PersistentVolumeClaim>();
  const auto volume = write.by.view.get<core::PersistentVolume>("", claim.spec.volumeName);
  auto expanded = claim.status;
  if (volume) expanded.capacity = volume->spec.capacity;
  expanded.allocatedResourceStatuses.erase("storage");
  bool is_pending = false;
  std::erase_if(expanded.conditions, [&](const auto& condition) {
    is_pending |= condition.type == "FileSystemResizePending";
    return condition.type == "FileSystemResizePending" || condition.type == "Resizing";
  });
  return is_pending && next == expanded ? "" : "can only finish the expansion of a claim";
}

Reason volume_rule(const Write& write) {
  const auto& old = write.old->as<core::PersistentVolume>();
  const objects::Plan plan = controllers::awaits_deletion(old) ? controllers::finish_deletion(old)
                                                               : controllers::finish_creation(old);
  const auto& expected = plan.units.at(0).operations.at(0).object.as<core::PersistentVolume>();
  return write.next<core::PersistentVolume>() == expected
             ? ""
             : "can only report that it has created or deleted the folder of a volume";
}

// The report must be the decision of an honest node that has what the report claims.
Reason writer_rule(const Write& write) {
  using namespace replicated;
  const auto& old = write.old->as<ReplicatedVolume>();
  const auto& next = write.next<ReplicatedVolume>().status;
  const auto follows_from = [&](const std::optional<Attachment>& attachment) {
    const NodeDecision decision = decide_on_node(write.by.node, &old, attachment, next.problem);
    return decision.step == NodeStep::report && decision.status == next;
  };
  const std::string& client = next.writer.client;
  const Attachment claimed{old.metadata.uid,
                           old.status.writer.epoch,
                           client,
                           next.fileSystemBytes,
                           std::clamp(next.usedPercent, 0, 100),
                           next.stalled};
  if (!follows_from(claimed) && !follows_from(std::nullopt))
    return "can only report the next step of its attachment";
  if (next.fileSystemBytes < 0 || next.fileSystemBytes > next.reservedBytes)
    return "cannot report a file system that does not fit into the volume";
  if (client == old.status.writer.client) return "";
  // Ceph will block this address.
  const auto address = parse_ipv4(client.substr(0, client.find(':')));
  return address ? other_owner(write.by, {*address, 32}, true) : "must report an IP address";
}

}  // namespace shoal::workers
