#pragma once
// CertificatesActor checks the certificates of this node every few seconds, so that they are
// renewed without a restart.

#include <functional>

#include "node/identity/node_identity.capnp.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::identity {

class CertificatesActor final : public Actor<CertificatesActor, CertificatesMail> {
 public:
  // `renew` replaces the certificates that are due.
  CertificatesActor(Context& context, std::function<Status()> renew);
  Status start() override;
  void on(const Renew&);
  void on(const NamesChanged&) { renew_now(); }

 private:
  void renew_now();

  std::function<Status()> renew_;
  // The interval is short at first, because a new node learns the address of the Service kubernetes
  // only after its start.
  static constexpr Duration first_pause = 100ms;
  Duration pause_ = first_pause;
};

}  // namespace shoal::identity
