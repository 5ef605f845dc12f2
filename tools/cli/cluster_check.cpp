#include "tools/cli/cluster_check.hpp"

#include <fmt/format.h>

#include <thread>

#include "actors/api/writes/api_settings/api_settings.hpp"
#include "node/network/probe/probe.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/core/core.hpp"
#include "tools/client/health/judge.hpp"
#include "tools/machines/local/network.hpp"
#include "tools/operations/push/lost_images.hpp"
#include "tools/operations/push/push.hpp"

namespace shoal::cli {
namespace {

using cluster::Area;
using cluster::CheckState;

constexpr Duration check_request_timeout = 3s;
constexpr Duration check_connect_timeout = 2500ms;  // TCP repeats a lost SYN after a second

std::set<std::string> open_endpoints(const std::vector<health::Endpoint>& endpoints) {
  std::vector<std::string> tried;
  std::vector<network::Address> targets;
  for (const health::Endpoint& endpoint : endpoints) {
    std::string host;
    uint16_t port = 0;
    if (!split_address(endpoint.address, host, port).ok() || !parse_ipv4(host)) continue;
    if (!local::check_route(host).ok()) continue;
    tried.push_back(endpoint.address);
    targets.push_back({*parse_ipv4(host), port});
  }
  std::set<std::string> open;
  const auto errors = network::try_servers(targets, check_connect_timeout);
  for (size_t i = 0; i < errors.size(); ++i)
    if (errors[i] == 0) open.insert(tried[i]);
  return open;
}

// Returns nothing if the credential has no end.
std::optional<WallTime> end_of_credential(const client::Access& access) {
  if (const auto certificate = tls::Certificate::from_pem(access.certificate_pem); certificate.ok())
    return certificate->not_after();
  const auto parts = split_at(access.token, '.');
  const auto claims = decode_base64url(parts.size() == 3 ? parts[1] : "");
  const int64_t end_s = json::integer_at(json::parse_or_null(claims.ok() ? *claims : ""), "exp");
  if (end_s <= 0 || end_s > UINT32_MAX) return std::nullopt;
  return WallTime(std::chrono::seconds(end_s));
}

class ClusterCheck {
 public:
  ClusterCheck(ClusterAccess& cluster, ApiSession& session, ClusterReport& report)
      : cluster_(cluster), session_(session), report_(report), verdict_(report.verdict) {}

  void run(const Arguments& arguments) {
    health::judge_peers(report_.peers, verdict_);
    check_credentials();
    note_failure(Area::backups, check_backups());
    // Without a leader, nobody records failures, so the stored objects prove nothing.
    if (std::ranges::any_of(report_.peers, &client::Peer::leader)) {
      const Status nodes = check_nodes();
      note_failure(Area::nodes, nodes);
      if (nodes.code() == Code::unavailable && session_.switch_to_leader(arguments).ok())
        note_failure(Area::nodes, check_nodes());
      const Status tested = check_reachability();
      for (const Area area : {Area::nodes, Area::address, Area::ingress})
        note_failure(area, tested);
      note_failure(Area::storage, check_storage());
    }
    verdict_.add_missing_areas("It cannot be checked until the nodes work.");
  }

 private:
  void note_failure(Area area, const Status& read) {
    if (read.ok()) return;
    const bool is_refused = read.code() == Code::forbidden;
    verdict_.add(area, is_refused ? CheckState::unknown : CheckState::pending,
                 fmt::format("The check has failed: {}. Repeat the command{}.", read.message(),
                             is_refused ? " as an administrator" : ""));
  }

  // The list needs a read index, so it shows that the leader has a quorum.
  Status check_nodes() {
    advice::ObjectCopies copies;
    SHOAL_TRY(session_.copy(objects::View::kind_of<core::Node>(), "", copies));
    std::vector<core::Node> nodes;
    for (const auto& node : copies.view().list<core::Node>("")) nodes.push_back(*node);
    health::judge_nodes(nodes, report_.peers, verdict_);
    return {};
  }

  Result<api::ApiSettings> read_api_settings() {
    SHOAL_ASSIGN(
        const auto list,
        session_.send(
            "GET", fmt::format(
                       "/api/v1/namespaces/kube-system/configmaps?fieldSelector=metadata.name%3D{}",
                       api::api_settings_name)));
    advice::ObjectCopies copies;
    SHOAL_TRY(copies.add_page(objects::View::kind_of<core::ConfigMap>(), list));
    return api::api_settings_of(copies.view());
  }

