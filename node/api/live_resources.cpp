#include "node/api/live_resources.hpp"

#include <set>

#include "actors/cluster/rules/no_leader.hpp"
#include "schema/base/actor_path.hpp"

namespace shoal::api {
namespace {

using AnswerDone = std::function<void(Answer)>;

void answer_actors(cluster::Cluster& cluster, const Call& call, AnswerDone done) {
  if (call.target.verb != Verb::remove) {
    const std::string under = call.target.name.empty()
                                  ? std::string(query_value(call.query, "under"))
                                  : actor_path(call.target.name);
    return cluster.list_actors(under, document_to(std::move(done)));
  }
  const auto answer = [done](Result<Done> killed) { done(status_answer(killed.status(), {})); };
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

class ClusterResources final : public LiveResources {
 public:
  ClusterResources(cluster::Cluster& cluster, Ref<replica::RaftMail> raft, NodeName self)
      : cluster_(cluster), raft_(std::move(raft)), self_(std::move(self)) {}

  bool serves(std::string_view plural) const override {
    return plural == "actors" || plural == "peers" || plural == "raftstatuses";
  }

  void answer(const Call& call, AnswerDone done) override {
    if (call.target.plural == "actors") return answer_actors(cluster_, call, std::move(done));
    const auto reply = document_to(std::move(done));
    if (call.target.plural == "peers") return cluster_.list_peers(reply);
    // Lists ask all nodes. A request for this node's own status needs no other node.
    call.target.name == self_ ? cluster_.raft_status(reply) : cluster_.list_raft(reply);
  }

  void why_no_leader(Reply<std::string> reply) override {
    const auto explain = [&cluster = cluster_, self = self_,
                          reply](const Result<raft::RaftStatus>& status) {
      if (!status.ok()) return reply.answer(status.status());
      reply.answer(explain_no_leader(cluster, status->membership, self));
    };
    replica::GetStatus ask{Reply<raft::RaftStatus>(explain)};
    if (raft_.send(ask) != Delivery::accepted)
      ask.reply.answer(Status(Code::unavailable, "the log is busy"));
  }

 private:
  cluster::Cluster& cluster_;
  const Ref<replica::RaftMail> raft_;
  const NodeName self_;
};

}  // namespace

Reply<std::string> document_to(AnswerDone done) {
  return Reply<std::string>([done](Result<std::string> text) {
    if (!text.ok()) return done(status_answer(text.status(), {}));
    Answer answer;
    answer.body = std::move(*text);
    done(std::move(answer));
  });
}

std::shared_ptr<LiveResources> make_live_resources(cluster::Cluster& cluster,
                                                   Ref<replica::RaftMail> raft, NodeName self) {
  return std::make_shared<ClusterResources>(cluster, std::move(raft), std::move(self));
}

}  // namespace shoal::api
