#pragma once
// IssuerActor runs on a replica. It signs serving certificates for workers, and checks the callers
// of their kubelet ports. It never issues a client certificate, so a worker has no credentials for
// the API, and nothing that outlives its membership.

#include <map>

#include "actors/api/access/auth/external_tokens.hpp"
#include "actors/cluster/context/cluster.hpp"
#include "node/identity/cluster_keys.hpp"
#include "node/identity/kubelet_port/ask_issuer.hpp"
#include "schema/actor/actor.hpp"
#include "schema/base/rate_limiter.hpp"

namespace shoal::identity {

// Each worker has a smaller quota than its share, so none can fill the mailbox.
inline constexpr size_t issuer_messages_max = 32 * cluster::members_max;

// The objects that it points to must outlive the actor.
struct IssuerSetup {
  const options::Options* options = nullptr;
  const node::State* state = nullptr;
  const ClusterKeys* keys = nullptr;
  std::shared_ptr<api::ExternalTokens> external_tokens;  // may be null
  replica::CatchUp catch_up;
  const Clock* clock = nullptr;  // one that no fault changes
};

class IssuerActor final : public Actor<IssuerActor, IssuerMail> {
 public:
  IssuerActor(Context& context, IssuerSetup setup) : Actor(context), setup_(std::move(setup)) {}
  void on(const CertifyWorker& m);
  void on(const CheckForWorker& m);
  void on(const AuthoritiesChanged&);

 private:
  struct Waiting {
    CertifyWorker message;
    TimerId timer;
  };

  // The result has no certificate if the worker has the current version.
  Result<WorkerCertificate> certify(const CertifyWorker& m);
  Status authorize(const CheckForWorker& m, const api::TokenCheck& check_token) const;
  void check_external_token(const CheckForWorker& m, const Status& refusal);

  const IssuerSetup setup_;
  std::map<NodeName, Waiting> waiting_;
  std::map<NodeName, RateLimiter> signings_;
};

// Returns the service for the target `credentials_target`.
cluster::WorkerService credentials_service(Ref<IssuerMail> issuer);

}  // namespace shoal::identity
