// Formats a verdict as text or as JSON. Pure.

#include <fmt/format.h>

#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "tools/sdk/tester/tester.hpp"

namespace shoal::tester {
namespace {

// The report shows so many lines from the beginning and from the end of a long story.
constexpr size_t story_head = 16;
constexpr size_t story_tail = 12;

Story abridged(const Story& story) {
  // The line about the omission is worthwhile only in place of more than two lines.
  if (story.size() <= story_head + story_tail + 2) return story;
  Story shown(story.begin(), story.begin() + story_head);
  shown.push_back({"...", fmt::format("{} more lines", story.size() - story_head - story_tail)});
  shown.insert(shown.end(), story.end() - story_tail, story.end());
  return shown;
}

std::string story_text(const Story& story) {
  std::string text;
  for (const auto& line : story) text += fmt::format("  {:<10}  {}\n", line.who, line.what);
  return text;
}

std::string indented(std::string_view lines) {
  std::string text;
  for (const auto line : split_at(lines, '\n')) text += fmt::format("  {}\n", line);
  return text;
}

std::string finding_text(const Verdict& verdict) {
  const Finding& finding = *verdict.finding;
  const MistakeText about = text_of(finding.mistake);
  const bool failed = blames_program(finding.mistake);

  std::string text = fmt::format("{}: {}\n", failed ? "FAILED" : "NOT TESTED", about.title);
  if (!finding.story.empty()) {
    text += failed ? "\nThe shortest story:\n" : "\nThe story so far:\n";
    text += story_text(abridged(finding.story));
  }
  text += "\nThe problem:\n" + indented(finding.problem);
  if (failed) {
    text += "\nThe probable cause:\n" + indented(about.advice);
    text += "\nTo repeat it:\n" + indented(verdict.repeat);
  }
  return text;
}

double seconds_of(Duration duration) {
  return double(duration / 1ms) / 1000;
}

const char* run_or_runs(size_t count) {
  return count == 1 ? "run" : "runs";
}

// Returns a line for each property.
std::string properties_text(const Verdict& verdict) {
  // The last check of `state` follows all runs, so a test that has run out of time lacks it.
  const bool timed_out = is_mistake(verdict.finding, Mistake::out_of_time);
  const std::string unfinished = timed_out ? "state" : verdict.failed_property;

  std::string text;
  for (const auto& tested : verdict.tested) {
    const bool made_all_runs = tested.runs > 0 && tested.runs == tested.planned;
    const bool holds = made_all_runs && tested.property != unfinished;
    text += fmt::format("{:<4} {:<15} {:>3} {:<5} {}\n", holds ? "ok" : "-", tested.property,
                        tested.runs, run_or_runs(tested.runs), tested.summary);
  }
  return text;
}

// Returns the last lines for a test that has passed or is incomplete.
std::string conclusion_text(const Verdict& verdict, const Options& options) {
  size_t runs = 0;
  size_t planned = 0;
  for (const auto& tested : verdict.tested) {
    runs += tested.runs;
    planned += tested.planned;
  }
  if (!verdict.finding)
    return fmt::format("PASSED: {}, {} {} with seed {} in {:.1f} s\n", verdict.controller, runs,
                       run_or_runs(runs), options.seed, seconds_of(verdict.took));

  const MistakeText about = text_of(verdict.finding->mistake);
  if (verdict.finding->mistake == Mistake::out_of_time)
    return fmt::format("INCOMPLETE: {} after {} of {} runs\n{}. {}\n", about.title, runs,
                       std::max<size_t>(planned, 1), verdict.finding->problem, about.advice);
  return fmt::format("INCOMPLETE: {}\n{}\n", about.title, about.advice);
}

const char* result_name(const Verdict& verdict) {
  if (!verdict.finding) return "passed";
  if (blames_program(verdict.finding->mistake)) return "failed";
  return means_incomplete(verdict.finding->mistake) ? "incomplete" : "not-tested";
}

json::Value finding_json(const Verdict& verdict) {
  json::Array story;
  for (const auto& line : abridged(verdict.finding->story))
    story.push_back(json::Members{{"who", line.who}, {"what", line.what}});

  const MistakeText about = text_of(verdict.finding->mistake);
  return json::Members{{"mistake", about.id},
                       {"title", about.title},
                       {"property", verdict.failed_property},
                       {"story", std::move(story)},
                       {"problem", verdict.finding->problem},
                       {"advice", about.advice},
                       {"repeat", verdict.repeat}};
}

}  // namespace

std::string as_text(const Verdict& verdict, const Options& options) {
  std::string text;
  if (options.verbose && !verdict.baseline_story.empty())
    text += "The run without faults:\n" + story_text(verdict.baseline_story) + "\n";
  if (verdict.finding && !means_incomplete(verdict.finding->mistake))
    return text + finding_text(verdict);

  text += properties_text(verdict);
  for (const auto& note : verdict.notes) text += "note: " + note + "\n";
  return text + "\n" + conclusion_text(verdict, options);
}

std::string as_json(const Verdict& verdict, const Options& options) {
  json::Array tested;
  for (const auto& one : verdict.tested)
    tested.push_back(json::Members{
        {"name", one.property}, {"runs", int64_t(one.runs)}, {"planned", int64_t(one.planned)}});

  json::Value document;
  document.set("result", result_name(verdict));
  document.set("controller", verdict.controller);
  document.set("seed", int64_t(options.seed));
  document.set("seconds", seconds_of(verdict.took));
  document.set("properties", std::move(tested));
  document.set("notes", json::Array(verdict.notes.begin(), verdict.notes.end()));
  if (verdict.finding) document.set("finding", finding_json(verdict));

  std::string text;
  json::print_pretty(document, text);
  return text + "\n";
}

}  // namespace shoal::tester
