#include "actors/cluster/inspection/skip.hpp"

#include "actors/cluster/inspection/gather.hpp"
#include "actors/cluster/inspection/views.hpp"
#include "storage/replica/skip.hpp"

namespace shoal::cluster {
namespace {

Result<Bytes> propose_skip(const ClusterContext& cluster, LogIndex index,
                           const std::vector<ReplicaPosition>& reachable) {
  SHOAL_TRY(may_skip(index, reachable));
  SHOAL_ASSIGN(auto transaction, log::encode(replica::skip_of(index)));
  if (!cluster.submit({std::move(transaction)}))
    return Status(Code::unavailable, "there is no leader yet: try again in a few seconds");
  return Bytes::copy("p");
}

}  // namespace

void ask_positions(const ClusterContextPtr& cluster,
                   std::function<void(std::vector<ReplicaPosition>)> done) {
  gather(
      cluster, PeerFrame::status, LinkClass::control,
      [cluster, done = std::move(done)](const std::map<NodeName, Bytes>& answers) {
        const auto& disk = *cluster->setup.disk;
        std::vector<ReplicaPosition> all{{cluster->name(), cluster->setup.self.id,
                                          disk.store().applied(), disk.held_at(),
                                          cluster->witness()}};
        for (const auto& [name, answer] : answers) {
          const auto status = decode_node_status(answer);
          const auto member = cluster->directory.find(name);
          if (status.ok() && member && !member->edge)
            all.push_back(
                {name, status->member, status->applied, status->held_at, member->witness});
        }
        done(std::move(all));
      });
}

void serve_skip(const ClusterContextPtr& cluster, const Bytes& request, Reply<Bytes> reply) {
  const auto answer = [reply](Result<Bytes> reported) { reply.answer(std::move(reported)); };
  const auto index = decode_skip(request);
  if (!index.ok()) return answer(index.status());
  if (cluster->witness()) return answer(Status(Code::unavailable, "this is a witness; ask a node"));
  if (cluster->edge()) return answer(no_replica_here());
  if (cluster->snapshot().skipped(*index)) return answer(Bytes());
  ask_positions(cluster,
                [cluster, answer, index = *index](const std::vector<ReplicaPosition>& reachable) {
                  answer(propose_skip(*cluster, index, reachable));
                });
}

}  // namespace shoal::cluster
