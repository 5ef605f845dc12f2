// `shoal status` shows the nodes of a local cluster and the state that the cluster reports.

#include "tools/cli/cluster_view.hpp"
#include "tools/cli/command.hpp"

namespace shoal::cli {
namespace {

Status run_status(const Arguments& arguments) {
  SHOAL_ASSIGN(local::ClusterRecord record, local::load_record(arguments.get("name")));
  const local::Roles roles = local::roles_of(record);
  print(arguments.json() ? cluster_json(record, roles) + "\n" : cluster_table(record, roles));
  for (const auto& [node, role] : roles)
    if (role == "Leader") return {};
  return Status(Code::unavailable, "no node reports that it is the leader");
}

}  // namespace

Command status_command() {
  return {"status",
          "[--name X] [-o json]",
          "Shows the nodes of a local cluster and their roles",
          "The Leader, Voters and Learners have a replica of the state. An Edge node has none.\n"
          "Exit code 1 when the cluster has no leader now.\n",
          {cluster_name_option(), output_option()},
          run_status};
}

}  // namespace shoal::cli
