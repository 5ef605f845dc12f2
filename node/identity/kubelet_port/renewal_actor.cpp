#include "node/identity/kubelet_port/renewal_actor.hpp"

#include "schema/base/backoff.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::identity {
namespace {

constexpr Duration renewal_pause_min = 20ms, renewal_pause_max = 1s;
constexpr Duration renewal_deadline = certificate_wait + 10s;

}  // namespace

Status RenewalActor::start() {
  SHOAL_ASSIGN(key_, tls::PrivateKey::generate());
  on(AskForCertificate{});
  return {};
}

void RenewalActor::on(const AskForCertificate&) {
  const auto answered = [this](const Result<WorkerCertificate>& answer) {
    const Status status = install(answer);
    pause_ =
        status.ok() ? Duration::zero() : next_backoff(renewal_pause_min, renewal_pause_max, pause_);
    // A brief failure, such as a change of the upstream, is not reported.
    const std::string problem = pause_ == renewal_pause_max ? status.message() : "";
    if (problem_ != problem && !problem.empty())
      log_warning("certificate_not_received", {{"reason", problem}});
    problem_ = problem;
    send_later(pause_, AskForCertificate{});
  };
  setup_.ask(GetCertificate{key_->public_key().to_pem(), installed_,
                            reply_here<WorkerCertificate>(renewal_deadline, answered)},
             renewal_deadline);
}

Status RenewalActor::install(const Result<WorkerCertificate>& answer) {
  if (!answer.ok() || answer->certificate.empty()) return answer.status();
  SHOAL_TRY(setup_.install(*answer, key_->to_pem()));
  installed_ = answer->version;
  log_info("certificate_installed");
  SHOAL_ASSIGN(key_, tls::PrivateKey::generate());
  return {};
}

}  // namespace shoal::identity
