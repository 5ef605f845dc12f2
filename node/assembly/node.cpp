#include "node/assembly/node.hpp"

#include <unistd.h>

#include <cstdio>

#include "actors/access/auth/external_tokens.hpp"
#include "actors/apiserver/server/catch_up.hpp"
#include "actors/cluster/identity/cluster_epoch.hpp"
#include "actors/cluster/rules/edge_roles.hpp"
#include "actors/net/http/tls_channel.hpp"
#include "actors/runtime/services/thread_executor.hpp"
#include "actors/writes/admission/admission.hpp"
#include "actors/writes/registry/service_ranges.hpp"
#include "node/assembly/certificate_signer.hpp"
#include "node/assembly/damage.hpp"
#include "node/assembly/edge.hpp"
#include "node/assembly/hand_over.hpp"
#include "node/assembly/health.hpp"
#include "node/assembly/measures.hpp"
#include "node/assembly/parts.hpp"
#include "node/assembly/pod_usage.hpp"
#include "node/guard/watchdog/watchdog.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/random.hpp"

namespace shoal::node {
namespace {

constexpr Duration stop_grace = std::chrono::seconds(5);
constexpr Duration hand_over_timeout = std::chrono::seconds(1);

// Without root, pods share the host's loopback, on which every address of 127.0.0.0/8 can be used.
// The node with 10.244.N.0/24 gets 127.(N + 1).0.0/16.
std::string loopback_range(const std::string& range) {
  unsigned a = 0, b = 0, c = 0;
  if (std::sscanf(range.c_str(), "%u.%u.%u.", &a, &b, &c) != 3) return "127.1.0.0/16";
  return "127." + std::to_string(c % 254 + 1) + ".0.0/16";
}

}  // namespace

Node::Node(const Options& options)
    : options_(options),
      clock_(system_clock()),
      growth_refused_(&metrics_.counter("shoal_growth_refused_total",
                                        "Writes of controllers, agents and Events that were "
                                        "refused because a disk is low on space")) {}

Result<std::unique_ptr<Node>> Node::start(const Options& options) {
  std::unique_ptr<Node> node(new Node(options));
  SHOAL_ASSIGN(node->disabled_plugins_,
               api::choose_plugins(options.enabled_plugins, options.disabled_plugins));
  stop_pod_that_fills_disk(options);
  SHOAL_TRY(node->open_state());
  SHOAL_TRY(cluster::check_cluster_epoch(
      node->identity_, node->keys_->current()->data_keys.front(), node->self_,
      cluster::cluster_epoch_of(node->state_->disk().log(), node->state_->store()),
      end_former_member));
  measure_process(node->metrics_);
  measure_replica(node->metrics_, *node->state_);
  measure_disk(node->metrics_, options.data_dir);
  SHOAL_ASSIGN(const auto tokens, open_tokens(options, node->keys_));
  node->tokens_ = with_authority(*tokens, [self = node.get()] { return self->authority(); });
  for (const auto& name : options.disabled_plugins)
    if (!api::has_plugin(name))
      log_event(Severity::warning, "event=unknown_admission_plugin name=" + quoted_text(name));
  node->give_up_taken_kubelet_port();
  SHOAL_TRY(node->make_control_plane());
  node->listen_to_state();
  node->make_system();
  measure_actors(node->metrics_, [system = node->system_.get()] { return system->tree(); });
  SHOAL_TRY(node->join_links());
  SHOAL_TRY(node->make_agents());
  SHOAL_TRY(node->make_syncs());
  SHOAL_ASSIGN(node->api_, node->api_setup());
  if (node->self_.edge)
    SHOAL_TRY(fetch_first_state(options.name, *node->cluster_, node->state_->store()));
  node->system_->run({}, node->tree());
  SHOAL_TRY(node->serve_api());
  return node;
}

Status Node::open_state() {
  SHOAL_TRY(make_private_directory(options_.data_dir));
  StateOptions state_options;
  state_options.data_dir = options_.data_dir;
  state_options.fresh_member = MemberId{entropy()};
  state_options.metrics = &metrics_;
  state_options.clock = &clock_;
  state_options.disk_faults = options_.disk_faults;
  state_options.levels = options_.levels;
  state_options.log_kept = options_.log_kept;
  state_options.enter = [this](MemberId member) { return enter(member); };
  state_options.is_edge = [this] { return self_.edge; };
  auto state = open_or_rejoin(std::move(state_options), options_.name);
  if (!state.ok()) return state.status();
  state_ = std::move(*state);
  if (const auto held = state_->disk().held_at())
    log_event(Severity::error, "event=replica_held entry=" + std::to_string(held.value) +
                                   " deaths=" + std::to_string(replica::apply_deaths_max) +
                                   " reason=" + quoted_text(why_held(held)));
  SHOAL_TRY(open_keys());
  outbox_ = std::make_shared<replica::Outbox>(log::Origin{
      log::node_origin(options_.name), static_cast<uint64_t>(to_unix_ns(clock_.wall()))});
  return {};
}

Result<raft::Membership> Node::enter(MemberId member) {
  auto entry = entry_of(options_, member);
  self_ = entry.self;
  self_.api = options_.advertise + ":" + std::to_string(options_.listen_api.port);
  self_.pod_cidr = options_.pod_cidr.starts_with("127.") ? "" : options_.pod_cidr;
  entry.self = self_;
  SHOAL_ASSIGN(identity_, cluster::enter_cluster(entry, clock_));
  self_ = cluster::with_known_role(self_, identity_.known);
  if (options_.init && cluster::knows_others(options_.data_dir, options_.name))
    log_event(Severity::warning,
              "event=init_flag_left remedy=" +
                  quoted_text("remove --init: if this machine is installed anew with it, it would "
                              "create a second cluster"));
  if (options_.edge && !self_.edge)
    return Status(Code::conflict, options_.name +
                                      " has a replica: start it without --edge, or remove it from "
                                      "the cluster and join with an empty data directory");
  return identity_.first_membership;
}

void Node::make_system() {
  running_page_ = open_running_page();
  system_ = make_actor_system(options_.name, running_page_.get());
}

Status Node::join_links() {
  cluster::ClusterSetup setup;
  setup.identity = identity_;
  share_keys(setup);
  serve_administrators(setup);
  setup.self = self_;
  setup.listen_host = options_.listen_peer.host;
  setup.listen_port = options_.listen_peer.port;
  setup.seed = {"", options_.join.host, options_.join.port};
  setup.data_dir = options_.data_dir;
  setup.init = options_.init;
  setup.identity_dir = options_.data_dir + "/identity";
  setup.clock = &clock_;
  setup.disk = &state_->disk();
  setup.raft = refs_.raft;
  setup.proposer = refs_.proposer;
  setup.leadership = &state_->leadership();
  setup.shards = control_plane_->shard_host();
  setup.tree = [this] { return system_->tree(); };
  setup.kill = [this](const std::string& path) { return system_->kill(path); };
  setup.usage = [this](const Bytes& question, Reply<Bytes> reply) {
    if (!has_agents_) return reply.answer(Status(Code::unavailable, "this node is starting"));
    const auto machine = options_.runtime == RuntimeChoice::simulated ? "" : options_.name;
    answer_usage(agents_->runtimes(), agents_->api_uids(), machine, clock_, question,
                 std::move(reply));
  };
  setup.rebuild = [data_dir = options_.data_dir](const std::string& why) {
    rebuild(data_dir, why);
  };
  setup.end_membership = end_former_member;
  setup.change_role = restart_in_role;
  setup.alarm = [](const std::string& line) { log_event(Severity::error, line); };
  setup.log = log_line;
  setup.metrics = &metrics_;
  setup.disk_space = [this] { return disk_space_of(options_.data_dir); };
  setup.disk_limits = options_.disk_limits;
  setup.retention.history = options_.history;
  setup.retention.events = options_.event_ttl;
  auto cluster = cluster::Cluster::create(std::move(setup));
  if (!cluster.ok()) return cluster.status();
  cluster_ = std::move(*cluster);
  return {};
}

// Returns the range that the replicated state assigns to this node, or the requested one until that
// is known. Loopback ranges are local, so nodes on different machines may use the same.
std::string Node::own_pod_cidr() const {
  if (options_.pod_cidr.starts_with("127.")) return options_.pod_cidr;
  for (const auto& members : {cluster_->members(), identity_.known}) {
    auto found = members.find(options_.name);
    if (found == members.end() || found->second.pod_cidr.empty()) continue;
    return geteuid() == 0 ? found->second.pod_cidr : loopback_range(found->second.pod_cidr);
  }
  if (!options_.pod_cidr.empty()) return options_.pod_cidr;
  // The first member has no record yet at its first start. It will get the first range.
  return geteuid() == 0 ? "10.244.0.0/24" : loopback_range("10.244.0.0/24");
}

Status Node::make_agents() {
  AgentsSetup agents_setup;
  agents_setup.view = [this] { return state_->view(); };
  agents_setup.catch_up = api::catch_up(refs_.raft, state_->gate(), clock_);
  agents_setup.propose = propose();
  agents_setup.tokens = tokens_;
  agents_setup.metrics = &metrics_;
  agents_setup.record_event = [events = control_plane_->pod_events()](
                                  const std::string& namespace_, const std::string& pod,
                                  const Uid& uid, objects::Report report) {
    (void)events.send(PodReports{{{namespace_, pod, uid, std::move(report)}}});
  };
  agents_setup.clock = &clock_;
  agents_setup.pod_cidr = own_pod_cidr();
  auto agents = Agents::create(options_, std::move(agents_setup));
  if (!agents.ok()) return agents.status();
  agents_ = std::move(*agents);
  has_agents_ = !options_.api_only;
  return {};
}

// A node that has just joined learns the range from its replica, not from its flags.
Ipv4Range Node::service_range() const {
  return api::cluster_service_range(state_->view(),
                                    options_.service_range.value_or(api::default_service_range));
}

// Open connections keep the certificate they began with.
Status Node::renew_certificates() {
  std::lock_guard lock(certificates_mutex_);
  Status failed;
  const bool outdated = certified_range_ != service_range();
  for (auto& certificate : certificates_) {
    if (outdated) certificate.expire();
    Status status = certificate.renew(clock_.wall());
    if (failed.ok()) failed = std::move(status);
  }
  return failed;
}

// Starts the API server with its first certificate.
Status Node::install_certificate(const tls::KeyPair& certificate, Renewed::Source source) {
  SHOAL_ASSIGN(auto clients, trusted_clients(trusted_pem(), options_));
  client_trust_ = std::make_shared<const api::ClientTrust>(std::move(clients.trust));
  if (source == Renewed::Source::authority) SHOAL_TRY(serve_kubelet_api(certificate, clients.pem));
  http::ServerOptions serve;
  if (!options_.tls_cert_file.empty()) {
    auto& context = source == Renewed::Source::file ? file_tls_ : issued_tls_;
    SHOAL_ASSIGN(context, http::TlsContext::server(certificate, clients.pem));
    if (server_ || !file_tls_.load()) return {};
    serve.tls = http::TlsContext::by_server_name([this](std::string_view name) {
      return (name == internal_server_name ? issued_tls_ : file_tls_).load();
    });
  }
  if (server_) return server_->set_certificate(certificate, clients.pem);
  serve.address = options_.listen_api.host;
  serve.port = options_.listen_api.port;
  serve.certificate = certificate;
  serve.client_ca_pem = std::move(clients.pem);
  SHOAL_ASSIGN(server_,
               http::Server::start(serve, std::make_shared<api::ApiResponder>(api_, refs_.api)));
  return {};
}

Renewed Node::api_certificate(Renewed::Source source) {
  const bool issued = source == Renewed::Source::authority;
  return {"the API server",
          [this, issued](WallTime now) -> Result<tls::KeyPair> {
            if (!issued)
              return read_certificate(options_.tls_cert_file, options_.tls_private_key_file);
            SHOAL_ASSIGN(const auto signer, authority());
            Options named = options_;
            named.service_range = certified_range_ = service_range();
            return server_certificate(signer, named, now);
          },
          [this, source](const tls::KeyPair& pair) { return install_certificate(pair, source); },
          source};
}

Status Node::serve_api() {
  std::lock_guard lock(certificates_mutex_);
  std::vector<Renewed> certificates;
  certificates.emplace_back(
      "the client certificate of this node",
      [this](WallTime now) -> Result<tls::KeyPair> {
        SHOAL_ASSIGN(const auto signer, authority());
        return node_certificate(signer, options_, now);
      },
      [this](const tls::KeyPair& pair) {
        inner_client_ = std::make_shared<const tls::KeyPair>(pair);
        return Status();
      });
  certificates.push_back(api_certificate(Renewed::Source::authority));
  if (!options_.tls_cert_file.empty())
    certificates.push_back(api_certificate(Renewed::Source::file));
  certificates.emplace_back(
      "the administrator's kubeconfig",
      [this](WallTime now) -> Result<tls::KeyPair> {
        SHOAL_ASSIGN(const auto signer, authority());
        return admin_certificate(signer, now);
      },
      [this](const tls::KeyPair& pair) {
        return write_admin_kubeconfig(trusted_pem(), pair, options_, server_->port());
      });
  // Stops at the first error: the kubeconfig names the port of a server that has started.
  for (auto& certificate : certificates) SHOAL_TRY(certificate.renew(clock_.wall()));
  certificates_ = std::move(certificates);
  return {};
}

void Node::stop_pods() {
  if (has_agents_) agents_->stop_pods(clock_);
}

void Node::stop() {
  stopping_.store(true);
  if (system_) hand_over(refs_.raft, state_->leadership(), state_->member(), hand_over_timeout);
  if (kubelet_server_) kubelet_server_->stop(Duration::zero());
  if (server_) server_->stop(std::chrono::seconds(1));
  if (cluster_) cluster_->close();
  if (system_) system_->stop(stop_grace);
  if (state_) (void)state_->disk().flush();
}

// First stop what accepts requests, then what handles them, and finally the state they use.
Node::~Node() {
  {
    std::lock_guard lock(certificates_mutex_);
    certificates_.clear();  // they are the server's
  }
  kubelet_server_.reset();
  server_.reset();
  proxy_->close();
  if (api_ && api_->external_tokens) api_->external_tokens->close();
  if (cluster_) cluster_->close();
  system_.reset();
  if (syncs_) syncs_->stop();
  if (state_) state_->close();  // until now, its threads notify the agents and the cluster
  agents_.reset();
  cluster_.reset();
}

}  // namespace shoal::node
