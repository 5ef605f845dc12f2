#pragma once
// PodStreams carries out requests for logs, exec, attach, portforward and proxy: with this node's
// agents, through the node that runs the pod, or directly with the pod. See
// docs/reference/streams.md. Thread safe; nothing blocks.

#include <memory>
#include <string>

#include "actors/api/rest/connect.hpp"
#include "actors/api/server/setup.hpp"
#include "actors/cluster/context/cluster.hpp"
#include "actors/net/http/client/proxy.hpp"
#include "actors/net/http/shared_limit.hpp"
#include "node/agent/kubelet/kubelet_actor.hpp"
#include "node/daemon/hosting/agents.hpp"
#include "node/identity/node_certificates.hpp"

namespace shoal::daemon {

// Those who may read logs can fill it only together: a tenant gets half of the free places.
inline constexpr size_t log_readers_max = 256;  // on one node, as a SharedLimit of tenants

// Returns an opaque name for the tenant whose limits apply to a stream: the caller's tenant, or the
// one that a replica has named with with_tenant().
std::string tenant_of_stream(const api::Call& call);
// Adds a result of tenant_of_stream() to the path and query of a request for another node.
std::string with_tenant(std::string target, const std::string& tenant);

// Streams a log from an agent of this process. The stream holds one of `readers` until it ends.
void read_local_log(const agent::AgentRef& agent, const api::Call& call, WallTime now,
                    const std::shared_ptr<http::SharedLimit>& readers,
                    std::shared_ptr<http::Exchange> exchange);

// All of these must outlive the PodStreams.
struct StreamsSetup {
  const options::Options& options;
  const node::State& state;
  const cluster::Cluster& cluster;
  const Agents& agents;
  const identity::ClusterKeys*
      keys;  // this and the next are null on a worker, which forwards nothing
  const identity::NodeCertificates* certificates;
  const Clock& clock;
  std::shared_ptr<http::Proxy> proxy;
  Ref<kubelet::KubeletActor::Mail> kubelet;
};

class PodStreams final : public api::Streams {
 public:
  explicit PodStreams(StreamsSetup setup) : setup_(std::move(setup)) {}

  Status stream_log(const api::Call& call, std::shared_ptr<http::Exchange> exchange) const override;
  void connect(const api::Call& call, const api::Connection& connection,
               std::shared_ptr<http::Exchange> exchange) const override;
  void answer_kubelet(const api::KubeletRequest& request,
                      std::shared_ptr<http::Exchange> exchange) const override;

 private:
  // Forwards a request to the process that runs the pods of `node`. Errors begin with `failure`.
  void pass_on(const std::string& node, const std::string& tenant, http::ClientRequest request,
               const std::string& failure, std::shared_ptr<http::Exchange> exchange) const;

  const StreamsSetup setup_;
  const std::shared_ptr<http::SharedLimit> log_readers_ =
      std::make_shared<http::SharedLimit>(log_readers_max);
};

}  // namespace shoal::daemon
