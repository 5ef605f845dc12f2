#pragma once
// Carries out admitted requests for exec, attach, portforward and proxy. The functions do not
// block, may be called on any thread, and always answer the client. A session counts towards
// the proxy's limit for `tenant`.

#include <memory>

#include "actors/api/rest/connect.hpp"
#include "actors/net/http/client/proxy.hpp"

namespace shoal::streams {

// The request with which a node passes a session on to the node that runs the pod.
http::ClientRequest request_for_node(const http::Request& request, const api::PodSession& session);

// Connects the client with the URL that the container runtime has returned for the session.
void connect_to_runtime(http::Proxy& proxy, const std::string& tenant, std::string_view url,
                        const http::Request& request, const api::PodSession& session,
                        std::shared_ptr<http::Exchange> client);

// Forwards a request to a web server in a pod. Redirects and links in its answer are changed to
// lead through the proxy, too.
void proxy_to_pod(http::Proxy& proxy, const std::string& tenant, const api::ProxyTarget& target,
                  const http::Request& request, std::shared_ptr<http::Exchange> client);

// Returns a callback for Proxy::forward. It answers with a Status of "CONTEXT: REASON".
std::function<void(const Status&)> report_unreachable(std::string context,
                                                      std::shared_ptr<http::Exchange> client);

}  // namespace shoal::streams
