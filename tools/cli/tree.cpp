// `shoal tree` shows all actors of the cluster as a tree.

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/text.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"
#include "tools/client/members.hpp"
#include "tools/machines/local/record.hpp"

namespace shoal::cli {
namespace {

std::string age_text(double seconds) {
  if (seconds < 120) return fmt::format("{:.1f}s", seconds);
  if (seconds < 7200) return fmt::format("{:.0f}m", seconds / 60);
  return fmt::format("{:.0f}h", seconds / 3600);
}

TableRow actor_row(const client::ActorView& actor) {
  auto depth = std::count(actor.path.begin(), actor.path.end(), '/');
  std::string label = std::string(2 * depth, ' ') + actor.path.substr(actor.path.rfind('/') + 1);
  return {label, actor.state, std::to_string(actor.restarts), std::to_string(actor.mailbox),
          age_text(actor.age_s)};
}

std::string json_of(const client::ActorView& actor) {
  return fmt::format(R"({{"path":{},"state":{},"restarts":{},"mailbox":{},"age_s":{:.3f}}})",
                     local::json_quoted(actor.path), local::json_quoted(actor.state),
                     actor.restarts, actor.mailbox, actor.age_s);
}

Status run_tree(const Arguments& arguments) {
  SHOAL_ASSIGN(const auto cluster, ClusterAccess::find(arguments));
  SHOAL_ASSIGN(const auto call, cluster.api());
  SHOAL_ASSIGN(auto actors, client::list_actors(call));
  // Sorts by path, with '/' before all other characters, so that children directly follow their
  // parent.
  auto before = [](const client::ActorView& a, const client::ActorView& b) {
    return std::lexicographical_compare(
        a.path.begin(), a.path.end(), b.path.begin(), b.path.end(),
        [](char x, char y) { return (x == '/' ? '\0' : x) < (y == '/' ? '\0' : y); });
  };
  std::sort(actors.begin(), actors.end(), before);
  std::vector<TableRow> rows = {{"ACTOR", "STATE", "RESTARTS", "MAILBOX", "AGE"}};
  std::string objects;
  for (const auto& actor : actors) {
    rows.push_back(actor_row(actor));
    objects += (objects.empty() ? "" : ",\n ") + json_of(actor);
  }
  print(arguments.json() ? "[" + objects + "]\n" : format_table(rows, "llrrr"));
  return {};
}

}  // namespace

Command tree_command() {
  return {"tree",
          "[-o json]",
          "Shows every actor of the cluster under its parent",
          "The table lists restarts, waiting messages and age. `shoal kill` accepts the paths.\n",
          with_cluster_options({}),
          run_tree};
}

}  // namespace shoal::cli
