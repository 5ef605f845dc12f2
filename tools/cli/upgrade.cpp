// `shoal upgrade` shows and raises the cluster's feature level.

#include <thread>

#include "actors/cluster/admin/requests.hpp"
#include "actors/cluster/rules/documents.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/upgrade_view.hpp"
#include "tools/machines/upgrade/cluster_control.hpp"

namespace shoal::cli {
namespace {

constexpr Duration upgrade_link_timeout = std::chrono::seconds(5);
constexpr Duration check_every = std::chrono::milliseconds(200);
constexpr int reconciles_max = 50;  // polls while the level rises

Result<UpgradeView> ask_node(link::ClientLink& link) {
  SHOAL_ASSIGN(const auto report,
               cluster::ask_node(link, cluster::GetRaftReport{}, upgrade_link_timeout));
  return view_upgrade({{"this node", cluster::raft_item(report), ""}});
}

Status show(const Arguments& arguments, const UpgradeView& view) {
  print(arguments.json() ? upgrade_json(view) + "\n" : upgrade_text(view));
  return {};
}

Status status(const Arguments& arguments) {
  SHOAL_ASSIGN(const auto answers, ask_raft(arguments));
  SHOAL_ASSIGN(const auto view, view_upgrade(answers));
  return show(arguments, view);
}

Status hold(const Arguments& arguments) {
  SHOAL_ASSIGN(auto link, link_to_node(arguments));
  SHOAL_TRY(upgrade::set_level_hold(*link, true));
  SHOAL_ASSIGN(const auto view, ask_node(*link));
  return show(arguments, view);
}

// Waits while the level can rise by itself, but not for members whose programs must be upgraded.
Status finalize(const Arguments& arguments) {
  SHOAL_ASSIGN(auto link, link_to_node(arguments));
  SHOAL_TRY(upgrade::set_level_hold(*link, false));
  for (int reconciles_left = reconciles_max;; --reconciles_left) {
    SHOAL_ASSIGN(const auto view, ask_node(*link));
    if (!view.rises || reconciles_left == 0) return show(arguments, view);
    std::this_thread::sleep_for(check_every);
  }
}

template <Status (*run)(const Arguments&)>
Command level_verb(const std::string& verb, std::string summary, std::string help) {
  const auto checked = [](const Arguments& arguments) {
    if (arguments.words().empty()) return run(arguments);
    return Status(Code::bad_request, "unexpected argument " + arguments.words().front());
  };
  return {"upgrade " + verb,
          "[--node N] [-o json]",
          std::move(summary),
          std::move(help),
          with_cluster_options({node_option()}),
          checked};
}

std::vector<Command> upgrade_verbs() {
  return {
      upgrade_apply_command(),
      level_verb<status>("status", "Shows the feature level, and the levels that each member knows",
                         "The last line says what the next level waits for.\n"),
      level_verb<hold>(
          "hold", "Keeps the feature level as it is",
          "Until you run `finalize`, each node can go back to the previous version.\n"),
      level_verb<finalize>(
          "finalize", "Lets the feature level rise, and shows the result",
          "The level rises when all members, including stopped ones, support the next\n"
          "one. After that, the old version refuses to start and exits with code 78.\n"),
  };
}

}  // namespace

Command upgrade_command() {
  return {
      .name = "upgrade",
      .usage = "(apply FILE.deb... | status | hold | finalize)",
      .summary = "Upgrades the nodes one after another, and controls the feature level",
      .help =
          "Each version of shoald supports a range of feature levels. The cluster writes only the\n"
          "formats of its current level, so its nodes can run different versions for a while.\n"
          "`apply` does all steps. The other verbs are for upgrades with your own tools.\n\n"
          "  shoal upgrade apply shoal_amd64.deb\n",
      .verbs = upgrade_verbs};
}

}  // namespace shoal::cli
