#pragma once
// ApiSession holds the ApiClient of a command, for the cluster that its flags name. Requests
// block for at most a minute, unless set_timeout() is called. Not thread safe.

#include "tools/cli/cluster_access.hpp"
#include "tools/client/api_client.hpp"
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
  static Result<ApiSession> open(const client::Kubeconfig& kubeconfig);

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
  // The node that answers may be one whose disk hangs. It still knows the leader.
  Status switch_to_leader(const Arguments& arguments);
  void set_timeout(Duration timeout) { timeout_ = timeout; }
  const client::Access& access() const { return access_; }
  // Calls copy_objects().
  Status copy(const schema::Kind& kind, const std::string& namespace_, advice::ObjectCopies& into);

 private:
  explicit ApiSession(const client::Access& access)
      : access_(access), client_(client::client_options(access)) {}
  Result<std::string> call(client::Request request);

  client::Access access_;
  Duration timeout_ = std::chrono::minutes(1);
  client::ApiClient client_;
  std::string namespace_;
};

}  // namespace shoal::cli
