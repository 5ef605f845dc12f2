// `shoal create` makes a cluster of machines that the user reaches with ssh.

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/escaping.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/machine_options.hpp"
#include "tools/machines/install/creation.hpp"
#include "tools/machines/install/user_kubeconfig.hpp"
#include "tools/machines/local/record.hpp"

namespace shoal::cli {
namespace {

constexpr size_t machines_max = 200;  // each needs two processes and five descriptors

Status read_settings(const Arguments& arguments, install::CreateRequest& request) {
  SHOAL_ASSIGN(const auto cluster_options, new_cluster_options_of(arguments));
  SHOAL_ASSIGN(request.node_settings, node_settings_of(arguments));
  for (const auto& [name, value] : request.node_settings)
    if (name == "name" || name == "advertise" || name == "nat-address")
      return {Code::bad_request, "--set applies to all machines, so it cannot set " + name};
  request.cluster_settings = cluster_options.settings;
  for (const auto& setting : install::shared_settings(request.node_settings))
    request.cluster_settings.push_back(setting);
  for (const std::string name : {"api-address", "acme-email", "acme-directory"})
    if (arguments.has(name)) request.init_words.push_back("--" + name + "=" + arguments.get(name));
  if (arguments.has("acme-ca-file")) request.init_words.push_back("--acme-ca-file=-");
  request.init_input = cluster_options.acme_authority;
  return {};
}

Status read_backup_options(const Arguments& arguments, install::CreateRequest& request) {
  request.backup = arguments.get("from-backup");
  if (request.backup.empty() && (arguments.has("from-backup") || arguments.has("recovery-key")))
    return {Code::bad_request, "name a backup with --from-backup"};
  if (request.backup.empty()) return {};
  if (request.add || request.workers > 0 || !request.packages.empty() ||
      !request.init_words.empty() || !request.cluster_settings.empty() ||
      !request.node_settings.empty())
    return {Code::bad_request,
            "with --from-backup, the machines keep their roles and settings; omit the options "
            "for new nodes and clusters"};
  if (!arguments.has("recovery-key")) return {};
  SHOAL_ASSIGN(request.recovery_key, read_file_or_input(arguments.get("recovery-key")));
  return {};
}

Result<install::CreateRequest> request_of(const Arguments& arguments) {
  install::CreateRequest request;
  request.destinations = arguments.words();
  if (request.destinations.empty() || request.destinations.size() > machines_max)
    return Status(Code::bad_request,
                  fmt::format("name 1 to {} machines, such as root@a", machines_max));
  for (const auto& destination : request.destinations)
    if (std::ranges::count(request.destinations, destination) > 1)
      return Status(Code::bad_request, destination + " is named twice");
  SHOAL_TRY(read_settings(arguments, request));
  request.ssh = ssh_options_of(arguments);
  request.packages = arguments.all("package");
  request.kubeconfig = arguments.get("kubeconfig");
  if (request.kubeconfig.empty()) request.kubeconfig = install::default_kubeconfig_path();
  request.api_host = arguments.get("api-address");
  request.network = parse_ipv4_range(arguments.get("network"));
  if (arguments.has("network") && !request.network)
    return Status(Code::bad_request, "--network needs a range such as 10.0.0.0/24");
  SHOAL_ASSIGN(const int workers, arguments.number("workers"));
  if (workers < 0 || static_cast<size_t>(workers) >= request.destinations.size())
    return Status(Code::bad_request, "--workers must be at least 0 and less than all machines");
  request.workers = static_cast<size_t>(workers);
  request.add = arguments.has("add");
  request.storage = arguments.has("storage");
  request.skip_checks = arguments.has("skip-checks");
  SHOAL_TRY(read_backup_options(arguments, request));
  return request;
}

std::string json_of(const install::CreatedCluster& cluster, const std::string& kubeconfig) {
  json::Array nodes;
  for (const auto& node : cluster.nodes)
    nodes.push_back(
        json::Members{{"name", node.name}, {"address", node.address}, {"ssh", node.destination}});
  return json::print(json::Members{{"cluster", cluster.id},
                                   {"server", cluster.server},
                                   {"kubeconfig", kubeconfig},
                                   {"context", cluster.context},
                                   {"recoveryKey", cluster.recovery_key_file},
                                   {"nodes", nodes},
                                   {"verdict", cluster.verdict.to_json()}});
}

std::string text_of(const install::CreatedCluster& cluster, const install::CreateRequest& request) {
  std::string text = cluster.verdict.to_text();
  text += fmt::format("The cluster {} at {}.\n{} has its context, {}.\n",
                      cluster.verdict.is_healthy() ? "is ready" : "runs", cluster.server,
                      request.kubeconfig, cluster.context);
  if (!cluster.recovery_key_file.empty())
    text += fmt::format(
        "Keep {} in a safe place: without it, no backup can be restored after all machines are "
        "lost.\n",
        cluster.recovery_key_file);
  if (cluster.nodes.size() - request.workers < 3 && !request.add)
    text += std::string("A cluster needs three ") + (request.workers ? "replicas" : "nodes") +
            " to survive the loss of one.\n";
  text += "\n";
  // A local cluster would come before ~/.kube/config.
  if (request.kubeconfig != install::default_kubeconfig_path() || !local::cluster_names().empty())
    text += "  export KUBECONFIG=" + shell_quoted(request.kubeconfig) + "\n";
  return text + "  shoal status\n  shoal deploy ./app.tar --host app.example.com --port 8080\n";
}

Status run_create(const Arguments& arguments) {
  SHOAL_ASSIGN(const auto request, request_of(arguments));
  explain_interruption();
  SHOAL_ASSIGN(const auto cluster, install::create_cluster(request, say));
  print(arguments.json() ? json_of(cluster, request.kubeconfig) + "\n" : text_of(cluster, request));
  return {};
}

}  // namespace

Command create_command() {
  return {
      "create",
      "[USER@]HOST... [--api-address IP] [--acme-email ADDRESS] [-o json]",
      create_program.summary,
      "The machines need apt, systemd and different host names. The package is made for Debian "
      "12,\n"
      "Ubuntu 22.04 and later, on amd64 and arm64. You log in as root, or as a user who may use\n"
      "sudo without a password. You can run this on one of the machines, after `ssh -A`, but\n"
      "never lend your keys to a worker or a witness.\n"
      "The command checks all machines before it changes any. Then it installs the package,\n"
      "starts the nodes, and adds a context to your kubeconfig, which becomes the current one.\n"
      "It ends with the checks of `shoal status`. If the network of a new cluster drops the\n"
      "packets of pods, as most clouds do, it switches the nodes to VXLAN.\n"
      "If the machines share no private network, it encrypts all traffic between them. Workers\n"
      "may then be behind NAT. --encrypt asks for that anywhere, also for a running cluster.\n"
      "After any failure or interruption, repeat it. To add machines, repeat it with them.\n"
      "With --from-backup, it takes an existing cluster back to a backup of the first machine.\n"
      "All later changes of objects are lost. Volumes stay as they are.\n\n"
      "  shoal create root@a root@b root@c --api-address 10.0.0.100\n"
      "  shoal create root@a root@b root@c --api-address k8s.example.com \\\n"
      "      --acme-email admin@example.com\n"
      "  shoal create root@a root@d --add        d joins the cluster of a\n"
      "  shoal create root@a root@b root@c --from-backup NAME\n",
      with_ssh_options(with_new_cluster_options(
          {{"package", "FILE",
            "a package; repeat it for each architecture (default: shoal_ARCH.deb near this program "
            "or in this folder, or else the installed one)",
            "", true},
           {"kubeconfig", "FILE", "write to this file (default: $KUBECONFIG or ~/.kube/config)"},
           {"network", "RANGE", "the network between the nodes (default: one that they share)"},
           {"workers", "K", "the last K machines join as workers, which get no keys", "0"},
           {"storage", "", "also install Ceph for `shoal storage enable`, on old and new nodes"},
           {"from-backup", "NAME",
            "go back to this backup of `shoal backup list`, or to a path on the first machine"},
           {"recovery-key", "FILE", "for a backup from a bucket, or from before a key rotation"},
           {"add", "", "join the first machine's cluster although it has other nodes, too"}})),
      run_create};
}

}  // namespace shoal::cli
