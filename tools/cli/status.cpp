// `shoal status` shows the nodes of a local cluster and the state that the cluster reports.

#include "tools/cli/cluster_view.hpp"
#include "tools/cli/command.hpp"

namespace shoal::cli {
namespace {

Status run_status(const Arguments& arguments) {
  SHOAL_ASSIGN(local::ClusterRecord record, local::load_record(arguments.get("name")));
  const auto peers = local::peers_of(record);
  print(arguments.json() ? cluster_json(record, peers) + "\n" : cluster_table(record, peers));
  for (const auto& peer : peers)
    if (peer.leader) return {};
  return Status(Code::unavailable, "no node reports that it is the leader");
}

}  // namespace

Command status_command() {
  return {"status",
          "[--name X] [-o json]",
          "Shows the nodes of a local cluster, their health and their controllers",
          "The Leader, Voters and Learners have a replica of the state. An Edge node has none.\n"
          "HEALTH is what the cluster believes. A Dead node was declared dead. A Stalled node is\n"
          "alive but does not apply the log; it hosts no controllers and gets no new pods.\n"
          "Exit code 1 when the cluster has no leader now.\n",
          {cluster_name_option(), output_option()},
          run_status};
}

}  // namespace shoal::cli
