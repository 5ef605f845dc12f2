// `shoal chaos shrink` runs smaller and smaller parts of a saved run.

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "schema/base/escaping.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/chaos/runner/run_control.hpp"
#include "tools/chaos/runner/target.hpp"
#include "tools/chaos/search/shrink.hpp"
#include "tools/chaos/verdict/wording.hpp"
#include "tools/cli/chaos/chaos_commands.hpp"
#include "tools/cli/command.hpp"

namespace shoal::cli {
namespace {

constexpr Duration shrink_length = 15min;
constexpr Duration same_cause_within = 5s;
constexpr Duration unsynced_for_max = 1min;  // Linux writes data back after about 30 s
constexpr int unjudged_trials_max = 3;       // in a row

struct FirstViolation {
  std::string id, title;
  Duration at = Duration::max();
  uint64_t count = 0;
};

// Later violations may be consequences of the first one. If several properties are violated at
// about the same time, the most frequent one is the easiest to reproduce.
FirstViolation first_violation(const chaos::Run& run) {
  FirstViolation first;
  for (const auto& verdict : judge(run).verdicts) {
    if (verdict.outcome != chaos::Outcome::violated) continue;
    Duration at = run.elapsed;
    for (const auto& finding : verdict.findings) {
      Duration shown = finding.at.value_or(run.elapsed);
      for (const auto& line : finding.witness) shown = std::max(shown, line.at.value_or(shown));
      // Only the final read shows a lost write, but a fault soon after the write has caused it.
      if (verdict.id == chaos::property::database_writes_kept)
        for (const auto& fault : run.faults)
          if (fault.requested - unsynced_for_max > finding.at)
            shown = std::min(shown, fault.requested);
      at = std::min(at, shown);
    }
    const bool together = at + same_cause_within > first.at && at - same_cause_within < first.at;
    if (together ? verdict.violations > first.count : at < first.at)
      first = {verdict.id, verdict.title, at, verdict.violations};
  }
  return first;
}

Status resolve_recorded_target(chaos::RunRequest& request) {
  const chaos::RunTarget recorded = request.target;
  if (recorded.name.empty()) return {};
  return chaos::resolve_target(recorded.name, recorded.namespace_, request);
}

// Each trial is a run of its own, with a new workload.
struct ShrinkTrials {
  chaos::RunRequest request;
  json::Value settings;
  std::string property;
  std::optional<FreshInstaller> installer;  // if set, each trial has a cluster of its own
  int count = 0;
  bool reproduced = false;
  Status ended = {};  // why no more trials are possible

  chaos::TrialResult run(const chaos::Schedule& schedule, bool searches) {
    request.game_day = chaos::game_day_text(settings, schedule);
    for (int attempt = 1; ended.ok(); ++attempt) {
      const auto violated = run_once();
      say(fmt::format("trial {} with {} of the faults: {}", ++count, count_faults(schedule),
                      !violated.ok() ? violated.status().message()
                      : *violated    ? "violated"
                                     : "not violated"));
      reproduced |= violated.ok() && *violated;
      if (violated.ok())
        return *violated ? chaos::TrialResult::violated : chaos::TrialResult::not_violated;
      // A step may depend on one that was removed, or on the history of the first installation.
      if (searches && (reproduced || installer) && violated.status().code() == Code::invalid)
        return chaos::TrialResult::not_violated;
      if (attempt == unjudged_trials_max) ended = violated.status();
    }
    return chaos::TrialResult::unavailable;
  }

  Result<bool> run_once() {
    const auto violated = installer ? run_in_fresh_cluster() : run_game_day();
    if (was_signalled()) ended = {Code::unavailable, "it was interrupted"};
    return violated;
  }

  Result<bool> run_in_fresh_cluster() {
    SHOAL_ASSIGN(const auto cluster, installer->start(request, Progress::status_line));
    SHOAL_TRY(resolve_recorded_target(request));
    return run_game_day();
  }

