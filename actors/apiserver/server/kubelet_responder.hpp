#pragma once
// KubeletResponder receives the requests to a node's own port for the kubelet API, and authorizes
// them as the kubelet does: without anonymous users, impersonation, admission and audit.

#include "actors/apiserver/rest/connect.hpp"
#include "actors/apiserver/server/authenticating_responder.hpp"

namespace shoal::api {

class KubeletResponder final : public AuthenticatingResponder {
 public:
  using Serve = std::function<void(const KubeletRequest&, std::shared_ptr<http::Exchange>)>;

  // `serve` gets the requests that are allowed. It must not block.
  KubeletResponder(std::shared_ptr<const ApiSetup> setup, ApiActors actors, std::string node,
                   Serve serve)
      : AuthenticatingResponder(std::move(setup), std::move(actors)),
        node_(std::move(node)),
        serve_(std::move(serve)) {}

 private:
  void handle_from(Authentication who, const http::Request& request,
                   std::shared_ptr<http::Exchange> exchange) override;
  Result<KubeletRequest> check(const Authentication& who, const http::Request& request) const;

  const std::string node_;
  const Serve serve_;
};

}  // namespace shoal::api
