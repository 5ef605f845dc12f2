// `shoal chaos shrink` runs smaller and smaller parts of a saved run.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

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

// Each trial is a run of its own, with a new workload.
struct ShrinkTrials {
  chaos::RunRequest request;
  json::Value settings;
  std::string property;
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
      // A step may depend on one that was removed.
      if (searches && reproduced && violated.status().code() == Code::invalid)
        return chaos::TrialResult::not_violated;
      if (attempt == unjudged_trials_max) ended = violated.status();
    }
    return chaos::TrialResult::unavailable;
  }

  Result<bool> run_once() {
    Result<bool> violated = false;
    bool interrupted = false;
    const auto on_judged = [&](const chaos::Run& run, const chaos::Report& report) {
      interrupted = run.end == chaos::RunEnd::interrupted;
      const auto verdict = std::ranges::find(report.verdicts, property, &chaos::Verdict::id);
      if (verdict != report.verdicts.end() && verdict->outcome == chaos::Outcome::violated)
        violated = true;
      else if (verdict != report.verdicts.end() && verdict->outcome == chaos::Outcome::inconclusive)
        violated = Status(Code::unavailable, "inconclusive: " + verdict->detail);
      else if (run.end != chaos::RunEnd::completed)
        violated = Status(Code::unavailable, "it ended early: " + run.end_reason);
    };
    SHOAL_ASSIGN(const auto trial, chaos::BackgroundRun::start(request, on_judged));
    const Status failure = follow_run(*trial, Progress::status_line).failure;
    if (interrupted || was_signalled()) ended = {Code::unavailable, "it was interrupted"};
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

std::string options_to_repeat(const chaos::RunRequest& request) {
  std::string text = request.force ? " --force" : "";
  if (!request.target.name.empty())
    text += fmt::format(" --target {} -n {}", request.target.name, request.target.namespace_);
  return request.image.empty() ? text : text + " --image " + request.image;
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
  say(fmt::format("wrote {0}; run it with `shoal chaos run {0}{1}`", path,
                  cluster_flags(arguments) + options_to_repeat(trials.request)));
  return shrunk.violations > 0 ? 0 : exit_inconclusive;
}

Status prepare_trials(const Arguments& arguments, const chaos::Run& run,
                      chaos::RunRequest& request) {
  SHOAL_TRY(find_run_cluster(arguments, request));
  if (cluster_flags(arguments).empty()) request.expected_cluster = run.cluster;
  for (const auto& [name, counts] : run.workloads)
    if (!counts.empty() && !request.force) request.expected_pods[name] = counts.back().wanted;
  const json::Value& recorded = json::at(run.plan, "replay");
  if (request.image.empty()) request.image = json::text_at(recorded, "image");
  request.game_day_file = "the steps of the run";
  const std::string target = json::text_at(recorded, "target");
  if (target.empty()) return {};
  return chaos::resolve_target(target, json::text_at(recorded, "namespace"), request);
}

}  // namespace

Result<int> run_chaos_shrink(const Arguments& arguments) {
  if (arguments.words().size() != 2)
    return Status(Code::bad_request, "name one file: shoal chaos shrink run.json");
  std::filesystem::path source = arguments.words()[1];
  if (std::error_code ignored; is_directory(source, ignored)) source /= "run.json";
  const std::filesystem::path folder =
      arguments.has("out") ? arguments.get("out") : source.parent_path().string();
  const std::string path = folder / "shrunk.yaml";
  SHOAL_TRY(check_writable(path));
  SHOAL_ASSIGN(chaos::RunRequest request, read_run_options(arguments));
  const Duration length = std::exchange(request.length, {}).value_or(shrink_length);
  if (length < 1s || length > chaos::run_length_max)
    return Status(Code::bad_request, "--for must be between 1s and 24h");

  SHOAL_ASSIGN(const chaos::Run run, load_run(source));
  const FirstViolation violation = first_violation(run);
  const auto replay = violation.id.empty() ? Status(Code::invalid, "it shows no violation")
                                           : chaos::read_replay(run, violation.at);
  if (!replay.ok())
    return Status(Code::invalid,
                  fmt::format("cannot shrink {}: {}", source.string(), replay.status().message()));
  if (const Status found = prepare_trials(arguments, run, request); !found.ok())
    return failed_before_run(found);

  say(fmt::format("searching for up to {} for the faults that violate \"{}\", among {}",
                  chaos::duration_text(length), chaos::printable_text(violation.title),
                  count_faults(replay->by_selector)));
  ShrinkTrials trials{std::move(request), replay->settings, violation.id};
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
