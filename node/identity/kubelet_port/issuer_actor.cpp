#include "node/identity/kubelet_port/issuer_actor.hpp"

#include "actors/api/access/auth/caller.hpp"
#include "actors/api/server/kubelet_responder.hpp"
#include "actors/api/writes/registry/service_ranges.hpp"
#include "actors/cluster/context/request_quota.hpp"
#include "node/identity/credentials.hpp"
#include "node/identity/node_certificates.hpp"
#include "node/identity/worker_names.hpp"
#include "schema/base/sha256.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::identity {
namespace {

constexpr Duration signing_gap = 100ms;  // between two certificates for one worker
constexpr Duration renewal_period = tls::leaf_life / 3;
constexpr Duration issuer_catch_up_timeout = 2s, external_token_timeout = 10s;

Result<cluster::Member> current_worker(const objects::View& view, const NodeName& name) {
  const auto record = view.snapshot().get(cluster::member_key(name));
  if (!record) return Status(Code::forbidden, name + " is not a member of the cluster");
  return cluster::decode_member(store::body_of(*record));
}

}  // namespace

Result<WorkerCertificate> IssuerActor::certify(const CertifyWorker& m) {
  const objects::View view = setup_.state->view();
  SHOAL_ASSIGN(const cluster::Member worker, current_worker(view, m.worker));
  const auto keys = setup_.keys->node_keys()->current();
  const tls::KeyPair& signer = keys->authorities[keys->signer];
  const WallTime now = setup_.clock->wall();
  WorkerCertificate made;
  SHOAL_ASSIGN(made.client_authorities, client_authorities(keys->trusted_pem(), *setup_.options));
  // The replica's clock decides on renewals, because that of a worker may be wrong.
  made.version = sha256_hex(made.client_authorities + signer.certificate_pem + worker.host + " " +
                            std::to_string(now.time_since_epoch() / renewal_period));
  if (made.version == m.request.installed) return WorkerCertificate{.version = made.version};
  const MonoTime mono = context().now();
  std::erase_if(signings_, [&](const auto& each) { return each.second.used(mono) == 0s; });
  if (!signings_[m.worker].once_per(mono, signing_gap))
    return Status(Code::too_many_requests, m.worker + " has just got a certificate");

  SHOAL_ASSIGN(const auto key, tls::PublicKey::from_pem(m.request.public_key));
  SHOAL_ASSIGN(const auto authority,
               tls::Authority::from_pem(signer.certificate_pem, signer.key_pem));
  const options::Options of_api = with_api_names(*setup_.options, view);
  auto service_ranges = view.derived<api::ServiceRanges>()->ready;
  service_ranges.push_back(*of_api.service_range);
  const tls::LeafRequest leaf{.common_name = "shoal-worker",
                              .names = worker_names(worker, cluster::members_of(view.snapshot()),
                                                    server_names(of_api), service_ranges),
                              .server = true};
  SHOAL_ASSIGN(made.certificate, authority.sign(leaf, key, now));
  return made;
}

void IssuerActor::on(const CertifyWorker& m) {
  if (const auto earlier = waiting_.extract(m.worker)) context().cancel(earlier.mapped().timer);
  auto made = certify(m);
  if (!made.ok() || !made->certificate.empty()) return m.request.reply.answer(std::move(made));
  const auto end_wait = [this, m] {
    waiting_.erase(m.worker);
    m.request.reply.answer(certify(m));
  };
  waiting_.emplace(m.worker, Waiting{m, context().later(certificate_wait, end_wait, "end_wait")});
}

// Each worker gets a message of its own, so that callers do not wait for a thousand signatures.
void IssuerActor::on(const AuthoritiesChanged&) {
  for (const auto& [name, waiting] : std::exchange(waiting_, {})) {
    context().cancel(waiting.timer);
    send_later(Duration::zero(), waiting.message);
  }
}

// The answer tells the worker no more than the TokenReviews and SubjectAccessReviews of a kubelet,
// so it does not matter that the worker can lie about the client certificate.
Status IssuerActor::authorize(const CheckForWorker& m, const api::TokenCheck& check_token) const {
  const CheckCaller& asked = m.request;
  const auto who = api::authenticate(
      {asked.certificate_user, asked.certificate_groups, asked.authorization}, check_token);
  return api::authorize_kubelet_request(setup_.state->view(), who, m.worker, asked.method,
                                        asked.path)
      .status();
}

void IssuerActor::on(const CheckForWorker& m) {
  const api::TokenCheck own_token = [this](std::string_view token) {
    return api::check_token(*setup_.keys->tokens(), setup_.state->view(), setup_.clock->wall(),
                            token);
  };
  if (authorize(m, own_token).ok()) return m.request.reply.answer(Done{});
  // The account or its permission may be newer than this replica.
  setup_.catch_up(reply_here<Done>(issuer_catch_up_timeout, [this, m, own_token](const auto&) {
    const Status status = authorize(m, own_token);
    if (status.ok()) return m.request.reply.answer(Done{});
    check_external_token(m, status);
  }));
}

void IssuerActor::check_external_token(const CheckForWorker& m, const Status& refusal) {
  const std::string token(api::bearer_token(m.request.authorization));
  if (refusal.code() != Code::unauthorized || !setup_.external_tokens || token.empty())
    return m.request.reply.answer(refusal);
  const auto checked = reply_here<api::TokenAnswer>(
      external_token_timeout, [this, m](const Result<api::TokenAnswer>& answer) {
        const Status status =
            answer.ok() ? authorize(m, [&](std::string_view) { return *answer; }) : answer.status();
        m.request.reply.answer(status.ok() ? Result<Done>(Done{}) : status);
      });
  setup_.external_tokens->check(
      token, m.worker, [checked](api::TokenAnswer answer) { checked.answer(std::move(answer)); });
}

cluster::WorkerService credentials_service(Ref<IssuerMail> issuer) {
  const cluster::RequestQuota quota(caller_checks_max + 4);
  return [issuer, quota](const cluster::Member& from, RemoteMessage request) {
    if (!quota.admit(from.name, request)) return;
    const auto mail = from_remote<CredentialsMail>(request);
    if (!mail.ok()) return request.reply.answer(mail.status());
    // If the mailbox is full, the message is destroyed, and its reply reports the error.
    if (const auto* get = std::get_if<GetCertificate>(&*mail))
      (void)issuer.send(CertifyWorker{from.name, *get});
    else
      (void)issuer.send(CheckForWorker{from.name, std::get<CheckCaller>(*mail)});
  };
}

}  // namespace shoal::identity
