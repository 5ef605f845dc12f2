// `shoal up`, `shoal down` and `shoal list` create, remove and list local clusters.

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "tools/cli/cluster_view.hpp"
#include "tools/cli/command.hpp"
#include "tools/machines/local/containerd.hpp"

namespace shoal::cli {
namespace {

std::string default_runtime() {
  const Status containers = local::check_container_programs();
  if (!containers.ok())
    say("pods will be programs of this machine, without isolation: " + containers.message());
  return containers.ok() ? "cri" : "process";
}

Result<local::UpOptions> read_options(const Arguments& arguments) {
  local::UpOptions options;
  options.name = arguments.get("name");
  SHOAL_ASSIGN(options.nodes, arguments.number("nodes"));
  SHOAL_ASSIGN(options.workers, arguments.number("workers"));
  if (options.workers < 0 || options.workers >= std::max(options.nodes, 1))
    return Status(Code::bad_request, "--workers must be at least 0 and less than --nodes");
  SHOAL_ASSIGN(options.simulated_nodes, arguments.number("simulated-nodes"));
  SHOAL_ASSIGN(options.ready_timeout_s, arguments.number("timeout"));
  options.runtime = arguments.get("runtime");
  if (options.runtime.empty()) options.runtime = default_runtime();
  options.programs = arguments.get("programs");
  options.shared_disk = arguments.has("shared-disk");
  options.flags = arguments.rest();
  const std::vector<std::string> runtimes = {"cri", "process", "simulated"};
  if (std::find(runtimes.begin(), runtimes.end(), options.runtime) == runtimes.end()) {
    return Status(Code::bad_request,
                  fmt::format("--runtime is cri, process or simulated, not '{}'", options.runtime));
  }
  if (!arguments.words().empty()) {
    return Status(Code::bad_request, fmt::format("'{}' is not understood", arguments.words()[0]));
  }
  return options;
}

Status run_up(const Arguments& arguments) {
  SHOAL_ASSIGN(local::UpOptions options, read_options(arguments));
  SHOAL_ASSIGN(local::ClusterRecord record, local::up(options, say));
  if (arguments.json()) {
    print(cluster_json(record, local::peers_of(record)) + "\n");
    return {};
  }
  say(fmt::format("'{}' is up. Try:", record.plan.name));
  print(fmt::format("export KUBECONFIG={}\ntools/kubectl get nodes\n", record.kubeconfig()));
  return {};
}

Status run_down(const Arguments& arguments) {
  std::vector<std::string> names = {arguments.get("name")};
  if (arguments.has("all")) names = local::cluster_names();
  for (const auto& name : names) SHOAL_TRY(local::down(name, say));
  return {};
}

Status run_list(const Arguments& arguments) {
  std::vector<TableRow> rows = {{"NAME", "NODES", "RUNTIME", "KUBECONFIG"}};
  json::Array names;
  for (const auto& name : local::cluster_names()) {
    SHOAL_ASSIGN(local::ClusterRecord record, local::load_record(name));
    rows.push_back(
        {name, std::to_string(record.nodes.size()), record.runtime, record.kubeconfig()});
    names.push_back(name);
  }
  print(arguments.json() ? json::print(names) + "\n" : format_table(rows, "lr"));
  return {};
}

}  // namespace

Command up_command() {
  return {"up",
          "[--nodes N] [--name X] [--runtime R] [--json] [-- FLAGS for every shoald]",
          "Starts a cluster of several nodes on this machine",
          "As root each node has network and mount namespaces, cgroups and a disk of its own;\n"
          "otherwise nodes are process groups with an address in 127.0.0.0/8 each. Clusters of\n"
          "different names run side by side. The kubeconfig's context NAME leads to a live node,\n"
          "NAME-n1, NAME-n2, ... to one node.\n\n"
          "  shoal up --nodes 3           # containers; `tools/images --help` explains the images\n"
          "  shoal up --runtime process   # pods are programs of this machine\n"
          "  shoal up --name big --nodes 1 --runtime simulated --simulated-nodes 100\n",
          {cluster_name_option(),
           {"nodes", "N", "how many nodes", "3"},
           {"runtime", "R", "cri (default, if root has containerd), process or simulated"},
           {"simulated-nodes", "M", "total number of additional simulated nodes", "0"},
           {"workers", "K", "how many of the nodes are workers, without a replica and keys", "0"},
           {"shared-disk", "", "no disk for each node: faster, but PowerOff loses no writes"},
           {"timeout", "SECONDS", "how long a node may take to be ready", "60"},
           {"programs", "FOLDER", "directory of shoald and shoal-guard (default: that of shoal)"},
           {"json", "", "print the cluster as one JSON object at the end"}},
          run_up};
}

Command down_command() {
  return {
      "down",
      "[--name X | --all]",
      "Removes a local cluster without a trace",
      "Removes processes, namespaces, cgroups, mounts and data. A missing cluster is no error.\n",
      {cluster_name_option(), {"all", "", "every local cluster"}},
      run_down};
}

Command list_command() {
  return {"list", "[-o json]", "Lists the local clusters", "", {output_option()}, run_list};
}

}  // namespace shoal::cli