  // `access` has the address of a node, whose port the API address has too.
  Status ask_api_address(client::Access access, const std::string& host) const {
    if (session_.access().host == host) access = session_.access();
    access.host = host;
    access.server_name.clear();
    SHOAL_TRY(local::check_route(host));
    const client::Reply reply = client::ApiClient(client::client_options(access))
                                    .send({.target = "/readyz", .timeout = check_request_timeout});
    return reply.ok() ? Status() : reply.error();
  }

  Status check_reachability() {
    SHOAL_ASSIGN(const auto settings, read_api_settings());
    health::Reachability seen{.own_node = cluster_.own_node()};
    if (!settings.hosts().empty()) seen.api_host = settings.hosts().front();
    seen.api_host_moves = settings.address.has_value();
    client::Access leader = session_.access();
    SHOAL_TRY(split_address(std::ranges::find_if(report_.peers, &client::Peer::leader)->address,
                            leader.host, leader.port));
    // The clients of a local cluster are in its switch. Only this thread moves there.
    std::thread([&] {
      const auto& record = cluster_.local_record();
      if (record && record->plan.as_root)
        (void)local::enter_network(record->plan.network_namespace);
      else
        (void)local::reach(leader.host);
      seen.open = open_endpoints(health::endpoints_of(report_.peers, seen));
      if (!seen.api_host.empty()) seen.api_answer = ask_api_address(leader, seen.api_host);
    }).join();
    health::judge_reachability(seen, report_.peers, verdict_);
    return {};
  }

  Status check_storage() {
    SHOAL_ASSIGN(report_.storage, read_storage(getter_of(session_)));
    const replicated::PoolOverview& pool = *report_.storage;
    if (pool.state == CheckState::unused)
      verdict_.add(Area::storage, pool.state, "Replicated volumes are not enabled.");
    else if (pool.state <= CheckState::warning)
      verdict_.add(Area::storage, pool.state, pool.line + (pool.healthy ? "" : "."));
    else
      verdict_.add(Area::storage, pool.state, pool.line + ". See `shoal storage status`.");
    return {};
  }

  // It reads the answering node's own replica, so it also works without a leader.
  Status check_backups() {
    SHOAL_ASSIGN(report_.backups, backup_overview(session_, true));
    for (auto& check : backup::checks_of(*report_.backups))
      verdict_.findings.push_back({"", check});
    const auto volumes = read_volumes(session_, true);
    report_.volumes = backup::summarize_volumes(volumes, *report_.backups);
    for (const auto& problem : report_.volumes.problems)
      verdict_.add(Area::backups, CheckState::failed, problem);
    for (const auto& hint : report_.volumes.hints)
      verdict_.add(Area::backups, CheckState::warning, hint);

    const auto get_stale = [&](const std::string& method, const std::string& url, const auto&) {
      return session_.send(method, url + "?resourceVersion=0");
    };
    SHOAL_ASSIGN(const auto images, push::pushed_images({.send = get_stale}, ""));
    report_.lost_images = push::lost_images(images);
    if (!report_.lost_images.empty())
      verdict_.add(Area::storage, CheckState::warning,
                   "No node has some of the pushed images. Push their archives again.");
    return volumes.status();
  }

  void check_credentials() {
    const auto add = [&](const char* part, const char* subject, WallTime end, const char* remedy) {
      auto check = cluster::check_expiry(part, subject, end - system_clock().wall(), remedy);
      if (check.state != CheckState::ok) verdict_.findings.push_back({"", std::move(check)});
    };
    // Other kinds of access get new credentials by themselves.
    if (const auto end = end_of_credential(session_.access()); end && cluster_.is_remote())
      add("kubeconfig", "Your kubeconfig", *end, "`shoal kubeconfig` prints a new one.");
    if (const auto authority = tls::Certificate::from_pem(session_.access().ca_pem); authority.ok())
      add("authority", "The authority of the cluster", authority->not_after(),
          "See `shoal rotate --help`.");
  }

  ClusterAccess& cluster_;
  ApiSession& session_;
  ClusterReport& report_;
  health::Verdict& verdict_;
};

}  // namespace

Result<ClusterReport> check_cluster(const Arguments& arguments) {
  SHOAL_ASSIGN(auto cluster, ClusterAccess::find(arguments));
  SHOAL_ASSIGN(const auto kubeconfig, cluster.api());
  ClusterReport report;
  SHOAL_ASSIGN(report.peers, client::list_peers(kubeconfig));
  SHOAL_ASSIGN(auto session, ApiSession::open(kubeconfig));
  session.set_timeout(check_request_timeout);
  ClusterCheck(cluster, session, report).run(arguments);
  return report;
}

}  // namespace shoal::cli
