#pragma once
// Certificates: has the certificates of this node checked every few seconds, so that they are
// renewed without a restart.

#include <functional>

#include "node/identity/node_identity.capnp.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::node {

class CertificatesActor final : public Actor<CertificatesActor, CertificatesMail> {
 public:
  // `renew` replaces the certificates that are due.
  CertificatesActor(Context& context, std::function<Status()> renew);
  Status start() override;
  void on(const Renew&);

 private:
  std::function<Status()> renew_;
  // Short at first, because a new node learns the address of the Service kubernetes only now.
  Duration pause_ = std::chrono::milliseconds(100);
};

}  // namespace shoal::node
