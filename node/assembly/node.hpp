#pragma once
// Node is a complete shoald. start() starts the parts in order. They are destroyed in the reverse
// order of the members below. The supervision tree is defined in tree.cpp.

#include <atomic>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "actors/apiserver/server/api_tree.hpp"
#include "actors/cluster/context/cluster.hpp"
#include "actors/cluster/keys/keys_actor.hpp"
#include "actors/net/client/proxy.hpp"
#include "actors/net/http/server.hpp"
#include "actors/runtime/services/io_loop.hpp"
#include "actors/runtime/supervision/running_page.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "node/assembly/agents.hpp"
#include "node/assembly/credentials.hpp"
#include "node/assembly/renewed.hpp"
#include "node/assembly/state.hpp"
#include "node/control_plane/control_plane.hpp"
#include "node/kubelet_api/kubelet_actor.hpp"
#include "node/options/options.hpp"
#include "node/sync/sync.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "storage/replica/outbox.hpp"
#include "storage/replica/proposer_actor.hpp"
#include "storage/replica/raft_actor.hpp"
#include "storage/replica/scrub_actor.hpp"

namespace shoal::aggregator {
class FrontProxy;
}

namespace shoal::node {

// The references to actors that other parts send messages to. Created before any actor runs.
struct Refs {
  Ref<replica::RaftActor::Mail> raft = make_ref<replica::RaftActor>();
  replica::ProposerRef proposer = make_ref<replica::ProposerActor>(8192);
  Ref<keys::KeysActor::Mail> keys = make_ref<keys::KeysActor>();
  Ref<kubelet::KubeletActor::Mail> kubelet = make_ref<kubelet::KubeletActor>();
  api::ApiActors api = api::make_api_actors();
};

class Node {
 public:
  static Result<std::unique_ptr<Node>> start(const Options& options);
  ~Node();
  uint16_t api_port() const { return server_->port(); }
  void stop_pods();  // call this before stop() if the machine shuts down
  void stop();

 private:
  explicit Node(const Options& options);

  // The steps of start(), in order.
  Status open_state();
  Result<raft::Membership> enter(MemberId member);
  Status make_control_plane();
  void listen_to_state();
  void make_system();
  Status join_links();
  Status make_agents();
  Status make_syncs();
  Ipv4Range service_range() const;
  Status serve_api();
  Renewed api_certificate(Renewed::Source source);
  Status install_certificate(const tls::KeyPair& certificate, Renewed::Source source);
  void give_up_taken_kubelet_port();
  Status serve_kubelet_api(const tls::KeyPair& certificate, const std::string& client_ca_pem);
  Status renew_certificates();

  // The keys that can be rotated (cluster_keys.cpp).
  Status open_keys();
  void share_keys(cluster::ClusterSetup& setup);
  ActorSpec keys_actor();
  Status install_keys(const keys::KeySet& keys);
  Result<tls::Authority> authority() const;  // the one that signs now
  std::string trusted_pem() const { return keys_->current()->trusted_pem(); }

  std::vector<ActorSpec> tree();
  std::shared_ptr<const replica::RaftSetup> raft_setup();
  std::shared_ptr<const replica::ProposerSetup> proposer_setup();
  std::shared_ptr<const replica::ScrubSetup> scrub_setup();
  Result<std::shared_ptr<const api::ApiSetup>> api_setup();
  std::vector<api::HealthCheck> health_checks();
  std::string shortage() const;
  std::function<void(log::Transaction, Reply<store::Outcome>)> propose();
  std::string own_pod_cidr() const;

  // Answer API requests about the node itself (live_views.cpp, pod_logs.cpp).
  void answer_peers(const api::Call& call, std::function<void(api::Answer)> done);
  void answer_actors(const api::Call& call, std::function<void(api::Answer)> done);
  void answer_raft(const api::Call& call, std::function<void(api::Answer)> done);
  void explain_no_leader(Reply<std::string> reply);
  Status stream_log(const api::Call& call, std::shared_ptr<http::Exchange> exchange);
  void connect(const api::Call& call, const api::Connection& connection,
               std::shared_ptr<http::Exchange> exchange);
  void answer_kubelet(const api::KubeletRequest& request, std::shared_ptr<http::Exchange> exchange);
  // Forwards a request to the process that runs the pods of `node`. Errors begin with `failure`.
  void pass_on(const std::string& node, http::ClientRequest request, const std::string& failure,
               std::shared_ptr<http::Exchange> exchange);

  // Requests of the shoal command (administration.cpp).
  void serve_administrators(cluster::ClusterSetup& setup);
  std::shared_ptr<api::Extensions> with_admin_api(std::shared_ptr<api::Extensions> others);

  // Aggregated APIs (extensions.cpp).
  std::shared_ptr<api::Extensions> make_extensions();
  Result<controllers::ConfigEntries> extension_authentication(controllers::ConfigEntries published);

  Options options_;
  std::atomic<bool> stopping_{false};
  std::atomic<bool> has_agents_{false};  // other nodes can ask before the agents exist
  const Clock& clock_;
  metrics::Registry metrics_;
  metrics::Counter* growth_refused_;
  cluster::Identity identity_;
  cluster::Member self_;
  std::mutex certificates_mutex_;
  std::vector<Renewed> certificates_;
  Ipv4Range certified_range_;  // its first address is in the certificate of the API server
  std::atomic<std::shared_ptr<const http::TlsContext>> issued_tls_, file_tls_;  // --tls-cert-file
  // Presented to the API servers of other nodes.
  std::atomic<std::shared_ptr<const tls::KeyPair>> inner_client_;
  std::atomic<std::shared_ptr<const api::ClientTrust>> client_trust_;
  std::shared_ptr<const api::Tokens> tokens_;
  api::DisabledPlugins disabled_plugins_;
  Refs refs_;
  std::shared_ptr<replica::Outbox> outbox_;
  std::unique_ptr<State> state_;
  std::shared_ptr<const keys::NodeKeys> keys_;
  std::string oldest_authority_;  // the certificate, as of the last install_keys()
  std::shared_ptr<IoLoop> webhook_loop_ = std::make_shared<IoLoop>();
  webhook::Webhooks webhooks_;
  std::unique_ptr<cluster::Cluster> cluster_;
  std::unique_ptr<ControlPlane> control_plane_;
  std::unique_ptr<Agents> agents_;
  std::shared_ptr<http::Proxy> proxy_ = std::make_shared<http::Proxy>();
  std::unique_ptr<Syncs> syncs_;
  std::shared_ptr<aggregator::FrontProxy> front_proxy_;
  AskAdapter ask_adapter_;                   // set by make_extensions()
  std::vector<ActorSpec> extension_actors_;  // until tree() takes them
  std::shared_ptr<const api::ApiSetup> api_;
  std::unique_ptr<RunningPage> running_page_;
  std::unique_ptr<System> system_;
  std::unique_ptr<http::Server> server_;
  std::unique_ptr<http::Server> kubelet_server_;  // may be null
};

}  // namespace shoal::node
