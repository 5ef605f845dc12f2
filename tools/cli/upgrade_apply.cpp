// `shoal upgrade apply` installs a package on one node after another.

#include <fmt/format.h>

#include "schema/base/json/writer.hpp"
#include "schema/base/random.hpp"
#include "tools/cli/cluster_control.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/machine_options.hpp"
#include "tools/machines/upgrade/rollout.hpp"

namespace shoal::cli {
namespace {

std::string applied_json(const upgrade::UpgradeResult& result, const std::string& version) {
  json::Array nodes;
  for (const auto& node : result.nodes)
    nodes.emplace_back(json::Members{{"name", node.name},
                                     {"previousVersion", node.previous_version},
                                     {"changed", node.changed}});
  return json::print(json::Members{
      {"version", version}, {"nodes", std::move(nodes)}, {"levelHeld", result.level_held}});
}

std::string applied_text(const upgrade::UpgradeResult& result, const std::string& version) {
  const auto changed = std::ranges::count(result.nodes, true, &upgrade::UpgradedNode::changed);
  return fmt::format(
      "{} of {} nodes were changed; they all run {}{}", changed, result.nodes.size(), version,
      result.level_held ? "\nThe feature level is held until you run `shoal upgrade finalize`."
                        : "");
}

Status run_upgrade_apply(const Arguments& arguments) {
  const auto& words = arguments.words();
  if (words.empty()) return {Code::bad_request, "specify the file of the package"};
  std::vector<std::string> files = {words.front()}, destinations;
  for (size_t i = 1; i < words.size(); ++i)
    (words[i].ends_with(".deb") ? files : destinations).push_back(words[i]);
  upgrade::Request request{.destinations = destinations,
                           .run_id = Random(Seed::from_kernel()).suffix(12),
                           .keep_hold = arguments.has("hold"),
                           .ignore_storage = arguments.has("ignore-storage")};
  for (const auto& name : arguments.all("skip")) request.skipped.insert(name);
  SHOAL_ASSIGN(request.timeout, timeout_of(arguments, std::chrono::minutes(25)));
  SHOAL_ASSIGN(request.packages, remote::read_packages(files));
  request.connect = [&](const std::string& destination) {
    return upgrade::connect_machine(destination, ssh_options_of(arguments));
  };
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  advise_to_repeat_on_interrupt();
  SHOAL_ASSIGN(const auto result, upgrade::apply_upgrade(*control_of(session, arguments), request));
  print((arguments.json() ? applied_json : applied_text)(result, request.packages.front().version) +
        "\n");
  return {};
}

}  // namespace

Command upgrade_apply_command() {
  return {
      "upgrade apply",
      "FILE.deb... [DESTINATION...] [--timeout DURATION] [--skip NODE] [--hold] [-o json]",
      "Installs a package on one node after another, and goes back if one fails",
      "The command checks the package, the cluster and all machines, and holds the feature level.\n"
      "Then it installs the package on each node, and waits until that node is healthy. Pods,\n"
      "DNS and the Ingress keep running, and the API address moves to a node that serves.\n\n"
      "If a node does not become healthy, all nodes get their previous packages back, and the\n"
      "exit code is 1. After an interruption, repeat the command. It also installs older "
      "packages.\n\n"
      "It logs in with your ssh: as `shoal create` did, or else as root at each node's address.\n"
      "To reach some machines in another way, name their destinations. It also runs on a node.\n"
      "Name a package for each architecture of the nodes, all of one version.\n\n"
      "  shoal upgrade apply shoal_amd64.deb shoal_arm64.deb\n"
      "  shoal upgrade apply shoal_amd64.deb admin@a admin@b admin@c --hold\n",
      with_cluster_options(with_ssh_options(
          {{"timeout", "DURATION", "how long a node may take to become healthy", "90s"},
           {"skip", "NODE", "leave this node as it is; may be repeated", "", true},
           {"ignore-storage", "", "do not wait until replicated volumes have three copies"},
           {"hold", "", "keep the feature level held, so that you can still downgrade"}})),
      run_upgrade_apply};
}

}  // namespace shoal::cli