  Result<bool> run_game_day() {
    Result<bool> violated = false;
    bool interrupted = false;
    const auto on_judged = [&](const chaos::Run& run, const chaos::Report& report) {
      interrupted = run.end == chaos::RunEnd::interrupted;
      const auto verdict = std::ranges::find(report.verdicts, property, &chaos::Verdict::id);
      if (verdict != report.verdicts.end() && verdict->outcome == chaos::Outcome::violated)
        violated = true;
      else if (installer && report.result == chaos::RunResult::violated)
        violated = false;  // another property was violated first, which would happen again
      else if (verdict != report.verdicts.end() && verdict->outcome == chaos::Outcome::inconclusive)
        violated = Status(Code::unavailable, "inconclusive: " + verdict->detail);
      else if (run.end != chaos::RunEnd::completed)
        violated = Status(Code::unavailable, "it ended early: " + run.end_reason);
    };
    SHOAL_ASSIGN(const auto trial, chaos::BackgroundRun::start(request, on_judged));
    const Status failure = follow_run(*trial, Progress::status_line).failure;
    if (interrupted) ended = {Code::unavailable, "it was interrupted"};
    SHOAL_TRY(failure);
    return violated;
  }
};

std::string shrunk_header(const chaos::Shrunk& shrunk, const FirstViolation& violation) {
  const std::string frequency =
      shrunk.trials == 0 ? "at least once; how often was not measured"
                         : fmt::format("in {} of {} runs", shrunk.violations, shrunk.trials);
  return fmt::format("# Violated {} {}.\n", json::print(violation.title), frequency) +
         (shrunk.complete ? "" : "# The search ended early, so a smaller game day may exist.\n");
}

std::string command_to_repeat(const ShrinkTrials& trials, const std::string& path) {
  const chaos::RunRequest& request = trials.request;
  std::string text = fmt::format("shoal chaos {} {}", trials.installer ? "test" : "run", path);
  const auto add = [&](const char* option, const std::string& value) {
    if (!value.empty()) text += fmt::format(" {} {}", option, shell_quoted(value));
  };
  if (request.force) text += " --force";
  add("--target", request.target.name);
  add("--image", request.image);
  if (!request.target.name.starts_with("namespace/")) add("-n", request.target.namespace_);
  if (!trials.installer) return text;
  const chaos::Installation &installation = trials.installer->installation, defaults;
  for (const auto& manifests : installation.manifests) add("-f", manifests);
  for (const auto& archive : installation.images) add("--image", archive);
  add("--setup", installation.setup);
  if (installation.nodes != defaults.nodes) add("--nodes", std::to_string(installation.nodes));
  if (text.find(" -n ") == std::string::npos && installation.namespace_ != defaults.namespace_)
    add("-n", installation.namespace_);
  return text;
}

Result<int> report_shrunk(const chaos::Shrunk& shrunk, const ShrinkTrials& trials,
                          const FirstViolation& violation, const std::string& path,
                          const Arguments& arguments) {
  if (!trials.ended.ok()) say("cannot continue: " + trials.ended.message());
  if (shrunk.schedule.empty()) {
    SHOAL_TRY(trials.ended.code() == Code::unavailable ? Status() : trials.ended);
    say("no trial has shown the violation again, so no game day was written");
    return exit_inconclusive;
  }
  const std::string text =
      shrunk_header(shrunk, violation) + chaos::game_day_text(trials.settings, shrunk.schedule);
  const json::Value document =
      json::Members{{"property", violation.id},
                    {"faults", static_cast<int64_t>(count_faults(shrunk.schedule))},
                    {"runs", shrunk.trials},
                    {"violations", shrunk.violations},
                    {"complete", shrunk.complete},
                    {"gameDay", text}};
  print(arguments.json() ? json::print(document) + "\n" : chaos::printable_text(text));
  SHOAL_TRY(create_folder_of(path));
  SHOAL_TRY(save_text(text, path));
  say(fmt::format("wrote {}; run it with `{}{}`", path, command_to_repeat(trials, path),
                  cluster_flags(arguments)));
  return shrunk.violations > 0 ? 0 : exit_inconclusive;
}

Status prepare_shared_cluster(const Arguments& arguments, const chaos::Run& run,
                              chaos::RunRequest& request) {
  for (const char* option : {"nodes", "timeout", "namespace"})
    if (arguments.has(option))
      return {Code::bad_request, fmt::format("--{} needs -f or --setup", option)};
  SHOAL_TRY(find_run_cluster(arguments, request));
  if (cluster_flags(arguments).empty()) request.expected_cluster = run.cluster;
  for (const auto& [name, counts] : run.workloads)
    if (!counts.empty() && !request.force) request.expected_pods[name] = counts.back().wanted;
  if (request.image.empty()) request.image = json::text_at(run.plan, {"replay", "image"});
  if (!run.workloads.empty())
    say("warning: the trials share your application, so each one inherits the data, the roles and "
        "the backoff that the last one has left. With -f MANIFESTS, each gets a fresh "
        "installation");
  return resolve_recorded_target(request);
}

// The recorded paths and commands count from the folder of the run. If that does not exist, as
// after a run on another machine, the current one stands in for it.
Result<FreshInstaller> prepare_fresh_clusters(const Arguments& arguments,
                                              chaos::Installation installation) {
  if (const std::string flags = cluster_flags(arguments); !flags.empty())
    return Status(Code::bad_request, "each trial gets a cluster of its own; remove" + flags);
  if (!arguments.has("filename") && !arguments.has("image") && !arguments.has("setup") &&
      chdir(installation.folder.c_str()) == 0)
    say("installing the application from " + chaos::printable_text(installation.folder));
  SHOAL_TRY(read_installation(arguments, installation));
  return FreshInstaller::prepare(std::move(installation));
}

Status prepare_trials(const Arguments& arguments, const chaos::Run& run, ShrinkTrials& trials) {
  const json::Value& recorded = json::at(run.plan, "replay");
  chaos::Installation installation = chaos::installation_from(json::at(recorded, "installation"));
  const bool fresh = !installation.empty() || arguments.has("filename") || arguments.has("setup");
  chaos::RunRequest& request = trials.request;
  SHOAL_ASSIGN(request, read_run_options(fresh ? arguments.without("image") : arguments));
  request.length.reset();
  request.game_day_file = "the steps of the run";
  request.stop_on_property = trials.property;
  request.target = {json::text_at(recorded, "target"), json::text_at(recorded, "namespace")};
  if (!fresh) return prepare_shared_cluster(arguments, run, request);
  if (installation.empty()) {
    installation.nodes = std::ssize(run.nodes);
    if (!request.target.namespace_.empty()) installation.namespace_ = request.target.namespace_;
  }
  request.force |= json::is_true_at(recorded, {"force"});
  SHOAL_ASSIGN(trials.installer, prepare_fresh_clusters(arguments, std::move(installation)));
  return {};
}

}  // namespace

Result<int> run_chaos_shrink(const Arguments& arguments) {
  if (arguments.words().size() != 2)
    return Status(Code::bad_request, "name one file: shoal chaos shrink run.json");
  std::filesystem::path source = arguments.words()[1];
  if (std::error_code ignored; is_directory(source, ignored)) source /= "run.json";
  const std::filesystem::path folder =
      arguments.has("out") ? arguments.get("out") : source.parent_path().string();
  const std::string path = absolute(folder / "shrunk.yaml").lexically_normal();
  SHOAL_TRY(check_writable(path));
  SHOAL_ASSIGN(const auto options, read_run_options(arguments.without("image")));
  const Duration length = options.length.value_or(shrink_length);
  if (length < 1s || length > chaos::run_length_max)
    return Status(Code::bad_request, "--for must be between 1s and 24h");

  SHOAL_ASSIGN(const chaos::Run run, load_run(source));
  const FirstViolation violation = first_violation(run);
  const auto replay = violation.id.empty() ? Status(Code::invalid, "it shows no violation")
                                           : chaos::read_replay(run, violation.at);
  if (!replay.ok())
    return Status(Code::invalid,
                  fmt::format("cannot shrink {}: {}", source.string(), replay.status().message()));
  ShrinkTrials trials{{}, replay->settings, violation.id};
  if (const Status found = prepare_trials(arguments, run, trials); !found.ok())
    return failed_before_run(found);

  say(fmt::format("searching for up to {} for the faults that violate \"{}\", among {}",
                  chaos::duration_text(length), chaos::printable_text(violation.title),
                  count_faults(replay->by_selector)));
  const MonoTime limit = chaos::runner_now() + length;
  const auto measure = [&](const chaos::Schedule& schedule) { return trials.run(schedule, false); };
  const auto search = [&](const chaos::Schedule& schedule) {
    return chaos::runner_now() < limit ? trials.run(schedule, true)
                                       : chaos::TrialResult::unavailable;
  };
  const chaos::Shrunk shrunk = chaos::shrink(*replay, search, measure);
  return report_shrunk(shrunk, trials, violation, path, arguments);
}

}  // namespace shoal::cli
