// `shoal chaos test` installs an application in a fresh local cluster, and runs or explores there.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>

#include "tools/chaos/runner/target.hpp"
#include "tools/cli/chaos/chaos_commands.hpp"
#include "tools/cli/cluster_control.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/push.hpp"

namespace shoal::cli {
namespace {

constexpr int64_t test_nodes_max = 9;
constexpr const char* stand_in_steps = "steps: [{fault: KillPod, pod: example, duration: 1s}]";

// Finds the mistakes of the game day and the options before a cluster is started. A file without
// steps is explored.
Status read_test_plan(const Arguments& arguments, chaos::RunRequest& request) {
  const auto& words = arguments.words();
  if (words.size() > 2) return {Code::bad_request, "name one game day; each manifest needs a -f"};
  if (words.size() == 2) SHOAL_TRY(read_game_day_file(words[1], request));
  const auto day = chaos::parse_game_day(request.game_day, false);
  request.explores =
      arguments.has("explore") || words.size() == 1 || (day.ok() && day->steps.empty());
  chaos::RunRequest example = request;
  example.target.game_day = stand_in_steps;
  return chaos::requested_plan(example).status();
}

// An operator in a namespace of its own is usually not the subject of the test.
Result<std::string> default_target(const std::vector<std::string>& namespaces,
                                   const std::string& preferred) {
  if (namespaces.size() == 1) return "namespace/" + namespaces.front();
  const std::string all =
      fmt::format("the application has pods in {}", fmt::join(namespaces, ", "));
  if (!std::ranges::count(namespaces, preferred))
    return Status(Code::conflict, all + "; choose one with --target namespace/NAME");
  say(fmt::format("{}; only {} is the target, which --target changes", all, preferred));
  return "namespace/" + preferred;
}

Result<int> test_in_cluster(const Arguments& arguments, const chaos::FreshCluster& cluster,
                            const chaos::Installation& installation, chaos::RunRequest request) {
  SHOAL_ASSIGN(const std::string target,
               arguments.has("target")
                   ? arguments.get("target")
                   : default_target(cluster.namespaces(), installation.namespace_));
  const Status found = chaos::resolve_target(
      target, arguments.has("target") ? arguments.get("namespace") : "", request);
  return found.ok() ? run_and_report(arguments, std::move(request)) : failed_before_run(found);
}

}  // namespace

Status read_installation(const Arguments& arguments, chaos::Installation& installation) {
  if (arguments.has("filename")) installation.manifests = arguments.all("filename");
  if (arguments.has("image")) installation.images = arguments.all("image");
  if (arguments.has("setup")) installation.setup = arguments.get("setup");
  if (arguments.has("namespace")) {
    SHOAL_ASSIGN(installation.namespace_, checked_namespace(arguments.get("namespace")));
  }
  if (arguments.has("nodes")) {
    SHOAL_ASSIGN(installation.nodes, arguments.number("nodes"));
  }
  if (installation.nodes < 1 || installation.nodes > test_nodes_max)
    return {Code::bad_request, fmt::format("--nodes must be between 1 and {}", test_nodes_max)};
  if (arguments.has("timeout")) {
    SHOAL_ASSIGN(installation.timeout, timeout_of(arguments, 24h));
  }
  std::error_code ignored;
  installation.folder = std::filesystem::current_path(ignored);
  return {};
}

Result<FreshInstaller> FreshInstaller::prepare(chaos::Installation installation) {
  if (std::ranges::count(installation.manifests, "-")) say("reading manifests from stdin");
  SHOAL_ASSIGN(json::Array objects, chaos::read_manifests(installation));
  SHOAL_ASSIGN(std::string name, chaos::FreshCluster::reserve());
  catch_signals();
  return FreshInstaller{std::move(installation), std::move(objects), std::move(name)};
}

Result<std::unique_ptr<chaos::FreshCluster>> FreshInstaller::start(chaos::RunRequest& request,
                                                                   Progress progress) const {
  const auto tell = [&](const std::string& line) {
    if (progress == Progress::all_lines) say(line);
  };
  SHOAL_ASSIGN(auto cluster,
               chaos::FreshCluster::start(name, installation, objects, {tell, was_signalled}));
  request.kubeconfig = cluster->kubeconfig();
  request.context = request.local_cluster = name;
  request.installation = chaos::installation_json(installation);
  return cluster;
}

Result<int> run_chaos_test(const Arguments& arguments) {
  SHOAL_ASSIGN(chaos::RunRequest request, read_run_options(arguments.without("image")));
  chaos::Installation installation;
  SHOAL_TRY(read_installation(arguments, installation));
  if (installation.empty())
    return Status(Code::bad_request, "say how to install the application, with -f or --setup");
  SHOAL_TRY(read_test_plan(arguments, request));
  installation.game_day = request.game_day_file;
  SHOAL_TRY(check_run_output(arguments));
  SHOAL_ASSIGN(const auto installer, FreshInstaller::prepare(installation));
  const auto cluster = installer.start(request, Progress::all_lines);
  if (!cluster.ok()) return failed_before_run(cluster.status());
  const auto code = test_in_cluster(arguments, **cluster, installation, std::move(request));
  say("removing the local cluster " + installer.name);
  return code;
}

}  // namespace shoal::cli
