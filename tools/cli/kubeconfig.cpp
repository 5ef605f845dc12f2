// `shoal kubeconfig` prints a kubeconfig with a new certificate of an administrator.

#include <fmt/format.h>

#include "actors/api/writes/api_settings/api_settings.hpp"
#include "actors/cluster/admin/requests.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"
#include "tools/machines/install/user_kubeconfig.hpp"

namespace shoal::cli {
namespace {

constexpr Duration kubeconfig_timeout = std::chrono::seconds(10);

// Returns the first host of the ConfigMap shoal-api, or "".
std::string api_host_of(const ClusterAccess& cluster) {
  const auto call = cluster.api();
  if (!call.ok()) return "";
  // The node's own copy will do, so that this works without a leader.
  const std::string target = fmt::format(
      "/api/v1/namespaces/kube-system/configmaps/{}?resourceVersion=0", api::api_settings_name);
  const auto answer = client::send_once(*call, {.target = target, .timeout = 5s});
  core::ConfigMap config;
  if (!answer.ok() ||
      !schema::decode_json(answer.body, core::ConfigMap::descriptor(), &config).ok())
    return "";
  const auto settings = api::parse_api_settings(config);
  return settings.ok() && !settings->hosts().empty() ? settings->hosts().front() : "";
}

// Prefers an address that outlives each node, and then the one that this command uses, because the
// user can reach it. Empty: the node writes its own.
Result<std::string> server_to_write(ClusterAccess& cluster, const Arguments& arguments) {
  if (arguments.has("server")) {
    constexpr std::string_view scheme = "https://";
    std::string server = arguments.get("server");
    if (server.ends_with('/')) server.pop_back();
    return server.substr(server.starts_with(scheme) ? scheme.size() : 0);
  }
  if (auto& record = cluster.local_record()) {
    const auto* node = record->find(arguments.get("node"));
    return fmt::format("127.0.0.1:{}", node ? node->plan.forward_port : record->plan.forward_port);
  }
  if (arguments.has("node")) return std::string();
  if (auto host = api_host_of(cluster); !host.empty() || !cluster.is_remote()) return host;
  SHOAL_ASSIGN(const auto call, cluster.api());
  SHOAL_ASSIGN(const auto access, client::access_of(call.text, call.context));
  return fmt::format("{}:{}", access.host, access.port);
}

Status run_kubeconfig(const Arguments& arguments) {
  if (!arguments.words().empty())
    return {Code::bad_request, "unexpected argument " + arguments.words().front()};
  SHOAL_ASSIGN(const int64_t seconds, arguments.seconds("ttl"));
  SHOAL_ASSIGN(auto cluster, ClusterAccess::find(arguments));
  SHOAL_ASSIGN(const auto server, server_to_write(cluster, arguments));
  SHOAL_ASSIGN(auto link, cluster.link(arguments.get("node")));
  SHOAL_ASSIGN(const auto issued,
               cluster::ask_node(*link,
                                 cluster::IssueKubeconfig{
                                     .lifetime_s = seconds, .server = server, .for_outside = true},
                                 kubeconfig_timeout));
  SHOAL_ASSIGN(const auto plain, install::plain_kubeconfig(issued.yaml));
  SHOAL_ASSIGN(const auto tree, yaml::parse(plain));
  print_secret(arguments.json() ? json::print(tree) + "\n" : plain);
  return {};
}

}  // namespace

Command kubeconfig_command() {
  return {"kubeconfig",
          "[--server HOST[:PORT]] [--ttl DURATION] [-o json]",
          "Prints a kubeconfig for an administrator",
          "The kubeconfig contains a new certificate with all permissions, and works with every\n"
          "node. Keep it private: only `shoal rotate ca` ends it before it expires.\n"
          "It names the cluster's API address. Without one, it names the server of your current\n"
          "kubeconfig, or the node that answers.\n\n"
          "  shoal kubeconfig > admin.kubeconfig\n"
          "  shoal kubeconfig --server api.example.com --ttl 8h\n",
          with_cluster_options(
              {{"server", "HOST[:PORT]", "another address of the API, such as a load balancer"},
               {"ttl", "DURATION", "the lifetime of the certificate, up to 365d", "365d"},
               {"output,o", "FORMAT", "output format: json (default: YAML)"},
               node_option()}),
          run_kubeconfig};
}

}  // namespace shoal::cli
