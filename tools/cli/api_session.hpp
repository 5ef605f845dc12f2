#pragma once
// ApiSession talks to the API of any cluster, with the permissions of a kubeconfig's user. Requests
// block for at most a minute, unless set_timeout() is called. Not thread safe.

#include <memory>

#include "actors/net/http/client/client.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/machines/local/kubeconfig.hpp"
#include "tools/operations/advice/object_copies.hpp"

namespace shoal::cli {

// Sends a GET, and returns the body of a successful answer.
using GetBody = std::function<Result<std::string>(const std::string& target)>;

// Copies all objects of a kind in a namespace, or in all if it is empty.
Status copy_objects(const GetBody& get, const schema::Kind& kind, const std::string& namespace_,
                    advice::ObjectCopies& into);

class ApiSession {
 public:
  // Finds the cluster with ClusterAccess.
  static Result<ApiSession> open(const Arguments& arguments);

  // --namespace, or that of the context, or "default".
  const std::string& current_namespace() const { return namespace_; }

  // Returns the body of a successful answer. A PATCH is a strategic merge patch. Errors: not_found,
  // forbidden, bad_request, invalid, unauthorized, too_many_requests, and otherwise unavailable.
  Result<std::string> send(std::string method, std::string target, const std::string& body = "");
  // Server-side apply, which takes fields from other managers.
  Result<std::string> apply(const std::string& path, const std::string& body,
                            std::string_view manager, bool dry_run = false);
  // Sends all further requests to another node, at HOST:PORT.
  Status switch_to(const std::string& address);
  void set_timeout(Duration timeout) { timeout_ = timeout; }
  const local::Access& access() const { return access_; }
  // Calls copy_objects().
  Status copy(const schema::Kind& kind, const std::string& namespace_, advice::ObjectCopies& into);

 private:
  Result<std::string> send(http::ClientRequest request);

  local::Access access_;
  Duration timeout_ = std::chrono::minutes(1);
  std::unique_ptr<http::Client> client_;
  std::string namespace_;
};

}  // namespace shoal::cli
