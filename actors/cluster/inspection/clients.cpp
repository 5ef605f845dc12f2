#include "actors/cluster/inspection/clients.hpp"

#include "actors/cluster/inspection/skip.hpp"
#include "actors/cluster/inspection/views.hpp"
#include "actors/cluster/membership/removal.hpp"
#include "actors/cluster/membership/tokens.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::cluster {
namespace {

void propose(const ClusterContextPtr& cluster, const Bytes& payload, const Reply<Bytes>& reply) {
  auto transaction = log::decode_transaction(payload);
  if (!transaction.ok()) return reply.answer(transaction.status());
  replica::Propose message;
  message.transaction = std::move(*transaction);
  message.timeout = client_timeout;
  message.reply = Reply<store::Outcome>([reply](const Result<store::Outcome>& outcome) {
    reply.answer(outcome.ok() ? Result<Bytes>(encode(*outcome)) : outcome.status());
  });
  // If this fails, the reply is destroyed and reports the error.
  (void)cluster->setup.proposer.send(std::move(message));
}

void serve_rotation(const ClusterContextPtr& cluster, const Bytes& step,
                    const Reply<Bytes>& reply) {
  if (!cluster->setup.rotate)
    return reply.answer(Status(Code::conflict, "a witness has no keys; ask another node"));
  cluster->setup.rotate(std::string(step.view()), reply);
}

Result<Bytes> answer_kubeconfig(const ClusterContext& cluster, const Bytes& request) {
  if (!cluster.setup.kubeconfig)
    return Status(Code::conflict, "a witness has no API; ask another node");
  SHOAL_ASSIGN(const auto text, cluster.setup.kubeconfig(request.view()));
  return Bytes::copy(text);
}

Result<Bytes> answer_kill(const ClusterContext& cluster, const Bytes& node) {
  if (node.view() != cluster.name() || !cluster.setup.kill_process)
    return Status(Code::conflict, "the request has reached " + cluster.name() +
                                      ", which cannot kill the process of that node");
  log_warning("process_killed_on_request");
  cluster.setup.kill_process();
  return Bytes();
}

void serve_raft_status(const ClusterContextPtr& cluster, const Reply<Bytes>& reply) {
  raft_status(cluster, Reply<std::string>([reply](const Result<std::string>& item) {
                reply.answer(item.ok() ? Result<Bytes>(Bytes::copy(*item)) : item.status());
              }));
}

// The link grants the credit of the frame again when the request has been answered.
Reply<Bytes> reply_over_link(const ClusterContextPtr& cluster, const NodeName& to, Frame frame) {
  frame.payload = {};
  return Reply<Bytes>([cluster, to, frame = std::move(frame)](Result<Bytes> answer) {
    cluster->respond(to, frame, std::move(answer), LinkClass::control);
  });
}

}  // namespace

void answer_raft_status(const ClusterContextPtr& cluster, const NodeName& to, const Frame& frame) {
  serve_raft_status(cluster, reply_over_link(cluster, to, frame));
}

void serve_client(const ClusterContextPtr& cluster, const NodeName& client, Frame frame) {
  auto type = peer_frame(frame.type);
  if (frame.kind != FrameKind::request || !type) return;
  serve_request(cluster, client, *type, frame.payload, reply_over_link(cluster, client, frame));
}

void serve_request(const ClusterContextPtr& cluster, const std::string& client, PeerFrame type,
                   const Bytes& payload, Reply<Bytes> reply) {
  switch (type) {
    case PeerFrame::propose:
      return propose(cluster, payload, reply);
    case PeerFrame::raft_status:
      return serve_raft_status(cluster, reply);
    case PeerFrame::snapshot_read:
      return read_snapshot(cluster, client, payload, reply);
    case PeerFrame::skip:
      return serve_skip(cluster, payload, reply);
    case PeerFrame::remove_member:
      return serve_removal(cluster, payload, reply);
    case PeerFrame::rotate:
      return serve_rotation(cluster, payload, reply);
    case PeerFrame::join_tokens:
      return serve_tokens(cluster, payload, reply);
    case PeerFrame::kubeconfig:
      return reply.answer(answer_kubeconfig(*cluster, payload));
    case PeerFrame::kill_process:
      return reply.answer(answer_kill(*cluster, payload));
    case PeerFrame::members:
    case PeerFrame::addresses:
    case PeerFrame::program:
    case PeerFrame::raft:
    case PeerFrame::submit:
    case PeerFrame::snapshot_chunk:
    case PeerFrame::snapshot_feed:
    case PeerFrame::observation:
    case PeerFrame::disk:
    case PeerFrame::status:
    case PeerFrame::actor_tree:
    case PeerFrame::actor_kill:
    case PeerFrame::pod_usage:
    case PeerFrame::state_hashes:
    case PeerFrame::changes:
    case PeerFrame::read_index:
    case PeerFrame::relay:
      return reply.answer(Status(Code::forbidden, "only nodes may send this message"));
  }
}

}  // namespace shoal::cluster
