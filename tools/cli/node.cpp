// `shoal node` takes a node out of service, for a while or for good, or promotes a worker.

#include <fmt/format.h>

#include "actors/cluster/admin/requests.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/cluster_control.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/machine_options.hpp"
#include "tools/machines/upgrade/node_machine.hpp"
#include "tools/machines/upgrade/node_service.hpp"

namespace shoal::cli {
namespace {

constexpr Duration promotion_timeout = std::chrono::seconds(20);

Result<upgrade::DrainRequest> drain_request(const Arguments& arguments) {
  const auto& words = arguments.words();
  const auto allowed = [](unsigned char c) { return std::isalnum(c) || c == '-' || c == '.'; };
  if (words.size() != 1 || words[0].empty() || !std::ranges::all_of(words[0], allowed))
    return Status(Code::bad_request, "specify the name of one node");
  SHOAL_ASSIGN(const auto timeout, timeout_of(arguments, std::chrono::hours(24)));
  return upgrade::DrainRequest{words[0], timeout, arguments.has("force")};
}

Status print_node_result(const Arguments& arguments, std::string_view state, size_t evicted,
                         const std::string& text) {
  print(arguments.json() ? fmt::format(R"({{"node":"{}","state":"{}","evictedPods":{}}})"
                                       "\n",
                                       arguments.words()[0], state, evicted)
                         : text + "\n");
  return {};
}

Status run_node_maintenance(const Arguments& arguments) {
  SHOAL_ASSIGN(const auto request, drain_request(arguments));
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  const auto cluster = control_of(session, arguments);
  advise_to_repeat_on_interrupt();
  if (arguments.has("end")) {
    SHOAL_TRY(upgrade::end_maintenance(*cluster, request));
    return print_node_result(arguments, "InService", 0,
                             request.node + " gets pods again; `shoal rebalance` moves some back");
  }
  SHOAL_ASSIGN(const size_t evicted, upgrade::begin_maintenance(*cluster, request));
  return print_node_result(
      arguments, "Maintenance", evicted,
      fmt::format("{0} can be shut down; afterwards, run `shoal node maintenance {0} --end`",
                  request.node));
}

// Returns null if the machine has been reset already.
Result<std::unique_ptr<upgrade::NodeMachine>> machine_to_reset(upgrade::ClusterControl& cluster,
                                                               const Arguments& arguments,
                                                               const upgrade::NodeState* node) {
  const std::string& name = arguments.words()[0];
  if (!node && !arguments.has("ssh"))
    return Status(Code::not_found, name + " is not a member; name its machine with --ssh");
  const auto destination = arguments.has("ssh") ? arguments.get("ssh") : destination_of(*node);
  auto machine = upgrade::connect_machine(destination, ssh_options_of(arguments));
  if (!machine.ok())
    return Status(machine.status().code(), destination + ": " + machine.status().message());
  SHOAL_ASSIGN(const auto found, (*machine)->inspect());
  SHOAL_ASSIGN(const auto id, cluster.id());
  if (!node && found.node.empty()) return std::unique_ptr<upgrade::NodeMachine>();
  if (found.node != name || found.cluster != id)
    return Status(Code::conflict,
                  destination + " is not the machine of " + name + "; name it with --ssh");
  return machine;
}

// The API of a node ends with its membership, and pauses when it restarts.
Status avoid_node(ApiSession& session, const upgrade::ClusterState& state,
                  const upgrade::NodeState& node) {
  const std::string current = fmt::format("{}:{}", session.access().host, session.access().port);
  if (current != node.api && current != node.public_api) return {};
  for (const auto& other : state.nodes)
    if (other.name != node.name && other.connected && !other.worker && !other.api.empty())
      return session.switch_to(other.public_api);
  return {};
}

Status run_node_remove(const Arguments& arguments) {
  SHOAL_ASSIGN(const auto request, drain_request(arguments));
  if (arguments.has("ssh") && !arguments.has("reset"))
    return {Code::bad_request, "--ssh needs --reset"};
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  const auto cluster = control_of(session, arguments);
  SHOAL_ASSIGN(const auto state, cluster->state());
  const upgrade::NodeState* node = state.find(request.node);
  if (node) SHOAL_TRY(avoid_node(session, state, *node));
  std::unique_ptr<upgrade::NodeMachine> machine;
  if (arguments.has("reset")) {
    SHOAL_ASSIGN(machine, machine_to_reset(*cluster, arguments, node));
  }
  advise_to_repeat_on_interrupt();
  const auto clean = [&] {
    if (machine) say("resetting the machine");
    return machine ? machine->reset() : Status();
  };
  SHOAL_ASSIGN(const size_t evicted, upgrade::remove_node(*cluster, request, clean));
  const char* rest = arguments.has("reset")
                         ? ""
                         : "; `shoal reset` on its machine deletes its keys, data and last pods";
  return print_node_result(arguments, "Removed", evicted, request.node + " is removed" + rest);
}

// Returns an error until the node is a healthy member of the Raft group.
Status check_promoted(upgrade::ClusterControl& cluster, const std::string& name) {
  SHOAL_ASSIGN(const auto state, cluster.state());
  const upgrade::NodeState* node = state.find(name);
  if (!node) return {Code::gone, name + " is no longer a member"};
  const auto votes = [&](const auto& group) { return group.contains(name); };
  const bool in_group = node->learner || std::ranges::any_of(state.voter_groups, votes);
  if (in_group && !node->worker && node->trouble.empty()) return {};
  return {Code::timeout, fmt::format("{} is promoted, but {}; see its log", name,
                                     node->trouble.empty() ? "has no replica yet" : node->trouble)};
}

Status run_node_promote(const Arguments& arguments) {
  SHOAL_ASSIGN(const auto request, drain_request(arguments));
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  const auto cluster = control_of(session, arguments);
  SHOAL_ASSIGN(const auto state, cluster->state());
  if (const auto* node = state.find(request.node)) SHOAL_TRY(avoid_node(session, state, *node));
  SHOAL_ASSIGN(const auto link, open_api_link(session.access()));
  SHOAL_TRY(cluster::ask_node(*link, cluster::PromoteMember{request.node}, promotion_timeout));
  say("waiting until " + request.node + " has a replica");
  SHOAL_TRY(cluster->poll(request.timeout, [&] { return check_promoted(*cluster, request.node); }));
  return print_node_result(arguments, "Replica", 0,
                           request.node + " has a replica and the keys of the cluster");
}

template <Status (*run)(const Arguments&)>
Result<int> with_exit_code(const Arguments& arguments) {
  const Status status = run(arguments);
  if (status.ok()) return 0;
  if (status.code() == Code::bad_request) return status;
  say(status.message());
  return status.code() == upgrade::majority_needed ? exit_majority_needed : exit_failed;
}

std::vector<Command> node_verbs() {
  const Option timeout{"timeout", "DURATION",
                       "how long to wait for the pods, the copies or the node", "5m"};
  return {
      {"node maintenance", "NODE [--end] [--force] [--timeout DURATION] [-o json]",
       "Moves the pods of a node away, so that its machine can be shut down",
       "The command checks that the cluster keeps its majority without the node, keeps new pods\n"
       "away from it, and evicts its pods. It respects PodDisruptionBudgets. Pods of DaemonSets\n"
       "and static pods stay. The node passes the API address and the leadership on when it "
       "stops.\n\n"
       "If the node stores replicated volumes, it first waits until they can do without it.\n"
       "With --end, it waits until the node is healthy, and lets it get pods again.\n"
       "The exit code is 3 if the cluster would lose its majority, or these volumes would stop.\n\n"
       "  shoal node maintenance b\n"
       "  ssh root@b reboot\n"
       "  shoal node maintenance b --end\n",
       with_cluster_options(
           {{"end", "", "end the maintenance"},
            {"force", "",
             "go on if the majority, copies or pods without a controller would be lost"},
            timeout}),
       nullptr, false, with_exit_code<run_node_maintenance>},
      {"node remove", "NODE [--reset] [--force] [--timeout DURATION] [-o json]",
       "Removes a node from the cluster for good",
       "The command evicts the pods of the node, ends its membership, and deletes its Node. It\n"
       "also removes a node that is down. If the cluster would lose its majority, it refuses\n"
       "with the exit code 3. Without --force, it first moves the node's copies of replicated\n"
       "volumes away, and refuses likewise unless three other nodes have disks.\n\n"
       "The machine keeps its data and the keys of the cluster until you run `shoal reset` there.\n"
       "With --reset, the command does that through ssh.\n\n"
       "  shoal node remove c\n"
       "  shoal node remove c --reset\n",
       with_cluster_options(with_ssh_options(
           {{"reset", "", "also run `shoal reset` on the machine"},
            {"ssh", "DESTINATION", "the machine for --reset (default: as given to `shoal create`)"},
            {"force", "",
             "go on if volumes or bare pods would be lost, or pods remain after the timeout"},
            timeout})),
       nullptr, false, with_exit_code<run_node_remove>},
      {"node promote", "NODE [--timeout DURATION] [-o json]", "Turns a worker into a replica",
       "The node restarts its shoald, gets all keys and Secrets of the cluster, and may get a "
       "vote.\n"
       "Its pods keep running. Promote only a machine that you trust, because this cannot be\n"
       "undone. A cluster has at most nine replicas; dead ones count until you remove them.\n\n"
       "  shoal node promote d\n",
       with_cluster_options({timeout}), nullptr, false, with_exit_code<run_node_promote>},
  };
}

}  // namespace

Command node_command() {
  return {
      .name = "node",
      .usage = "(maintenance | remove | promote) NODE",
      .summary = "Takes a node out of service, removes it, or promotes a worker",
      .help = "`shoal node VERB --help` explains one of them. To add a node, use `shoal create`.\n",
      .verbs = node_verbs};
}

}  // namespace shoal::cli
