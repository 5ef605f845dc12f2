// `shoal raft` shows the state of the Raft log and its members.

#include <fmt/format.h>

#include "actors/link/client_link.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/raft_skip.hpp"
#include "tools/cli/raft_view.hpp"
#include "tools/local_cluster/api.hpp"
#include "tools/local_cluster/record.hpp"

namespace shoal::cli {
namespace {

constexpr int answer_timeout_ms = 2000;
constexpr Duration link_timeout = std::chrono::seconds(2);
constexpr Duration membership_write_timeout = std::chrono::seconds(30);

RaftAnswer ask_api(const std::string& kubeconfig, const std::string& cluster,
                   const std::string& node) {
  local::ApiCall call;
  call.kubeconfig = kubeconfig;
  call.context = cluster + "-" + node;
  call.target = "/apis/shoal.dev/v1alpha1/raftstatuses/" + node;
  call.timeout_ms = answer_timeout_ms;
  auto answer = local::call_api(call);
  if (!answer.ok()) return {node, "", answer.status().message()};
  if (answer->status != 200) return {node, "", local::failure_of(*answer)};
  return {node, answer->body, ""};
}

Result<std::vector<RaftAnswer>> ask_local_cluster(const Arguments& arguments) {
  SHOAL_ASSIGN(local::ClusterRecord record, local::load_record(arguments.get("name")));
  SHOAL_ASSIGN(auto kubeconfig, local::read_whole_file(record.kubeconfig()));
  std::vector<RaftAnswer> answers;
  for (const auto& node : record.nodes)
    answers.push_back(ask_api(kubeconfig, record.plan.name, node.plan.name));
  return answers;
}

// Asks the node with the given data directory through its peer port, which works without the API.
Result<std::vector<RaftAnswer>> ask_here(const Arguments& arguments) {
  SHOAL_ASSIGN(auto options, node_at(arguments));
  RaftAnswer answer{options.node, "", ""};
  auto link = ClientLink::open(options, link_timeout);
  auto item = link.ok() ? (*link)->ask(PeerFrame::raft_status, {}, link_timeout)
                        : Result<Bytes>(link.status());
  if (item.ok())
    answer.item = item->view();
  else
    answer.why = item.status().message();
  return std::vector<RaftAnswer>{answer};
}

}  // namespace

Result<std::vector<RaftAnswer>> ask_raft(const Arguments& arguments) {
  return arguments.has("data-dir") ? ask_here(arguments) : ask_local_cluster(arguments);
}

namespace {

Status run_raft_remove(const Arguments& arguments) {
  const auto& name = arguments.words()[1];
  SHOAL_ASSIGN(auto link, link_to_node(arguments, link_timeout));
  SHOAL_TRY(
      link->ask(PeerFrame::remove_member, Bytes::copy(name), membership_write_timeout).status());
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
      "(status | skip INDEX | remove NODE) [--name X] [-o json] [--data-dir DIR --node N --at "
      "HOST:PORT]",
      "Shows the state of Raft, skips a log entry, or removes a member",
      "status shows the role, term, vote and log indexes of each node, the voters, and the\n"
      "progress of each follower. Each node answers from its own memory, so the command also\n"
      "works without a leader. Entries between COMMITTED and LAST wait for a majority. Entries\n"
      "between APPLIED and COMMITTED are not yet visible on that node. If two nodes report that\n"
      "they lead, the one with the higher term is the leader.\n\n"
      "With --data-dir, the command asks only the node that uses this directory, through its\n"
      "peer port. You need permission to read the directory. The exit code is 1 if no leader\n"
      "reaches a majority, or, with --data-dir, if the node does not reach a leader.\n\n"
      "skip removes the effect of a log entry that crashes every node. A node that crashes three\n"
      "times on one entry stops before it, and gets the state from a node that has applied it.\n"
      "If there is no such node, use skip. The writes of the entry are lost; they were never\n"
      "acknowledged. The command is refused if a reachable node has applied the entry or still\n"
      "can.\n\n"
      "remove ends the membership of a node that will not return, and frees its name. The node\n"
      "must be stopped, and a majority must be running. You need not remove a node that has only\n"
      "lost its data: it rejoins automatically.\n\n"
      "  shoal raft status\n"
      "  shoal raft status --data-dir /var/lib/shoal --node n1 --at 10.0.0.1:7443\n"
      "  shoal raft skip 57\n"
      "  shoal raft remove n3\n",
      {cluster_name_option(),
       output_option(),
       {"data-dir", "DIR", "data directory of the node to ask"},
       {"node", "N", "its name"},
       {"at", "HOST:PORT", "peer address of the node"}},
      run_raft};
}

}  // namespace shoal::cli
