#include "node/identity/renewable_certificate.hpp"

namespace shoal::node {

Status RenewableCertificate::renew(WallTime now) {
  const bool issued = source_ == Source::authority;
  if (issued && installed_ && !installed_->due_for_rotation(now)) return {};
  auto pair = make_(now);
  if (!pair.ok()) return {pair.status().code(), name_ + ": " + pair.status().message()};
  auto certificate = tls::Certificate::from_pem(pair->certificate_pem);
  if (certificate.ok() && installed_ && installed_->to_der() == certificate->to_der()) return {};
  Status status = certificate.ok() ? install_(*pair) : certificate.status();
  if (!status.ok()) return {status.code(), name_ + ": " + status.message()};
  installed_ = std::move(*certificate);
  return {};
}

}  // namespace shoal::node
