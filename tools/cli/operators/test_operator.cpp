// shoal test-operator: reads its options, and prints the report of tools/sdk/operators.

#include <fmt/format.h>
#include <signal.h>
#include <unistd.h>

#include <filesystem>
#include <thread>

#include "schema/base/escaping.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "schema/model/api/time.hpp"
#include "tools/cli/command.hpp"
#include "tools/machines/local/processes.hpp"
#include "tools/sdk/operators/runner/isolation.hpp"
#include "tools/sdk/operators/runner/search.hpp"

namespace shoal::cli {
namespace {

constexpr int operator_jobs_max = 64;
std::atomic<bool> operator_test_interrupted = false;

constexpr const char* test_operator_help =
    R"(Runs a scenario in throw-away clusters with simulated pods: first without faults, then once
for each plan. The operator is any program that reads $KUBECONFIG. A plan has one of these faults:

  kill-after, kill-before   the operator is killed at one of its writes, and starts again
  lose-answer               a write succeeds, but the operator gets a timeout
  down                      the operator does not run during a step
  delay                     the watch of one kind is late
  merge                     a watch leaves out short-lived states
  stale                     after a restart, lists with resourceVersion=0 show an older revision

The objects and the numbers of creates and deletes must be as in the runs without faults. A
difference is reported if it repeats. A scenario:

  given: config/crd/websites.yaml     # files or objects that exist before the operator starts
  operator:
    env: {POD_NAMESPACE: default}
  steps:
  - apply: {apiVersion: example.com/v1, kind: Website, metadata: {name: blog}, spec: {replicas: 1}}
  - expect: {kind: Deployment, metadata: {name: blog}}
  - patch: {kind: Website, metadata: {name: blog}, spec: {replicas: 3}}
  - delete: {kind: Website, metadata: {name: blog}}

