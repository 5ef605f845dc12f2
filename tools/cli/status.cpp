// `shoal status` shows the nodes of a cluster and the state that the cluster reports.

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/cli/backup_commands.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/cluster_view.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/storage.hpp"
#include "tools/operations/backup/volume_overview.hpp"
#include "tools/operations/push/lost_images.hpp"
#include "tools/operations/push/push.hpp"

namespace shoal::cli {
namespace {

constexpr Duration backup_status_timeout = std::chrono::seconds(3);

Status require_leader(Peers peers) {
  for (const auto& peer : peers)
    if (peer.leader) return {};
  return Status(Code::unavailable, "no node reports that it is the leader");
}

struct StoredFiles {
  backup::VolumeSummary volumes;
  std::vector<std::string> lost_images;
};

// It reads the answering node's own replica, so it also works without a leader.
Result<backup::Overview> read_backups(const Arguments& arguments, Peers peers, StoredFiles& files) {
  if (peers.empty()) return Status(Code::unavailable, "no node answers");
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  session.set_timeout(backup_status_timeout);
  SHOAL_ASSIGN(auto overview, backup_overview(session, true));
  const auto get_stale = [&](const std::string& method, const std::string& url, const auto&) {
    return session.send(method, url + "?resourceVersion=0");
  };
  if (const auto images = push::pushed_images({.send = get_stale}, ""); images.ok())
    files.lost_images = push::lost_images(*images);
  files.volumes = backup::summarize_volumes(read_volumes(session, true), overview);
  return overview;
}

// Without a leader, nobody records failures, so the last check proves nothing.
Result<replicated::PoolOverview> read_pool_overview(const Arguments& arguments, Peers peers) {
  SHOAL_TRY(require_leader(peers));
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  session.set_timeout(backup_status_timeout);
  return read_storage(getter_of(session));
}

// `nodes` is a table or a JSON object.
void print_with_backups(const Arguments& arguments, const std::string& nodes, Peers peers) {
  StoredFiles files;
  const auto backups = read_backups(arguments, peers, files);
  const auto storage = read_pool_overview(arguments, peers);
  const auto& lost = files.lost_images;
  if (arguments.json()) {
    json::Value all = json::parse_or_null(nodes);
    all.set("backup", backups.ok() ? backup::summary_json(*backups) : json::Value());
    all.set("volume_backups", files.volumes.json);
    all.set("storage", storage.ok() ? storage->json : json::Value());
    all.set("lost_images", json::Array(lost.begin(), lost.end()));
    return print(json::print(all) + "\n");
  }
  print(nodes + "\n" + promotion_advice(peers) +
        (backups.ok() ? backup::summary_text(*backups)
                      : "Last good backup: unknown: " + backups.status().message() + "\n"));
  print(files.volumes.text);
  if (storage.ok() && !storage->json.is_null())
    print("Replicated storage: " + storage->line + "\n");
  if (!lost.empty())
    print(
        "Warning: no node has these pushed images; unless the bucket has them, push their archives "
        "again:" +
        push::image_lines(lost) + "\n");
}

Status show_peers(const ClusterAccess& cluster, const Arguments& arguments) {
  SHOAL_ASSIGN(const auto call, cluster.api());
  SHOAL_ASSIGN(const auto peers, client::list_peers(call));
  print_with_backups(arguments, arguments.json() ? members_json(peers) : members_table(peers),
                     peers);
  return require_leader(peers);
}

Status run_status(const Arguments& arguments) {
  SHOAL_ASSIGN(auto cluster, ClusterAccess::find(arguments));
  if (!cluster.local_record()) return show_peers(cluster, arguments);
  const local::ClusterRecord& record = *cluster.local_record();
  const auto peers = local::peers_of(record);
  print_with_backups(arguments,
                     arguments.json() ? cluster_json(record, peers) : cluster_table(record, peers),
                     peers);
  return require_leader(peers);
}

}  // namespace

Command status_command() {
  return {"status",
          "[-o json]",
          "Shows the nodes of a cluster, their health and their controllers",
          "The Leader, Voters and Learners have a replica of the state. A Worker has none.\n"
          "A warning appears if fewer than three replicas work and a worker could become one.\n"
          "HEALTH is what the cluster believes. A Dead node was declared dead. A Stalled node is\n"
          "alive but does not apply the log; it hosts no controllers and gets no new pods.\n"
          "The last lines show the age of the newest backup that was restored on trial, that of\n"
          "the backup of each claim, the health of replicated volumes, and lost pushed images.\n"
          "Exit code 1 when the cluster has no leader now.\n",
          with_cluster_options({}),
          run_status};
}

}  // namespace shoal::cli
