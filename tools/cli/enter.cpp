// `shoal enter` runs a program in the network of a local cluster. `shoal forward` is the loopback
// forwarder.

#include <fmt/format.h>
#include <unistd.h>

#include <cstring>
#include <thread>

#include "node/base/c_strings.hpp"
#include "schema/base/files.hpp"
#include "tools/cli/command.hpp"
#include "tools/machines/local/cluster.hpp"
#include "tools/machines/local/forward.hpp"
#include "tools/machines/local/launch.hpp"
#include "tools/machines/local/network.hpp"

namespace shoal::cli {
namespace {

constexpr auto refresh_every = std::chrono::minutes(1);

Status run_enter(const Arguments& arguments) {
  SHOAL_ASSIGN(local::ClusterRecord record, local::load_record(arguments.get("name")));
  if (arguments.rest().empty()) return Status(Code::bad_request, "specify a program after --");
  std::string network = record.plan.network_namespace;
  if (arguments.has("node")) {
    const local::NodeRecord* node = record.find(arguments.get("node"));
    if (!node) return Status(Code::not_found, fmt::format("no node '{}'", arguments.get("node")));
    network = node->plan.network_namespace;
  }
  if (!network.empty()) SHOAL_TRY(local::enter_network(network));
  const auto argv = node::c_strings(arguments.rest());
  execvp(argv[0], argv.data());
  return Status(Code::not_found, fmt::format("{}: {}", argv[0], std::strerror(errno)));
}

// The forwarder is the one process besides the nodes that runs as long as the cluster, so it also
// keeps the kubeconfig valid.
[[noreturn]] void keep_kubeconfig(const std::string& cluster) {
  for (;;) {
    std::this_thread::sleep_for(refresh_every);
    const auto record = local::load_record(cluster);
    if (record.ok()) (void)local::refresh_kubeconfig(*record);  // if it fails: again later
  }
}

Status run_forward(const Arguments& arguments) {
  SHOAL_ASSIGN(local::ClusterRecord record, local::load_record(arguments.get("name")));
  local::ForwardListener any{record.plan.forward_port, {}};
  std::vector<local::ForwardListener> listeners;
  for (const auto& node : record.plan.nodes) {
    local::ForwardTarget target{node.address, node.api_port};
    any.targets.push_back(target);
    listeners.push_back({node.forward_port, {target}});
  }
  listeners.push_back(any);
  std::thread([name = record.plan.name] { keep_kubeconfig(name); }).detach();
  return local::forward(listeners, record.plan.network_namespace, [&] {
    (void)write_private_file(local::forwarder_ready_file(record.plan), "");
  });
}

}  // namespace

Command enter_command() {
  return {"enter",
          "[--name X] [--node N] -- PROGRAM ...",
          "Runs a program inside the network of a local cluster",
          "The program can reach pods. It runs on the switch between the nodes, or on one node.\n"
          "Without root, the cluster uses the network of this machine, and so does the program.\n\n"
          "  shoal enter -- curl -s http://10.244.1.2:8080/\n",
          {cluster_name_option(), {"node", "N", "from this node"}},
          run_enter};
}

Command forward_command() {
  return {"forward",
          "--name X",
          "The loopback forwarder of a local cluster",
          "",
          {cluster_name_option()},
          run_forward,
          true};
}

}  // namespace shoal::cli
