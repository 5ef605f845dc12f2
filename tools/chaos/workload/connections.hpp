#pragma once
// Connections sends API requests to a chosen node of a cluster, or to any node that answers. It
// reaches each node directly where that is possible, and otherwise uses only the server of the
// kubeconfig. It never sends a write twice. Thread safe.

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "schema/base/result.hpp"
#include "schema/base/time.hpp"
#include "tools/client/api_client.hpp"

namespace shoal::chaos {

using client::Reply;
using client::Request;

class Connections {
 public:
  // The name of the route to the kubeconfig's server, which may lead to any node.
  static constexpr const char* server = "server";

  // `kubeconfig` is the text of the file, and an empty `context` means the current one. Lists the
  // members and finds a direct route to each: the context CONTEXT-NODE, as in a local cluster, or
  // else the address of the member's API. Takes some seconds if a node does not answer. Errors:
  // unavailable, unauthorized, forbidden, and invalid if the server is not shoal.
  static Result<std::unique_ptr<Connections>> open(const std::string& kubeconfig,
                                                   const std::string& context);

  // The members of the cluster when it was opened, sorted.
  const std::vector<std::string>& members() const { return members_; }
  // The members that can be reached directly, sorted. If there is none, only `server`.
  const std::vector<std::string>& routes() const { return routes_; }

  // Sends the request once, to `node`. If that is not in routes(), the kubeconfig's server gets it.
  Reply send(const std::string& node, const Request& request);
  // Tries the routes one after another, beginning with `preferred`, or else with the one that
  // answered last. A GET moves on after no answer, 429 or 5xx. A write moves on only if it was not
  // sent, unless the caller states that it is `idempotent`. Returns the last reply.
  Reply send_any(const Request& request, const std::string& preferred = "",
                 bool idempotent = false);
  // Calls send_any() for a write that may safely take effect twice.
  Reply send_idempotent(const Request& request, const std::string& preferred = "") {
    return send_any(request, preferred, /*idempotent=*/true);
  }
  // Calls ApiClient::stream() on the route to this node.
  Reply stream(const std::string& node, const Request& request,
               const std::function<bool(std::string_view)>& on_line);

 private:
  // Returns the index in clients_ of the route to the node, or else that of `server`.
  size_t index_of(const std::string& node) const;
  // Adds those of the candidates that answer as routes.
  void keep_answering(std::vector<client::ApiClient> candidates);

  // These three lists do not change after open().
  std::vector<std::string> members_;
  std::vector<std::string> routes_;         // never empty
  std::vector<client::ApiClient> clients_;  // one for each direct route, and then `server`
  // The index of the client that send_any() tries first if no route is preferred: the one that
  // answered last, or the successor of one that has just failed.
  std::atomic<size_t> first_choice_ = 0;
};

}  // namespace shoal::chaos
