#pragma once
// KubeletResponder receives the requests to a node's own port for the kubelet API, and authorizes
// them as the kubelet does: without anonymous users, impersonation, admission and audit.

#include "actors/api/rest/connect.hpp"
#include "actors/api/server/authenticating_responder.hpp"

namespace shoal::api {

// Returns the request if the caller may send it to the kubelet API of the node. Pure.
Result<KubeletRequest> authorize_kubelet_request(const objects::View& view,
                                                 const Authentication& who, const std::string& node,
                                                 const std::string& method,
                                                 const std::string& path);

class KubeletResponder final : public AuthenticatingResponder {
 public:
  // The requests that are allowed go to setup->streams.
  KubeletResponder(std::shared_ptr<const ApiSetup> setup, ApiActors actors, std::string node)
      : AuthenticatingResponder(std::move(setup), std::move(actors)), node_(std::move(node)) {}

 private:
  void handle_from(Authentication who, const http::Request& request,
                   std::shared_ptr<http::Exchange> exchange) override;

  const std::string node_;
};

}  // namespace shoal::api
