#pragma once
// ApiSession talks to the API of any cluster, with the permissions of a kubeconfig's user. Requests
// block for at most a minute. Not thread safe.

#include <memory>

#include "actors/net/client/client.hpp"
#include "tools/advice/object_copies.hpp"
#include "tools/cli/cluster_access.hpp"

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
  // forbidden, bad_request, unauthorized, too_many_requests, and unavailable for everything else.
  Result<std::string> send(std::string method, std::string target, const std::string& body = "");
  // Calls copy_objects().
  Status copy(const schema::Kind& kind, const std::string& namespace_, advice::ObjectCopies& into);

 private:
  std::unique_ptr<http::Client> client_;
  std::string namespace_;
};

}  // namespace shoal::cli
