#pragma once
// ApiClient sends requests to the API of a cluster, through one server. It never sends a write
// twice. Thread safe.

#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "tools/client/kubeconfig.hpp"

namespace shoal::client {

struct Request {
  std::string method = "GET";
  std::string target;  // path and query, encoded
  std::string body = {};
  // Empty means JSON, or a merge patch for a PATCH.
  std::string content_type = {};
  Duration timeout = 2s;      // for each server that is tried
  std::stop_token stop = {};  // cancels the request
  std::string accept = {};    // empty means JSON
};

struct Reply {
  std::string node;   // the name of the client that was used
  int status = 0;     // of HTTP; 0 if no answer arrived
  std::string body;   // if no answer arrived, the reason
  bool sent = false;  // if false, no node has seen the request, so it had no effect
  std::vector<std::string> warnings = {};  // the values of the Warning headers

  bool ok() const { return status / 100 == 2; }
  // Returns a sentence for the user: the message of the Status, or why no answer arrived.
  std::string failure() const;
  // Returns failure() with the code of the status, or with `unavailable` if no answer arrived.
  Status error() const;
  // Returns the body of a successful answer, or else error(), which then also says if the cluster
  // cannot be reached.
  Result<std::string> result() const;
};

class ApiClient {
 public:
  // `node` is copied into each Reply.
  explicit ApiClient(http::ClientOptions options, std::string node = "",
                     std::string user_agent = "");

  const std::string& node() const { return node_; }

  // Blocks until the answer is complete, request.timeout has passed or request.stop is requested.
  Reply send(const Request& request);
  // Returns at once, and calls `done` on another thread. Ignores request.stop, and does not set
  // Reply::sent or Reply::warnings.
  void send(const Request& request, std::function<void(Reply)> done);
  // Sends a GET whose answer is a stream, such as a watch or a log, and calls `on_line` for each
  // line of a successful answer, on another thread. Blocks until the stream ends, request.timeout
  // has passed, request.stop is requested or `on_line` returns false.
  Reply stream(const Request& request, const std::function<bool(std::string_view)>& on_line);

 private:
  http::ClientRequest http_request(const Request& request) const;
  Reply exchange(const Request& request, size_t response_max,
                 const std::function<bool(Reply&, std::string_view)>& on_body);

  std::string node_, user_agent_;
  std::unique_ptr<http::Client> http_;
};

// Sends one request on a connection of its own. An invalid kubeconfig counts as no answer.
Reply send_once(const Kubeconfig& kubeconfig, const Request& request);

}  // namespace shoal::client
