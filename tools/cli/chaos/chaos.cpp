// `shoal chaos` and its table of subcommands.

#include <fmt/format.h>

#include <algorithm>

#include "tools/chaos/plan/game_day.hpp"
#include "tools/cli/chaos/chaos_commands.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"

namespace shoal::cli {
namespace {

struct ChaosVerb {
  std::string_view name;
  Result<int> (*run)(const Arguments& arguments);
  bool finds_cluster;
  std::vector<std::string_view> options;
};

std::vector<Option> chaos_options() {
  return {{"filename,f", "PATH", "test, shrink: manifests, as a file or a folder; may be repeated",
           "", true},
          {"setup", "COMMAND", "test, shrink: a shell command that completes the installation"},
          {"nodes", "N", "test, shrink: the size of the cluster (3)"},
          {"timeout", "DURATION", "test, shrink: how long the installation may take (5m)"},
          {"explore", "", "test: draw the faults, although the game day has steps"},
          {"preset", "NAME", "run: the faults to inject, instead of a file"},
          {"target", "KIND/NAME", "your workload or namespace"},
          {"namespace,n", "NAME", "the namespace of --target, and of manifests without one"},
          {"for", "DURATION", "how long to go on (presets: 2m, explore: 10m, shrink: 15m)"},
          {"seed", "N", "repeat the choices of an earlier run"},
          {"dry-run", "", "run: check and print the plan, and inject nothing"},
          {"probe", "PROBE", "check your application; may be repeated", "", true},
          {"stop-on-violation", "", "run, test: inject no more faults after a violation"},
          {"force", "", "allow faults that endanger the quorum or a disruption budget"},
          {"image", "IMAGE",
           "with -f or --setup, an archive of your images, which may be repeated; otherwise an "
           "image with busybox for the workload",
           "", true},
          {"out", "DIR", "the folder for the files (test, run, explore: the current one)"},
          {"junit", "FILE", "also write the verdicts as JUnit XML"},
          {"export-history", "FILE", "check: write the history for other checkers"}};
}

Status check_verb_options(const ChaosVerb& verb, const Arguments& arguments) {
  const auto own = chaos_options();
  for (const auto& option : with_cluster_options(own)) {
    const bool applies = std::ranges::count(own, option.name, &Option::name)
                             ? std::ranges::count(verb.options, std::string_view(option.name)) > 0
                             : verb.finds_cluster;
    const std::string name = option.name.substr(0, option.name.find(','));
    if (!applies && name != "output" && arguments.has(name))
      return {Code::bad_request,
              fmt::format("`shoal chaos {}` has no option --{}", verb.name, name)};
  }
  if (arguments.has("output") && !arguments.json())
    return {Code::bad_request, "the only format of --output is json"};
  if (!arguments.rest().empty())
    return {Code::bad_request, fmt::format("'{}' is not understood", arguments.rest().front())};
  return {};
}

Result<int> run_chaos(const Arguments& arguments) {
  const ChaosVerb verbs[] = {
      {"test",
       run_chaos_test,
       false,
       {"filename,f", "image", "setup", "nodes", "timeout", "explore", "target", "namespace,n",
        "for", "seed", "probe", "stop-on-violation", "force", "out", "junit"}},
      {"run",
       run_chaos_run,
       true,
       {"target", "namespace,n", "preset", "for", "seed", "dry-run", "probe", "stop-on-violation",
        "force", "image", "out", "junit"}},
      {"explore",
       run_chaos_run,
       true,
       {"target", "namespace,n", "for", "seed", "probe", "force", "image", "out", "junit"}},
      {"shrink",
       run_chaos_shrink,
       true,
       {"filename,f", "image", "setup", "nodes", "timeout", "namespace,n", "for", "force", "out"}},
      {"stop", run_chaos_stop, true, {}},
      {"check", run_chaos_check, false, {"out", "junit", "export-history"}}};
  for (const auto& verb : verbs) {
    if (arguments.words().empty() || arguments.words().front() != verb.name) continue;
    SHOAL_TRY(check_verb_options(verb, arguments));
    return verb.run(arguments);
  }
  return Status(Code::bad_request,
                "the first word must be test, run, explore, shrink, stop or check");
}

std::string chaos_help() {
  std::string text =
      "test     is the command for CI. It starts a fresh local cluster, installs your "
      "application,\n"
      "         and waits until it is ready. It then runs the steps of FILE, or else explores.\n"
      "         It writes report.html, run.json and junit.xml, and removes the cluster, also\n"
      "         after Ctrl-C. It needs root.\n"
      "run      starts a workload in a namespace of its own, injects faults, and checks that the\n"
      "         cluster keeps its guarantees. It prints a summary, and writes report.html and\n"
      "         run.json. FILE is a game day of your own (docs/reference/chaos.md). Ctrl-C ends\n"
      "         the faults and writes a partial report. Nodes need --allow-faults, which those\n"
      "         of `shoal up` have. --target derives probes from the Services and Ingresses of\n"
      "         your application and, without a preset or a file, faults from its pods, nodes\n"
      "         and volumes.\n"
      "explore  is a run that draws overlapping faults of all types, until a property is\n"
      "         violated. In a local cluster, it also powers off all nodes at once. With\n"
      "         --target, most faults hit its pods, including evictions, drains and rollouts.\n"
      "shrink   repeats parts of a run that found a violation, with its probes and commands.\n"
      "         It writes the smallest game day that shows it as shrunk.yaml, beside run.json.\n"
      "         After `test`, or with -f, each trial gets a fresh cluster and installation.\n"
      "stop     ends all faults, and the run that injects them. It needs no quorum.\n"
      "check    judges a saved run again, without a cluster.\n\n"
      "Presets:\n";
  for (const auto& preset : chaos::presets())
    text += fmt::format("  {:<8} {}\n", preset.name, preset.summary);
  return text +
         "\nExit codes: 0 all properties held, 1 one was violated, 2 wrong use, 3 inconclusive.\n"
         "stop exits with 3 if it could not reach every node, and shrink if it could not\n"
         "repeat the violation.\n\n"
         "  shoal chaos test -f manifests/ --image app.tar --for 5m\n"
         "  shoal chaos run --target deployment/shop\n"
         "  shoal chaos run --preset all --for 2m\n"
         "  shoal chaos run --preset network --probe 'http://web/ gap<2s' --junit chaos.xml\n"
         "  shoal chaos run game-day.yaml --dry-run\n"
         "  shoal chaos explore --for 10m\n"
         "  shoal chaos shrink run.json\n"
         "  shoal chaos check run.json\n";
}

}  // namespace

Command chaos_command() {
  return {.name = "chaos",
          .usage =
              "(test -f MANIFESTS [FILE] | run (--target KIND/NAME | --preset NAME | FILE) | "
              "explore [FILE] | "
              "shrink run.json | stop | check run.json)",
          .summary = chaos_program.summary,
          .help = chaos_help(),
          .options = with_cluster_options(chaos_options()),
          .run = nullptr,
          .run_with_code = run_chaos};
}

}  // namespace shoal::cli