  shoal test-operator --scenario scenario.yaml -- ./manager

Exit codes: 0 no difference; 1 a difference; 2 wrong use; 3 no result, for example because the
scenario fails without faults. See docs/how-to/testing-operators.md.
)";

Result<Duration> positive_duration(const Arguments& arguments, const std::string& name) {
  const auto parsed = api::Duration::parse(arguments.get(name));
  if (parsed.ok() && parsed->ns() > 0 && Duration(parsed->ns()) <= 7 * 24h)
    return Duration(parsed->ns());
  return Status(Code::bad_request, fmt::format("--{} takes a duration such as 30s or 5m, not '{}'",
                                               name, arguments.get(name)));
}

Result<operators::TestSettings> test_settings_of(const Arguments& arguments) {
  if (!arguments.has("scenario") || arguments.rest().empty() || !arguments.words().empty())
    return Status(Code::bad_request, "give --scenario, and the operator's command after --");
  operators::TestSettings settings;
  SHOAL_ASSIGN(settings.scenario, scenario::load(arguments.get("scenario")));
  SHOAL_ASSIGN(settings.quiet, positive_duration(arguments, "quiet-period"));
  settings.command = arguments.rest();
  settings.shoald = local::executable_folder() + "/shoald";
  for (const auto& program : {settings.shoald, settings.command.front()})
    if (program.find('/') != std::string::npos && access(program.c_str(), X_OK) != 0)
      return local::errno_status("cannot run " + program);
  settings.isolated = !arguments.has("host-network") && operators::prepare_isolation();
  if (!settings.isolated && !arguments.has("host-network"))
    say("This system allows no network namespaces, so the operator uses the machine's network.");
  return settings;
}

Result<operators::SearchOptions> search_options(const Arguments& arguments, bool isolated) {
  operators::SearchOptions options{.only_list = arguments.has("list"),
                                   .fail_fast = arguments.has("fail-fast"),
                                   .say = say,
                                   .interrupt = &operator_test_interrupted};
  SHOAL_ASSIGN(options.budget, positive_duration(arguments, "budget"));
  SHOAL_ASSIGN(options.patience, positive_duration(arguments, "patience"));
  // A run waits most of the time.
  options.jobs = isolated ? std::clamp(3 * std::thread::hardware_concurrency(), 3u, 12u) : 1;
  if (arguments.has("jobs")) {
    SHOAL_ASSIGN(const int jobs, arguments.number("jobs"));
    if (jobs < 1 || jobs > operator_jobs_max)
      return Status(Code::bad_request, fmt::format("--jobs must be 1 to {}", operator_jobs_max));
    options.jobs = static_cast<size_t>(jobs);
  }
  for (const auto& text : arguments.all("plan")) {
    SHOAL_ASSIGN(const auto plan, operators::parse_plan(text));
    options.plans.push_back(plan);
  }
  if (const std::string faults = arguments.get("faults"); arguments.has("faults"))
    for (const auto name : split_at(faults, ',')) {
      SHOAL_ASSIGN(const auto fault, operators::parse_fault(name));
      options.faults.insert(fault);
    }
  return options;
}

// Returns a new folder that only this user can read.
Result<std::string> new_log_folder(const Arguments& arguments) {
  std::error_code error;
  const std::filesystem::path parent = arguments.has("logs")
                                           ? std::filesystem::absolute(arguments.get("logs"), error)
                                           : std::filesystem::temp_directory_path(error);
  std::filesystem::create_directories(parent, error);
  std::string folder = (parent / "shoal-test-operator-XXXXXX").string();
  if (mkdtemp(folder.data())) return folder;
  return local::errno_status("cannot create a folder in " + parent.string());
}

std::string repeat_command(const Arguments& arguments, const operators::Plan& plan) {
  std::string text = "shoal test-operator --scenario " + shell_quoted(arguments.get("scenario"));
  if (arguments.has("host-network")) text += " --host-network";
  for (const auto& option : test_operator_command().options)
    if ((option.name == "quiet-period" || option.name == "patience") &&
        arguments.get(option.name) != option.otherwise)
      text += " --" + option.name + " " + arguments.get(option.name);
  text += " --plan " + operators::print_plan(plan) + " --";
  for (const auto& word : arguments.rest()) text += " " + shell_quoted(word);
  return text;
}

Result<int> test_operator(const Arguments& arguments) {
  SHOAL_ASSIGN(auto settings, test_settings_of(arguments));
  SHOAL_ASSIGN(auto options, search_options(arguments, settings.isolated));
  SHOAL_ASSIGN(options.folder, new_log_folder(arguments));
  signal(SIGPIPE, SIG_IGN);
  for (const int number : {SIGINT, SIGTERM})
    signal(number, [](int) { operator_test_interrupted = true; });
  const auto report = operators::search(std::move(settings), options);
  rmdir(options.folder.c_str());  // unless it has logs
  SHOAL_TRY(report);
  const bool lists = options.only_list && report->errors.empty() && !report->interrupted;
  const auto repeat = [&](const operators::Plan& plan) { return repeat_command(arguments, plan); };
  std::string text;
  if (arguments.json()) {
    json::print_pretty(operators::report_json(*report, repeat), text);
    text += "\n";
  } else if (lists) {
    for (const auto& plan : report->plans) text += operators::print_plan(plan) + "\n";
  } else if (report->plans.empty()) {
    say(report->errors.empty() ? report->ended_early : report->errors.front());
  } else {
    text = operators::report_text(*report, repeat);
  }
  print(text);
  return lists ? 0 : report->exit_code();
}

}  // namespace

Command test_operator_command() {
  return {
      .name = "test-operator",
      .usage = "--scenario FILE [OPTIONS] -- OPERATOR [ARGUMENTS]",
      .summary = test_operator_program.summary,
      .help = test_operator_help,
      .options =
          {{"scenario", "FILE", "the steps of a user, in YAML"},
           {"budget", "TIME", "start no plan after this time", "10m"},
           {"plan", "PLAN", "try only this plan; may be repeated", "", true},
           {"faults", "LIST", "try only these faults, such as kill-after,stale"},
           {"list", "", "print the plans, and try none"},
           {"fail-fast", "", "start no plan after the first difference"},
           {"jobs,j", "N", "the most plans at a time (default: 3 for each CPU, up to 12)"},
           {"quiet-period", "TIME", "a cluster without changes for this long is at rest", "5s"},
           {"patience", "TIME", "how long the operator may take to repair a difference", "20s"},
           {"host-network", "", "let the operator reach other servers; then --jobs defaults to 1"},
           {"logs", "FOLDER", "where to keep the logs of differences (default: $TMPDIR)"},
           output_option()},
      .run = nullptr,
      .run_with_code = test_operator};
}

}  // namespace shoal::cli
