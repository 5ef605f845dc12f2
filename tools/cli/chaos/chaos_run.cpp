// `shoal chaos run` reads its options, follows the run, and writes its files.

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>

#include "schema/base/files.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "schema/model/api/time.hpp"
#include "tools/chaos/runner/preflight.hpp"
#include "tools/chaos/runner/target.hpp"
#include "tools/cli/chaos/chaos_commands.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/terminal.hpp"
#include "tools/operations/ui/assets.hpp"

namespace shoal::cli {
namespace {

Status read_game_day(const Arguments& arguments, chaos::RunRequest& request) {
  const auto& words = arguments.words();
  request.explores = words.front() == "explore";
  if (request.explores && words.size() == 1 && !arguments.has("target") &&
      !arguments.has("namespace")) {
    request.preset = "all";
    return {};
  }
  request.preset = arguments.get("preset");
  if (arguments.has("namespace") && !arguments.has("target"))
    return {Code::bad_request, "--namespace needs --target"};
  if (arguments.has("target") && words.size() == 1 && !arguments.has("preset")) return {};
  if (words.size() + arguments.has("preset") != 2 || (words.size() == 1 && request.preset.empty()))
    return {Code::bad_request,
            "name a --target, a preset, such as --preset all, or one game day file"};
  return words.size() == 1 ? Status() : read_game_day_file(words[1], request);
}

bool names_cluster(const Arguments& arguments) {
  const char* variable = std::getenv("KUBECONFIG");
  return (variable && *variable) || arguments.has("kubeconfig") || arguments.has("name") ||
         arguments.has("data-dir") || arguments.has("config");
}

Status print_plan(const Arguments& arguments, chaos::RunRequest request, chaos::ChaosPlan plan) {
  const Status found = find_run_cluster(arguments, request);
  if (found.code() == Code::not_found && !names_cluster(arguments)) {
    say("found no cluster, so the selectors and the limits of the plan are not checked");
  } else {
    SHOAL_TRY(found);
    SHOAL_ASSIGN(const auto connections, chaos::connect_for_faults(request));
    SHOAL_TRY(chaos::check_before_run(*connections, request, plan));
  }
  print(arguments.json() ? json::print(chaos::plan_json(plan)) + "\n" : chaos::plan_text(plan));
  return {};
}

std::string output_folder(const Arguments& arguments) {
  return arguments.has("out") ? arguments.get("out") : ".";
}

struct RunOutput {
  std::string folder, junit;
  std::string summary = {};
  int code = exit_inconclusive;
  Status saved = {};
};

void take_judgement(const chaos::Run& run, const chaos::Report& report, bool json,
                    RunOutput& output) {
  const bool colors = isatty(STDOUT_FILENO) && !std::getenv("NO_COLOR");
  output.summary =
      json ? escape_controls(report_json(run, report)) + "\n" : report_text(run, report, colors);
  output.code = exit_code(report);
  output.saved = save_run_folder(run, report, output.folder);
  if (output.junit.empty()) return;
  Status saved = create_folder_of(output.junit);
  if (saved.ok()) saved = save_text(report_junit(run, report), output.junit);
  if (!saved.ok()) output.saved = saved;
}

}  // namespace

Result<chaos::RunRequest> read_run_options(const Arguments& arguments) {
  chaos::RunRequest request;
  if (arguments.has("for")) {
    const auto length = api::Duration::parse(arguments.get("for"));
    if (!length.ok())
      return Status(Code::bad_request, fmt::format("--for takes a duration such as 30s, 2m or 1h, "
                                                   "not '{}'",
                                                   arguments.get("for")));
    request.length = Duration(length->ns());
  }
  if (const std::string text = arguments.get("seed"); arguments.has("seed")) {
    const int64_t seed = parse_integer<int64_t>(text).value_or(-1);
    if (seed < 0)
      return Status(Code::bad_request,
                    fmt::format("--seed takes a number from 0 to {}, not '{}'", INT64_MAX, text));
    request.seed = seed;
  }
  request.probes = arguments.all("probe");
  const auto images = arguments.has("image") ? arguments.all("image") : std::vector{std::string()};
  if (images.size() > 1) return Status(Code::bad_request, "the workload has only one --image");
  request.image = images.front();
  request.force = arguments.has("force");
  request.stop_on_violation = arguments.has("stop-on-violation");
  return request;
}

Status read_game_day_file(const std::string& file, chaos::RunRequest& request) {
  request.game_day_file = file;
  const std::string path = file == "-" ? "/dev/stdin" : file;
  if (access(path.c_str(), R_OK) != 0 || std::filesystem::is_directory(path))
    return {Code::not_found, "cannot read the game day " + file};
  request.game_day = read_file(path, chaos::game_day_bytes_max + 1);
  return {};
}

Status find_run_cluster(const Arguments& arguments, chaos::RunRequest& request) {
  SHOAL_ASSIGN(auto cluster, ClusterAccess::find(arguments));
  SHOAL_ASSIGN(const auto call, cluster.api());
  request.kubeconfig = call.text;
  request.context = call.context;
  if (cluster.local_record()) request.local_cluster = cluster.local_record()->plan.name;
  return {};
}

std::string cluster_flags(const Arguments& arguments) {
  std::string flags;
  for (const char* name : {"name", "context", "kubeconfig", "data-dir", "config", "at"})
    if (arguments.has(name)) flags += fmt::format(" --{} {}", name, arguments.get(name));
  return flags;
}

Result<int> failed_before_run(const Status& status) {
  if (status.code() != Code::unavailable && status.code() != Code::timeout) return status;
  say(status.message());
  return exit_inconclusive;
}

Status check_writable(const std::string& file) {
  std::error_code error;
  std::filesystem::path folder = std::filesystem::absolute(file, error).parent_path();
  while (!error && !std::filesystem::exists(folder, error)) folder = folder.parent_path();
  if (std::filesystem::is_directory(folder, error) && access(folder.c_str(), W_OK | X_OK) == 0 &&
      !std::filesystem::is_directory(file, error))
    return {};
  return {Code::invalid, fmt::format("cannot write the file '{}'", file)};
}

Status check_run_output(const Arguments& arguments) {
  if (output_folder(arguments).empty()) return {Code::bad_request, "--out is empty"};
  SHOAL_TRY(check_writable(output_folder(arguments) + "/run.json"));
  return arguments.has("junit") ? check_writable(arguments.get("junit")) : Status();
}

Status create_folder_of(const std::string& file) {
  std::error_code error;
  std::filesystem::create_directories(std::filesystem::absolute(file, error).parent_path(), error);
  return error ? Status(Code::internal, file + ": " + error.message()) : Status();
}

Status save_run_folder(const chaos::Run& run, const chaos::Report& report,
                       const std::string& folder) {
  SHOAL_TRY(create_folder_of(folder + "/run.json"));
  SHOAL_TRY(save_text(ui::render_report_page(report_json(run, report)), folder + "/report.html"));
  return save_run(run, folder + "/run.json");
}

Result<int> run_chaos_run(const Arguments& arguments) {
  SHOAL_ASSIGN(chaos::RunRequest request, read_run_options(arguments));
  SHOAL_TRY(read_game_day(arguments, request));
  if (arguments.has("target")) {
    Status found = find_run_cluster(arguments, request);
    if (found.ok())
      found = chaos::resolve_target(arguments.get("target"), arguments.get("namespace"), request);
    if (!found.ok()) return failed_before_run(found);
  }
  SHOAL_ASSIGN(chaos::ChaosPlan plan, chaos::requested_plan(request));
  if (arguments.has("dry-run")) {
    const Status printed = print_plan(arguments, std::move(request), std::move(plan));
    return printed.ok() ? Result<int>(0) : failed_before_run(printed);
  }
  SHOAL_TRY(check_run_output(arguments));
  if (const Status found = find_run_cluster(arguments, request); !found.ok())
    return failed_before_run(found);
  return run_and_report(arguments, std::move(request));
}

Result<int> run_and_report(const Arguments& arguments, chaos::RunRequest request) {
  RunOutput output{output_folder(arguments), arguments.get("junit")};
  if (request.installation.is_object() && output.junit.empty())
    output.junit = output.folder + "/junit.xml";
  SHOAL_ASSIGN(const auto run, chaos::BackgroundRun::start(
                                   std::move(request), [&](const auto& record, const auto& report) {
                                     take_judgement(record, report, arguments.json(), output);
                                   }));
  if (const Status failure = follow_run(*run).failure; !failure.ok())
    return failed_before_run(failure);
  print_styled(output.summary);
  if (output.saved.ok()) {
    say(fmt::format("wrote {1}{0}/report.html and {0}/run.json", output.folder,
                    output.junit.empty() ? "" : output.junit + ", "));
    if (output.code == 1)
      say(fmt::format("`shoal chaos shrink {}/run.json{}` finds the faults that matter",
                      output.folder, cluster_flags(arguments)));
    return output.code;
  }
  say("cannot save the results: " + output.saved.message());
  return output.code == 0 ? exit_inconclusive : output.code;
}

}  // namespace shoal::cli
