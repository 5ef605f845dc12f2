// `shoal kill` kills a node, a process or an actor. `shoal start` starts a killed node again.

#include <fmt/format.h>

#include "actors/cluster/admin/requests.hpp"
#include "schema/base/actor_path.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"
#include "tools/local_cluster/api.hpp"
#include "tools/local_cluster/cluster.hpp"

namespace shoal::cli {
namespace {

constexpr Duration kill_timeout = std::chrono::seconds(5);

Status kill_actor(const ClusterAccess& cluster, const std::string& path) {
  SHOAL_ASSIGN(auto call, cluster.api());
  call.method = "DELETE";
  call.target = "/apis/shoal.dev/v1alpha1/actors/" + actor_name(path);
  SHOAL_ASSIGN(local::ApiAnswer answer, local::call_api(call));
  if (answer.status >= 200 && answer.status < 300) return {};
  return Status(Code::unavailable, local::failure_of(answer));
}

Status kill_node(local::ClusterRecord& record, const Arguments& arguments) {
  std::string node = arguments.get("node");
  SHOAL_ASSIGN(int64_t at_ns, local::kill_node(record, node));
  if (arguments.json()) {
    print(fmt::format("{{\"killed\":{},\"monotonic_ns\":{}}}\n", local::json_quoted(node), at_ns));
  }
  return {};
}

Status kill_shoald(ClusterAccess& cluster, const std::string& node) {
  if (const auto& record = cluster.local_record()) return local::kill_process(*record, node);
  SHOAL_ASSIGN(auto link, cluster.link(node));
  return cluster::ask_node(*link, cluster::KillProcess{node}, kill_timeout).status();
}

Status run_kill(const Arguments& arguments) {
  size_t targets = arguments.has("node") + arguments.has("process") + arguments.words().size();
  if (targets != 1) {
    return Status(Code::bad_request, "name one thing to kill: --node N, --process N, or a path");
  }
  SHOAL_ASSIGN(auto cluster, ClusterAccess::find(arguments));
  if (arguments.has("process")) return kill_shoald(cluster, arguments.get("process"));
  if (!arguments.has("node")) return kill_actor(cluster, arguments.words()[0]);
  if (auto& record = cluster.local_record()) return kill_node(*record, arguments);
  return {Code::conflict,
          "only nodes of a local cluster can be killed; power the machine off, or "
          "kill its shoald with --process"};
}

Status run_start(const Arguments& arguments) {
  if (!arguments.has("node")) return Status(Code::bad_request, "specify the node with --node N");
  SHOAL_ASSIGN(auto cluster, ClusterAccess::find(arguments));
  if (auto& record = cluster.local_record())
    return local::start_killed(*record, arguments.get("node"));
  return {Code::conflict,
          "only nodes of a local cluster can be started; run `systemctl start "
          "shoal` on the machine"};
}

}  // namespace

Command start_command() {
  return {"start",
          "[--name X] --node N",
          "Restarts a node of a local cluster that was killed",
          "The node keeps its data. The command does not wait until the node is ready.\n\n"
          "  shoal kill --node n2 && shoal start --node n2\n",
          {{"name", "NAME", "the local cluster (default: that of $KUBECONFIG, or shoal)"},
           {"node", "N", "start this node"}},
          run_start};
}

Command kill_command() {
  return {"kill",
          "(--node N | --process N | PATH)",
          "Kills a node, a node's shoald, or one actor",
          "--node: SIGKILL for everything in the node, its guard and its pods included. It stays\n"
          "down. Only for local clusters.\n"
          "--process: SIGKILL for shoald alone; its guard brings it back and pods run on.\n"
          "PATH: one actor, as `shoal tree` shows it; its supervisor brings it back.\n\n"
          "  shoal kill --node n2\n"
          "  shoal kill n1/controllers/deployment\n",
          with_cluster_options(
              {{"node", "N", "kill this node"}, {"process", "N", "kill shoald of this node"}}),
          run_kill};
}

}  // namespace shoal::cli
