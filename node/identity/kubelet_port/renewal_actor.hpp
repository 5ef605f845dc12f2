#pragma once
// RenewalActor runs on a worker. It creates the key of the kubelet port, which exists only in
// memory, and long-polls the upstream for a new certificate.

#include <optional>

#include "actors/net/tls/certificate.hpp"
#include "node/identity/kubelet_port/ask_issuer.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::identity {

struct RenewalSetup {
  AskIssuer ask;
  std::function<Status(const WorkerCertificate&, const std::string& key_pem)> install;
};

class RenewalActor final : public Actor<RenewalActor, RenewalMail> {
 public:
  RenewalActor(Context& context, RenewalSetup setup) : Actor(context), setup_(std::move(setup)) {}
  Status start() override;
  void on(const AskForCertificate&);

 private:
  Status install(const Result<WorkerCertificate>& answer);

  const RenewalSetup setup_;
  std::optional<tls::PrivateKey> key_;  // for the next certificate
  std::string installed_, problem_;
  Duration pause_{};  // after the last failure
};

}  // namespace shoal::identity
