#include "actors/cluster/inspection/clients.hpp"

#include "actors/cluster/admin/requests.hpp"
#include "actors/cluster/inspection/skip.hpp"
#include "actors/cluster/inspection/views.hpp"
#include "actors/cluster/membership/removal.hpp"
#include "actors/cluster/membership/tokens.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::cluster {
namespace {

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
  void operator()(const ListTokens& m) const { serve_tokens(cluster, m); }
  void operator()(const RevokeToken& m) const { serve_tokens(cluster, m); }

  void operator()(const RemoveMember& m) const {
    if (cluster->witness())
      return m.reply.answer(Status(Code::unavailable, "this is a witness; ask a node"));
    remove_member(*cluster, m.name, m.running ? Removal::leaves : Removal::gone, m.reply);
  }

  void operator()(const keys::Rotate& m) const {
    if (!cluster->setup.keys_actor)
      return m.reply.answer(Status(Code::conflict, "a witness has no keys; ask another node"));
    // If this fails, the reply is destroyed and reports the error.
    (void)cluster->setup.keys_actor.send(m);
  }

  void operator()(const IssueKubeconfig& m) const {
    if (!cluster->setup.kubeconfig)
      return m.reply.answer(Status(Code::conflict, "a witness has no API; ask another node"));
    auto text = cluster->setup.kubeconfig(m.lifetime_s, m.server);
    m.reply.answer(text.ok() ? Result<Kubeconfig>(Kubeconfig{std::move(*text)}) : text.status());
  }

  void operator()(const KillProcess& m) const {
    if (m.node != cluster->name() || !cluster->setup.kill_process)
      return m.reply.answer(
          Status(Code::conflict, "the request has reached " + cluster->name() +
                                     ", which cannot kill the process of that node"));
    log_warning("process_killed_on_request");
    cluster->setup.kill_process();
    m.reply.answer(Done{});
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
  if (frame.target != admin_target)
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
  std::visit(AdminAnswers{cluster, client}, std::move(*request));
}

}  // namespace shoal::cluster
