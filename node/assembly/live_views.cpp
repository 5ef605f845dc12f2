// Answers requests for shoal.dev/v1alpha1, the live state of members and actors.

#include "actors/access/request/errors.hpp"
#include "actors/cluster/rules/no_leader.hpp"
#include "node/assembly/node.hpp"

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

}  // namespace

void Node::answer_peers(const api::Call& call, AnswerDone done) {
  cluster_->list_peers(document_to(std::move(done)));
}

void Node::answer_actors(const api::Call& call, AnswerDone done) {
  if (call.target.verb != api::Verb::remove)
    return cluster_->list_actors(document_to(std::move(done)));
  cluster_->kill_actor(call.target.name, Reply<shoal::Done>([done](Result<shoal::Done> killed) {
                         done(api::status_answer(killed.status(), {}));
                       }));
}

// Lists ask all nodes. A request for this node's own status needs no other node.
void Node::answer_raft(const api::Call& call, AnswerDone done) {
  if (call.target.name != options_.name) return cluster_->list_raft(document_to(std::move(done)));
  cluster_->raft_status(document_to(std::move(done)));
}

void Node::explain_no_leader(Reply<std::string> reply) {
  auto explain = [this, reply](const Result<raft::RaftStatus>& status) {
    if (!status.ok()) return reply.answer(status.status());
    const auto members = cluster_->members();
    std::set<NodeName> reached;
    for (const auto& [name, member] : members)
      if (cluster_->connected(name)) reached.insert(name);
    reply.answer(cluster::why_no_leader(members, status->membership, options_.name, reached));
  };
  replica::GetStatus ask{Reply<raft::RaftStatus>(explain)};
  if (refs_.raft.send(ask) != Delivery::accepted)
    ask.reply.answer(Status(Code::unavailable, "the log is busy"));
}

}  // namespace shoal::node
