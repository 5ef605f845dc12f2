#include "actors/cluster/inspection/clients.hpp"

#include "actors/cluster/admin/requests.hpp"
#include "actors/cluster/context/peer_comparison.hpp"
#include "actors/cluster/inspection/held_actor.hpp"
#include "actors/cluster/inspection/views.hpp"
#include "actors/cluster/membership/member_changes.hpp"
#include "actors/cluster/membership/tokens.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/view.hpp"

namespace shoal::cluster {
namespace {

std::string why_not_ready(const ClusterContext& cluster) {
  if (cluster.witness())  // it has no Node
    return cluster.linked_replicas().empty() ? "it is connected to no replica" : "";
  const objects::View view(cluster.snapshot(), std::make_shared<objects::Cache>());
  if (const auto node = view.get<core::Node>("", cluster.name()))
    for (const auto& condition : node->status.conditions)
      if (condition.type == "Ready")
        return condition.status == "True" ? "" : "it is not Ready: " + condition.message;
  return "it has not reported its state";
}

// Root on a worker has no rights in the cluster.
bool is_for_any_node(const AdminMail& request) {
  return std::holds_alternative<GetRaftReport>(request) ||
         std::holds_alternative<GetReadiness>(request) ||
         std::holds_alternative<KillProcess>(request);
}

Status refusal_of_worker(const ClusterContext& cluster) {
  const auto linked = cluster.linked_replicas();
  return {Code::forbidden, cluster.name() +
                               " is a worker and has no keys; run the command on a replica" +
                               (linked.empty() ? "" : ", such as " + *linked.begin()) +
                               ", or give it the kubeconfig of an administrator with --kubeconfig"};
}

struct AdminAnswers {
  const ClusterContextPtr& cluster;
  const std::string& client;

  void operator()(replica::Propose m) const {
    m.timeout = client_timeout;
    // If this fails, the reply is destroyed and reports the error.
    (void)cluster->setup.proposer.send(std::move(m));
  }
  void operator()(const GetRaftReport& m) const { report_raft(cluster, m.reply); }
  void operator()(const ReadSnapshot& m) const { read_snapshot(cluster, client, m); }
  void operator()(const SkipEntry& m) const { serve_skip(cluster, m); }
  void operator()(const CreateToken& m) const { serve_tokens(cluster, m); }
  void operator()(const ImportToken& m) const { serve_tokens(cluster, m); }
  void operator()(const ListTokens& m) const { serve_tokens(cluster, m); }
  void operator()(const RevokeToken& m) const { serve_tokens(cluster, m); }

  void operator()(const RemoveMember& m) const {
    if (cluster->witness())
      return m.reply.answer(Status(Code::unavailable, "this is a witness; ask a node"));
    remove_member(*cluster, m.name, m.running ? Removal::leaves : Removal::gone, m.reply);
  }

  void operator()(const PromoteMember& m) const { promote_worker(cluster, m.name, m.reply); }
  void operator()(const GetReadiness& m) const {
    m.reply.answer(Readiness{cluster->worker(), why_not_ready(*cluster)});
  }

  void operator()(const keys::Rotate& m) const {
    if (!cluster->setup.keys_actor)
      return m.reply.answer(Status(Code::conflict, "a witness has no keys; ask another node"));
    if (const Status clock = cluster->setup.comparison->check_clock(); !clock.ok())
      return m.reply.answer(clock);
    // If this fails, the reply is destroyed and reports the error.
    (void)cluster->setup.keys_actor.send(m);
  }

  void operator()(const IssueKubeconfig& m) const {
    if (!cluster->setup.kubeconfig)
      return m.reply.answer(Status(Code::conflict, "a witness has no API; ask another node"));
    const bool is_translated = m.for_outside && m.server.empty();
    auto text = cluster->setup.kubeconfig(
        m.lifetime_s, is_translated ? cluster->setup.self.nat_address : m.server);
    m.reply.answer(text.ok() ? Result<Kubeconfig>(Kubeconfig{std::move(*text)}) : text.status());
  }

  void operator()(const KillProcess& m) const {
    const KillOwnProcess kill{m.reply};
    if (m.node == cluster->name()) return answer_inspection(cluster, kill);
    // The API port of a worker leads to a replica.
    if (cluster->setup.self.has_replica() && cluster->directory.is_worker(m.node))
      return cluster->inspect(m.node, kill, view_deadline);
    m.reply.answer(Status(Code::conflict, "the request has reached " + cluster->name() +
                                              ", which cannot kill the process of that node"));
  }
};

}  // namespace

void serve_client(const ClusterContextPtr& cluster, const NodeName& client, Frame frame) {
  if (frame.kind != FrameKind::request) return;
  const Bytes payload = std::exchange(frame.payload, {});
  // The link grants the credit of the frame again when the request has been answered.
  const Reply<Bytes> reply([cluster, client, frame](Result<Bytes> answer) {
    cluster->respond(client, frame, std::move(answer), LinkClass::control);
  });
  if (frame.target != link::admin_target)
    return reply.answer(Status(Code::forbidden, "only nodes may send to " + frame.target));
  serve_request(cluster, client, std::nullopt, payload, reply);
}

void serve_request(const ClusterContextPtr& cluster, const std::string& client,
                   std::optional<std::string_view> name, const Bytes& payload,
                   const Reply<Bytes>& reply) {
  auto request = from_remote<AdminMail>({payload, reply});
  if (!request.ok()) return reply.answer(request.status());
  if (name && *name != request_name(*request))
    return reply.answer(
        Status(Code::bad_request,
               "send this request to " + std::string(admin_path) + request_name(*request)));
  if (cluster->worker() && !is_for_any_node(*request))
    return reply.answer(refusal_of_worker(*cluster));
  std::visit(AdminAnswers{cluster, client}, std::move(*request));
}

}  // namespace shoal::cluster
