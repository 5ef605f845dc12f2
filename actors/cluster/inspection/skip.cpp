#include "actors/cluster/inspection/skip.hpp"

#include "actors/cluster/inspection/gather.hpp"
#include "actors/cluster/inspection/views.hpp"
#include "storage/replica/skip.hpp"

namespace shoal::cluster {
namespace {

Result<Bytes> propose_skip(const Core& core, LogIndex index,
                           const std::vector<ReplicaPosition>& reachable) {
  SHOAL_TRY(may_skip(index, reachable));
  SHOAL_ASSIGN(auto transaction, log::encode(replica::skip_of(index)));
  if (!core.submit({std::move(transaction)}))
    return Status(Code::unavailable, "there is no leader yet: try again in a few seconds");
  return Bytes::copy("p");
}

}  // namespace

void ask_positions(const CorePtr& core, std::function<void(std::vector<ReplicaPosition>)> done) {
  gather(
      core, PeerFrame::status, LinkClass::control,
      [core, done = std::move(done)](const std::map<NodeName, Bytes>& answers) {
        const auto& disk = *core->setup.disk;
        std::vector<ReplicaPosition> all{{core->name(), core->setup.self.id, disk.store().applied(),
                                          disk.held_at(), core->witness()}};
        for (const auto& [name, answer] : answers) {
          const auto status = decode_node_status(answer);
          const auto member = core->directory.find(name);
          if (status.ok() && member && !member->edge)
            all.push_back(
                {name, status->member, status->applied, status->held_at, member->witness});
        }
        done(std::move(all));
      });
}

void serve_skip(const CorePtr& core, const Bytes& request, Reply<Bytes> reply) {
  const auto answer = [reply](Result<Bytes> said) { reply.answer(std::move(said)); };
  const auto index = decode_skip(request);
  if (!index.ok()) return answer(index.status());
  if (core->witness()) return answer(Status(Code::unavailable, "this is a witness; ask a node"));
  if (core->edge()) return answer(no_replica_here());
  if (core->snapshot().skipped(*index)) return answer(Bytes());
  ask_positions(core,
                [core, answer, index = *index](const std::vector<ReplicaPosition>& reachable) {
                  answer(propose_skip(*core, index, reachable));
                });
}

}  // namespace shoal::cluster
