// `shoal raft` shows the state of the Raft log and its members.

#include <fmt/format.h>

#include <map>
#include <thread>

#include "actors/cluster/admin/requests.hpp"
#include "actors/cluster/rules/documents.hpp"
#include "schema/base/files.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/raft_view.hpp"
#include "tools/client/api_client.hpp"
#include "tools/machines/local/record.hpp"

namespace shoal::cli {
namespace {

constexpr Duration raft_answer_timeout = std::chrono::seconds(2);
constexpr Duration membership_write_timeout = std::chrono::seconds(30);
constexpr Duration skip_timeout = std::chrono::seconds(10);
constexpr Duration ask_again = std::chrono::milliseconds(250);
constexpr Duration skip_link_timeout = std::chrono::seconds(2);

RaftAnswer ask_api(const std::string& kubeconfig, const std::string& cluster,
                   const std::string& node) {
  const auto reply = client::send_once(
      {kubeconfig, cluster + "-" + node},
      {.target = "/apis/shoal.dev/v1alpha1/raftstatuses/" + node, .timeout = raft_answer_timeout});
  return reply.ok() ? RaftAnswer{node, reply.body, ""} : RaftAnswer{node, "", reply.failure()};
}

Result<std::vector<RaftAnswer>> ask_local_cluster(const local::ClusterRecord& record) {
  SHOAL_ASSIGN(auto kubeconfig, read_whole_file(record.kubeconfig()));
  std::vector<RaftAnswer> answers;
  for (const auto& node : record.nodes)
    answers.push_back(ask_api(kubeconfig, record.plan.name, node.plan.name));
  return answers;
}

Result<std::vector<RaftAnswer>> ask_all_nodes(const ClusterAccess& cluster);

// On the node's own machine, this works without the API.
std::vector<RaftAnswer> ask_one_node(const ClusterAccess& cluster, const std::string& node) {
  auto link = cluster.link(node);
  auto report = link.ok() ? cluster::ask_node(**link, cluster::GetRaftReport{}, raft_answer_timeout)
                          : Result<cluster::RaftReport>(link.status());
  if (!report.ok()) return {{node, "", report.status().message()}};
  if (report->node == node) return {{node, cluster::raft_item(*report), ""}};
  // The API port of a worker leads to a replica.
  const auto all = ask_all_nodes(cluster);
  if (!all.ok()) return {{node, "", all.status().message()}};
  const auto own = std::ranges::find(*all, node, &RaftAnswer::node);
  return {own == all->end() ? RaftAnswer{node, "", "it is not a member"} : *own};
}

// The node that gets the request asks the others. Members that it does not reach are missing.
Result<std::vector<RaftAnswer>> ask_all_nodes(const ClusterAccess& cluster) {
  SHOAL_ASSIGN(const auto kubeconfig, cluster.api());
  const auto answer = client::send_once(
      kubeconfig,
      {.target = "/apis/shoal.dev/v1alpha1/raftstatuses", .timeout = client::list_timeout});
  if (!answer.ok()) return Status(Code::unavailable, answer.failure());
  SHOAL_ASSIGN(const auto list, json::parse(answer.body));
  const json::Value& items = json::at(list, "items");
  if (!items.is_array()) return Status(Code::internal, "the answer is not a list of raftstatuses");
  std::map<std::string, std::string> by_node;
  for (const auto& item : items.elements()) {
    by_node[json::text_at(item, {"metadata", "name"})] = json::print(item);
    for (const auto& member : json::list_at(item, {"status", "members"}))
      by_node.try_emplace(json::text_at(member, "name"));
  }
  std::vector<RaftAnswer> answers;
  for (const auto& [node, item] : by_node)
    answers.push_back({node, item, item.empty() ? "the asked node does not reach it" : ""});
  return answers;
}

Result<LogIndex> index_of(const std::string& word) {
  const uint64_t index = parse_integer<uint64_t>(word).value_or(0);
  if (index == 0)
    return Status(Code::bad_request, fmt::format("'{}' is not the number of an entry", word));
  return LogIndex{index};
}

}  // namespace

Result<std::vector<RaftAnswer>> ask_raft(const Arguments& arguments) {
  SHOAL_ASSIGN(auto cluster, ClusterAccess::find(arguments));
  if (arguments.has("node")) return ask_one_node(cluster, arguments.get("node"));
  if (const auto& record = cluster.local_record()) return ask_local_cluster(*record);
  auto answers = ask_all_nodes(cluster);
  if (answers.ok() || cluster.is_remote()) return answers;
  say("asking only this node: " + answers.status().message());
  return ask_one_node(cluster, cluster.own_node());
}

namespace {

// `shoal raft skip` skips a log entry that crashes every replica that applies it. It repeats the
// request until the node has skipped the entry. The record may be lost if the leader fails, and
// writing it twice is harmless.
Status run_raft_skip(const Arguments& arguments) {
  SHOAL_ASSIGN(const auto index, index_of(arguments.words()[1]));
  SHOAL_ASSIGN(auto link, link_to_node(arguments));
  const auto until = std::chrono::steady_clock::now() + skip_timeout;
  while (true) {
    auto answer = cluster::ask_node(*link, cluster::SkipEntry{index}, skip_link_timeout);
    const bool again = answer.ok() || answer.status().code() == Code::unavailable;
    if (answer.ok() && *answer) break;
    if (!again) return answer.status();
    if (std::chrono::steady_clock::now() > until)
      return answer.ok() ? Status(Code::unavailable, "the entry is not skipped yet: ask again")
                         : answer.status();
    std::this_thread::sleep_for(ask_again);
  }
  print(fmt::format("entry {} is skipped: its writes are lost, and later entries are applied\n",
                    index.value));
  return {};
}

Status run_raft_remove(const Arguments& arguments) {
  const auto& name = arguments.words()[1];
  SHOAL_ASSIGN(auto link, link_to_node(arguments));
  SHOAL_TRY(
      cluster::ask_node(*link, cluster::RemoveMember{name}, membership_write_timeout).status());
  print(name + " is no longer a member; `kubectl delete node " + name + "` ends its pods\n");
  return {};
}

Status run_raft(const Arguments& arguments) {
  const auto& words = arguments.words();
  if (words.size() == 2 && words[0] == "skip") return run_raft_skip(arguments);
  if (words.size() == 2 && words[0] == "remove") return run_raft_remove(arguments);
  if (words != std::vector<std::string>{"status"})
    return Status(Code::bad_request,
                  "specify a subcommand: `shoal raft status`, `shoal raft skip INDEX`, `shoal raft "
                  "remove NODE`");
  auto answers = ask_raft(arguments);
  SHOAL_TRY(answers.status());
  auto view = view_raft(*answers);
  print(arguments.json() ? raft_json(*answers) + "\n" : view.text);
  return view.led ? Status() : Status(Code::unavailable, view.verdict);
}

}  // namespace

Command raft_command() {
  return {
      "raft",
      "(status | skip INDEX | remove NODE) [--node N] [-o json]",
      "Shows the state of Raft, skips a log entry, or removes a member",
      "status shows the role, term, vote and log indexes of each node, the voters, and the\n"
      "progress of each follower. Each node answers from its own memory, so the command also\n"
      "works without a leader. Entries between COMMITTED and LAST wait for a majority. Entries\n"
      "between APPLIED and COMMITTED are not yet visible on that node. If two nodes report that\n"
      "they lead, the one with the higher term is the leader.\n\n"
      "With --node, the command asks only that node. On the node's own machine, this works even\n"
      "if the API does not. The exit code is 1 if no leader reaches a majority, or, with --node,\n"
      "if the node does not reach a leader.\n\n"
      "skip removes the effect of a log entry that crashes every node. A node that crashes three\n"
      "times on one entry stops before it, and gets the state from a node that has applied it.\n"
      "If there is no such node, use skip. The writes of the entry are lost; they were never\n"
      "acknowledged. The command is refused if a reachable node has applied the entry or still\n"
      "can.\n\n"
      "remove ends the membership of a node that will not return, and frees its name. The node\n"
      "must be stopped, and a majority must be running. You need not remove a node that has only\n"
      "lost its data: it rejoins automatically.\n\n"
      "  shoal raft status\n"
      "  shoal raft status --node n1\n"
      "  shoal raft skip 57\n"
      "  shoal raft remove n3\n",
      with_cluster_options({node_option()}),
      run_raft};
}

}  // namespace shoal::cli
