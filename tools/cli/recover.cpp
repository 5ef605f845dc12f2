// `shoal recover` continues a cluster that has permanently lost its quorum.

#include <fmt/format.h>

#include "actors/cluster/recovery/recovery.hpp"
#include "schema/base/random.hpp"
#include "tools/cli/command.hpp"
#include "tools/machines/local/record.hpp"

namespace shoal::cli {
namespace {

std::string result_json(const cluster::RecoveryPlan& plan, const cluster::Recovered* done) {
  std::string ended;
  for (const auto& name : plan.ended)
    ended += (ended.empty() ? "" : ",") + local::json_quoted(name);
  return fmt::format(
      R"({{"done":{},"nothing_lost":{},"ended":[{}],"plan":{},"node":{},"epoch":{},"kept_at":{}}})",
      done != nullptr, plan.nothing_lost, ended, local::json_quoted(plan.text),
      local::json_quoted(done ? done->node : ""), done ? done->epoch.value : 0,
      local::json_quoted(done ? done->kept_at : ""));
}

Status run_recover(const Arguments& arguments) {
  std::vector<cluster::Survivor> survivors;
  for (const auto& data_dir : arguments.words()) {
    SHOAL_ASSIGN(auto survivor, cluster::inspect(data_dir));
    survivors.push_back(std::move(survivor));
  }
  if (survivors.empty()) return Status(Code::bad_request, "specify the remaining data directories");
  SHOAL_ASSIGN(auto plan, cluster::plan_recovery(survivors));
  const auto& chosen = survivors[plan.chosen];
  if (!arguments.has("yes")) {
    if (arguments.json()) print(result_json(plan, nullptr) + "\n");
    if (!arguments.json())
      print(plan.text +
            "\n"
            "Nothing was changed. To recover, repeat the command with --yes.\n");
    return {};
  }
  if (!arguments.json()) print(plan.text + "\n");
  SHOAL_ASSIGN(auto done,
               cluster::recover(chosen.data_dir, MemberId{entropy()}, system_clock().wall()));
  if (arguments.json()) {
    print(result_json(plan, &done) + "\n");
    return {};
  }
  print(fmt::format(
      "Done: epoch {} of the cluster, revision {}. Start {} as before; it leads alone.\n"
      "The old log and state are in {}: remove them when all is well.\n",
      done.epoch.value, done.revision.value, done.node.empty() ? "the node" : done.node,
      done.kept_at));
  return {};
}

}  // namespace

Command recover_command() {
  return {
      "recover",
      "[--yes] [-o json] DATA-DIR [DATA-DIR ...]",
      "Recovers a cluster from one disk after a majority of the voters was lost permanently",
      "If you can still start a majority of the voters, do that instead: it loses nothing.\n\n"
      "Stop shoald on the remaining nodes, and specify every data directory that is readable,\n"
      "including copies from other machines. Without --yes, the command changes nothing. It\n"
      "reports which log is the newest, which writes may be lost, and which nodes must rejoin.\n"
      "With --yes, the node with the newest log becomes the only member of the cluster. It keeps\n"
      "its log entries, certificates and keys, and a backup of its old log and state. All other\n"
      "nodes are refused until they rejoin with an empty data directory and a join token.\n\n"
      "  shoal recover /var/lib/shoal\n"
      "  shoal recover --yes /var/lib/shoal /mnt/disk-of-n2/shoal\n",
      {output_option(), {"yes", "", "do it"}},
      run_recover};
}

}  // namespace shoal::cli
