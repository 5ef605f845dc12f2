#pragma once
// Connections sends API requests to a chosen node of a cluster, or to any node that answers. It
// reaches each node directly where that is possible, and otherwise uses only the server of the
// kubeconfig. It never sends a write twice. Thread safe.

#include <atomic>
#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "actors/net/http/client/client.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::chaos {

struct Request {
  std::string method = "GET";
  std::string target;  // path and query, encoded
  std::string body = {};
  // Empty means JSON, or a merge patch for a PATCH.
  std::string content_type = {};
  Duration timeout = 2s;      // for each node that is tried
  std::stop_token stop = {};  // cancels the request
  std::string accept = {};    // empty means JSON
};

struct Reply {
  std::string node;   // the route that was used last
  int status = 0;     // of HTTP; 0 if no answer arrived
  std::string body;   // if no answer arrived, the reason
  bool sent = false;  // if false, no node has seen the request, so it had no effect
  std::vector<std::string> warnings = {};  // the values of the Warning headers

  bool ok() const { return status / 100 == 2; }
  // Returns a sentence for the user: the message of the Status, or why no answer arrived.
  std::string failure() const;
  // Returns failure() with the code of the status, or with `unavailable` if no answer arrived.
  Status error() const;
};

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
  // Sends a GET whose answer is a stream, such as a watch or a log, and calls `on_line` for each
  // line of a successful answer, on another thread. Blocks until the stream ends, request.timeout
  // has passed, request.stop is requested or `on_line` returns false.
  Reply stream(const std::string& node, const Request& request,
               const std::function<bool(std::string_view)>& on_line);

 private:
  struct Route {
    std::string name;
    std::unique_ptr<http::Client> client;
  };
  size_t index_of(const std::string& node) const;
  void keep_answering(std::vector<Route> candidates);

  std::vector<std::string> members_;
  std::vector<std::string> routes_;
  std::vector<Route> clients_;  // the last one is `server`
  std::atomic<size_t> answered_last_ = 0;
};

}  // namespace shoal::chaos
