#pragma once
// KubeletResponder receives the requests to a node's own port for the kubelet API, and authorizes
// them as the kubelet does: without anonymous users, impersonation, admission and audit.

#include "actors/apiserver/rest/connect.hpp"
#include "actors/apiserver/server/authenticating_responder.hpp"

namespace shoal::api {

class KubeletResponder final : public AuthenticatingResponder {
 public:
  // The requests that are allowed go to setup->streams.
  KubeletResponder(std::shared_ptr<const ApiSetup> setup, ApiActors actors, std::string node)
      : AuthenticatingResponder(std::move(setup), std::move(actors)), node_(std::move(node)) {}

 private:
  void handle_from(Authentication who, const http::Request& request,
                   std::shared_ptr<http::Exchange> exchange) override;
  Result<KubeletRequest> check(const Authentication& who, const http::Request& request) const;

  const std::string node_;
};

}  // namespace shoal::api
