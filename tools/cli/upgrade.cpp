// `shoal upgrade` shows and raises the cluster's feature level.

#include <thread>

#include "actors/cluster/admin/requests.hpp"
#include "actors/cluster/rules/raft_document.hpp"
#include "actors/cluster/rules/upgrade.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/upgrade_view.hpp"

namespace shoal::cli {
namespace {

constexpr Duration upgrade_link_timeout = std::chrono::seconds(5);
constexpr Duration level_write_timeout = std::chrono::seconds(30);
constexpr Duration check_every = std::chrono::milliseconds(200);
constexpr int reconciles_max = 50;  // polls while the level rises

// Proposes a transaction through the proposer of the connected node.
Result<store::Outcome> propose(ClientLink& link, log::Transaction transaction) {
  transaction.user = "system:admin";
  return cluster::ask_node(link, replica::Propose{std::move(transaction)}, level_write_timeout);
}

Result<UpgradeView> ask_node(ClientLink& link) {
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
  SHOAL_ASSIGN(const auto outcome, propose(*link, cluster::hold_level()));
  if (outcome.refusal != store::Refusal::absent) SHOAL_TRY(store::to_status(outcome));
  SHOAL_ASSIGN(const auto view, ask_node(*link));
  return show(arguments, view);
}

// Waits while the level can rise by itself, but not for members whose programs must be upgraded.
Status finalize(const Arguments& arguments) {
  SHOAL_ASSIGN(auto link, link_to_node(arguments));
  SHOAL_ASSIGN(const auto outcome, propose(*link, cluster::let_level_rise()));
  if (outcome.refusal != store::Refusal::missing) SHOAL_TRY(store::to_status(outcome));
  for (int reconciles_left = reconciles_max;; --reconciles_left) {
    SHOAL_ASSIGN(const auto view, ask_node(*link));
    if (!view.rises || reconciles_left == 0) return show(arguments, view);
    std::this_thread::sleep_for(check_every);
  }
}

Status run_upgrade(const Arguments& arguments) {
  const auto& words = arguments.words();
  if (words.size() == 1 && words[0] == "status") return status(arguments);
  if (words.size() == 1 && words[0] == "hold") return hold(arguments);
  if (words.size() == 1 && words[0] == "finalize") return finalize(arguments);
  return {Code::bad_request, "specify status, hold or finalize"};
}

}  // namespace

Command upgrade_command() {
  return {
      "upgrade",
      "(status | hold | finalize) [--node N] [-o json]",
      "Shows and controls the cluster's feature level during an upgrade",
      "Each version of shoald supports a range of feature levels. The cluster writes only the\n"
      "formats of its current level, so you can upgrade one node at a time: stop shoald, start\n"
      "the new version, and wait until the node is ready.\n\n"
      "The level rises automatically when all members, including stopped ones, support the next\n"
      "one. After that, the old version refuses to start and exits with code 78.\n\n"
      "To be able to roll back, run `hold` before you upgrade the first node. The level then\n"
      "stays the same until you run `finalize`.\n\n"
      "  shoal upgrade status       shows the current level and the levels of each member\n"
      "  shoal upgrade hold\n"
      "  shoal upgrade finalize     lets the level rise, and shows the result\n",
      with_cluster_options({node_option()}),
      run_upgrade};
}

}  // namespace shoal::cli
