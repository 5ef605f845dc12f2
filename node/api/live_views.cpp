#include "node/api/live_views.hpp"

#include <set>

#include "actors/access/request/errors.hpp"
#include "actors/cluster/rules/no_leader.hpp"

namespace shoal::node {
namespace {

using AnswerDone = std::function<void(api::Answer)>;

Reply<std::string> document_to(AnswerDone done) {
  return Reply<std::string>([done](Result<std::string> text) {
    if (!text.ok()) return done(api::status_answer(text.status(), {}));
    api::Answer answer;
    answer.body = std::move(*text);
    done(std::move(answer));
  });
}

void answer_actors(cluster::Cluster& cluster, const api::Call& call, AnswerDone done) {
  if (call.target.verb != api::Verb::remove)
    return cluster.list_actors(document_to(std::move(done)));
  const auto answer = [done](Result<Done> killed) {
    done(api::status_answer(killed.status(), {}));
  };
  cluster.kill_actor(call.target.name, Reply<Done>(answer));
}

std::string explain_no_leader(const cluster::Cluster& cluster, const raft::Membership& membership,
                              const NodeName& self) {
  const auto members = cluster.members();
  std::set<NodeName> reached;
  for (const auto& [name, member] : members)
    if (cluster.connected(name)) reached.insert(name);
  return cluster::why_no_leader(members, membership, self, reached);
}

}  // namespace

void add_live_views(api::ApiSetup& setup, cluster::Cluster& cluster, const NodeName& self) {
  setup.actors = std::bind_front(answer_actors, std::ref(cluster));
  setup.peers = [&cluster](const api::Call&, AnswerDone done) {
    cluster.list_peers(document_to(std::move(done)));
  };
  // Lists ask all nodes. A request for this node's own status needs no other node.
  setup.raft_statuses = [&cluster, self](const api::Call& call, AnswerDone done) {
    if (call.target.name != self) return cluster.list_raft(document_to(std::move(done)));
    cluster.raft_status(document_to(std::move(done)));
  };
  setup.why_no_leader = [&cluster, self, raft = setup.raft](Reply<std::string> reply) {
    const auto explain = [&cluster, self, reply](const Result<raft::RaftStatus>& status) {
      if (!status.ok()) return reply.answer(status.status());
      reply.answer(explain_no_leader(cluster, status->membership, self));
    };
    replica::GetStatus ask{Reply<raft::RaftStatus>(explain)};
    if (raft.send(ask) != Delivery::accepted)
      ask.reply.answer(Status(Code::unavailable, "the log is busy"));
  };
}

}  // namespace shoal::node
