#include "actors/cluster/inspection/held_actor.hpp"

#include "actors/cluster/inspection/gather.hpp"
#include "storage/replica/skip.hpp"

namespace shoal::cluster {
namespace {

Result<bool> propose_skip(const ClusterContext& cluster, LogIndex index,
                          const std::vector<ReplicaPosition>& reachable) {
  if (is_skipped(reachable)) return false;  // this node will reach the record, too
  SHOAL_TRY(may_skip(index, reachable));
  SHOAL_ASSIGN(auto transaction, log::encode(replica::skip_of(index)));
  if (!cluster.submit({std::move(transaction)}))
    return Status(Code::unavailable, "there is no leader yet: try again in a few seconds");
  return false;
}

}  // namespace

void ask_positions(const ClusterContextPtr& cluster, LogIndex entry,
                   std::function<void(std::vector<ReplicaPosition>)> done) {
  gather(cluster, cluster->directory.group(), GetNodeStatus{.entry = entry},
         [cluster, entry, done = std::move(done)](const std::map<NodeName, NodeStatus>& answers) {
           const auto& disk = *cluster->setup.disk;
           std::vector<ReplicaPosition> all{{cluster->name(), cluster->setup.self.id,
                                             disk.store().applied(), disk.held_at(),
                                             cluster->witness(), disk.is_skipping(entry)}};
           for (const auto& [name, status] : answers) {
             const auto member = cluster->directory.find(name);
             if (member)
               all.push_back({name, status.member, status.applied, status.held_at, member->witness,
                              status.skips_entry});
           }
           done(std::move(all));
         });
}

void serve_skip(const ClusterContextPtr& cluster, const SkipEntry& request) {
  const auto& reply = request.reply;
  if (cluster->witness())
    return reply.answer(Status(Code::unavailable, "this is a witness; ask a node"));
  if (cluster->snapshot().skipped(request.index)) return reply.answer(true);
  ask_positions(cluster, request.index, [cluster, request](std::vector<ReplicaPosition> reachable) {
    request.reply.answer(propose_skip(*cluster, request.index, reachable));
  });
}

}  // namespace shoal::cluster
