// `shoal status` shows the nodes of a cluster, and ends with a verdict over all of its parts.

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/cli/cluster_check.hpp"
#include "tools/cli/cluster_view.hpp"
#include "tools/client/poll.hpp"
#include "tools/operations/push/lost_images.hpp"

namespace shoal::cli {
namespace {

constexpr Duration pending_checks_wait = 5s;

// The failure detector knows only whether a node answers and applies the log.
void correct_health(ClusterReport& report) {
  for (client::Peer& peer : report.peers) {
    const auto state = report.verdict.state_of_node(peer.name);
    if (peer.health != "Healthy" || state <= cluster::CheckState::warning) continue;
    peer.health = peer.connected && state == cluster::CheckState::failed ? "Failing" : "Unknown";
  }
}

std::string status_json(const std::string& nodes, const ClusterReport& report) {
  json::Value all = json::parse_or_null(nodes);
  all.set("backup", report.backups ? backup::summary_json(*report.backups) : json::Value());
  all.set("volume_backups", report.volumes.json);
  all.set("storage", report.storage ? report.storage->json : json::Value());
  all.set("lost_images", json::Array(report.lost_images.begin(), report.lost_images.end()));
  all.set("verdict", report.verdict.to_json());
  return json::print(all) + "\n";
}

std::string status_text(const std::string& nodes, const ClusterReport& report) {
  std::string text = nodes + "\n" + promotion_advice(report.peers);
  text += report.backups ? backup::summary_text(*report.backups) : "Last good backup: unknown\n";
  text += report.volumes.text;
  if (report.storage && !report.storage->json.is_null())
    text += "Replicated storage: " + report.storage->line + "\n";
  if (!report.lost_images.empty())
    text +=
        "Warning: no node has these pushed images; unless the bucket has them, push their archives "
        "again:" +
        push::image_lines(report.lost_images) + "\n";
  return text + "\n" + report.verdict.to_text();
}

// With --wait, it waits for a healthy cluster, and otherwise only for pending checks.
Result<ClusterReport> await_report(const Arguments& arguments) {
  Duration wait = pending_checks_wait;
  if (arguments.has("wait")) {
    SHOAL_ASSIGN(const int64_t seconds, arguments.seconds("wait"));
    wait = std::chrono::seconds(seconds);
  }
  Result<ClusterReport> report = ClusterReport();
  client::poll_until(wait, 500ms, [&] {
    report = check_cluster(arguments);
    if (arguments.has("wait")) return report.ok() && report->verdict.is_healthy();
    return !report.ok() || report->verdict.state() != cluster::CheckState::pending;
  });
  return report;
}

Status run_status(const Arguments& arguments) {
  SHOAL_ASSIGN(auto access, ClusterAccess::find(arguments));
  const auto& record = access.local_record();
  auto checked = await_report(arguments);
  // The processes of a local cluster are known even if none of them answers.
  if (!record || checked.status().code() == Code::bad_request) SHOAL_TRY(checked);
  ClusterReport report = checked.ok() ? std::move(*checked) : ClusterReport();
  if (!checked.ok())
    report.verdict.add(cluster::Area::nodes, cluster::CheckState::failed,
                       "No node answers: " + checked.status().message() + ". Start the nodes.");
  report.verdict.add_missing_areas("It cannot be checked until a node answers.");
  correct_health(report);
  const auto& peers = report.peers;
  if (arguments.json())
    print(status_json(record ? cluster_json(*record, peers) : members_json(peers), report));
  else
    print(status_text(record ? cluster_table(*record, peers) : members_table(peers), report));
  if (report.verdict.is_healthy()) return {};
  return {Code::unavailable, "not all checks have passed"};
}

}  // namespace

Command status_command() {
  return {"status",
          "[--wait TIME] [-o json]",
          "Shows the nodes of a cluster, and checks whether all of its parts work",
          "The Leader, Voters and Learners have a replica of the state. A Worker has none.\n"
          "A warning appears if fewer than three replicas work and a worker could become one.\n"
          "A Dead node was declared dead. A Stalled node is alive, but hosts no controllers and\n"
          "gets no new pods. On a Failing node, a check has failed.\n\n"
          "The output ends with a verdict over the nodes, the network of pods, the API address,\n"
          "the Ingress, storage, backups and credentials, with the next step for each problem.\n"
          "A part is ok only if it was seen to work recently. Otherwise, it is failed or unknown,\n"
          "and the exit code is 1. Warnings do not change the exit code.\n\n"
          "  shoal status\n"
          "  shoal status --wait 2m && kubectl apply -f app.yaml\n",
          with_cluster_options(
              {{"wait", "TIME", "repeat the checks for up to this time, until all pass"}}),
          run_status};
}

}  // namespace shoal::cli
