// `shoal status` shows the nodes of a cluster and the state that the cluster reports.

#include "tools/cli/cluster_access.hpp"
#include "tools/cli/cluster_view.hpp"
#include "tools/cli/command.hpp"

namespace shoal::cli {
namespace {

Status require_leader(Peers peers) {
  for (const auto& peer : peers)
    if (peer.leader) return {};
  return Status(Code::unavailable, "no node reports that it is the leader");
}

Status show_peers(const ClusterAccess& cluster, bool json) {
  SHOAL_ASSIGN(const auto call, cluster.api());
  SHOAL_ASSIGN(const auto peers, local::list_peers(call));
  print(json ? members_json(peers) + "\n" : members_table(peers));
  return require_leader(peers);
}

Status run_status(const Arguments& arguments) {
  SHOAL_ASSIGN(auto cluster, ClusterAccess::find(arguments));
  if (!cluster.local_record()) return show_peers(cluster, arguments.json());
  const local::ClusterRecord& record = *cluster.local_record();
  const auto peers = local::peers_of(record);
  print(arguments.json() ? cluster_json(record, peers) + "\n" : cluster_table(record, peers));
  return require_leader(peers);
}

}  // namespace

Command status_command() {
  return {"status",
          "[-o json]",
          "Shows the nodes of a cluster, their health and their controllers",
          "The Leader, Voters and Learners have a replica of the state. An Edge node has none.\n"
          "HEALTH is what the cluster believes. A Dead node was declared dead. A Stalled node is\n"
          "alive but does not apply the log; it hosts no controllers and gets no new pods.\n"
          "Exit code 1 when the cluster has no leader now.\n",
          with_cluster_options({}),
          run_status};
}

}  // namespace shoal::cli
