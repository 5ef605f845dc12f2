#include "node/identity/certificates_actor.hpp"

#include "schema/base/backoff.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::identity {
namespace {

// Validity depends on the wall clock, which can be changed at any time.
constexpr Duration check_every = std::chrono::seconds(10);

}  // namespace

CertificatesActor::CertificatesActor(Context& context, std::function<Status()> renew)
    : Actor(context), renew_(std::move(renew)) {}

Status CertificatesActor::start() {
  send_later(pause_, Renew{});
  return {};
}

void CertificatesActor::renew_now() {
  auto status = renew_();
  if (!status.ok()) log_error("certificate_not_renewed", {{"reason", status.message()}});
}

void CertificatesActor::on(const Renew&) {
  renew_now();
  pause_ = next_backoff(first_pause, check_every, pause_);
  send_later(pause_, Renew{});
}

}  // namespace shoal::identity
