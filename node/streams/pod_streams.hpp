#pragma once
// PodStreams carries out requests for logs, exec, attach, portforward and proxy: with this node's
// agents, through the node that runs the pod, or directly with the pod. See
// docs/reference/streams.md. Thread safe; nothing blocks.

#include <memory>
#include <string>

#include "actors/apiserver/rest/connect.hpp"
#include "actors/apiserver/server/setup.hpp"
#include "actors/cluster/context/cluster.hpp"
#include "actors/net/client/proxy.hpp"
#include "node/hosting/agents.hpp"
#include "node/identity/node_certificates.hpp"
#include "node/kubelet_api/kubelet_actor.hpp"

namespace shoal::node {

// All of these must outlive the PodStreams.
struct StreamsSetup {
  const Options& options;
  const State& state;
  const cluster::Cluster& cluster;
  const Agents& agents;
  const ClusterKeys* keys;  // both are null on a worker, which passes nothing on
  const NodeCertificates* certificates;
  metrics::Registry& metrics;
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
  void pass_on(const std::string& node, const std::string& namespace_, http::ClientRequest request,
               const std::string& failure, std::shared_ptr<http::Exchange> exchange) const;

  const StreamsSetup setup_;
};

}  // namespace shoal::node
