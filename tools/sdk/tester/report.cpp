// Prints a verdict.

#include <fmt/format.h>

#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "tools/sdk/tester/tester.hpp"

namespace shoal::tester {
namespace {

constexpr size_t story_head = 16, story_tail = 12;  // lines of a long story

Story abridged(Story story) {
  if (story.size() <= story_head + story_tail + 2) return story;
  const size_t omitted = story.size() - story_head - story_tail;
  story.erase(story.begin() + story_head + 1, story.end() - story_tail);
  story[story_head] = {"...", fmt::format("{} more lines", omitted)};
  return story;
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
  if (!finding.story.empty())
    text += (failed ? "\nThe shortest story:\n" : "\nThe story so far:\n") +
            story_text(abridged(finding.story));
  text += "\nThe problem:\n" + indented(finding.problem);
  if (failed) text += "\nThe probable cause:\n" + indented(about.advice);
  return failed ? text + "\nTo repeat it:\n" + indented(verdict.repeat) : text;
}

bool is_incomplete(const Verdict& verdict) {
  return verdict.finding && means_incomplete(verdict.finding->mistake);
}

double seconds_of(Duration duration) {
  return double(duration / 1ms) / 1000;
}

}  // namespace

std::string as_text(const Verdict& verdict, const Options& options) {
  std::string text;
  if (options.verbose && !verdict.baseline_story.empty())
    text += "The run without faults:\n" + story_text(verdict.baseline_story) + "\n";
  if (verdict.finding && !is_incomplete(verdict)) return text + finding_text(verdict);
  const bool timed_out = verdict.finding && verdict.finding->mistake == Mistake::out_of_time;
  size_t runs = 0, planned = 0;
  for (const auto& tested : verdict.tested) {
    // The last check of `state` follows all runs.
    const bool done = tested.runs == tested.planned &&
                      tested.property != (timed_out ? "state" : verdict.failed_property);
    text += fmt::format("{:<4} {:<15} {:>3} {:<5} {}\n", done && tested.runs > 0 ? "ok" : "-",
                        tested.property, tested.runs, tested.runs == 1 ? "run" : "runs",
                        tested.summary);
    runs += tested.runs;
    planned += tested.planned;
  }
  for (const auto& note : verdict.notes) text += "note: " + note + "\n";
  if (timed_out)
    return text +
           fmt::format("\nINCOMPLETE: the test ran out of time after {} of {} runs\n{}. {}\n", runs,
                       std::max<size_t>(planned, 1), verdict.finding->problem,
                       text_of(Mistake::out_of_time).advice);
  if (verdict.finding) {
    const MistakeText about = text_of(verdict.finding->mistake);
    return text + fmt::format("\nINCOMPLETE: {}\n{}\n", about.title, about.advice);
  }
  return text + fmt::format("\nPASSED: {}, {} {} with seed {} in {:.1f} s\n", verdict.controller,
                            runs, runs == 1 ? "run" : "runs", options.seed,
                            seconds_of(verdict.took));
}

std::string as_json(const Verdict& verdict, const Options& options) {
  const auto& finding = verdict.finding;
  json::Value out;
  out.set("result", !finding                           ? "passed"
                    : blames_program(finding->mistake) ? "failed"
                    : is_incomplete(verdict)           ? "incomplete"
                                                       : "not-tested");
  out.set("controller", verdict.controller);
  out.set("seed", int64_t(options.seed));
  out.set("seconds", seconds_of(verdict.took));
  json::Array tested;
  for (const auto& one : verdict.tested)
    tested.push_back(json::Members{
        {"name", one.property}, {"runs", int64_t(one.runs)}, {"planned", int64_t(one.planned)}});
  out.set("properties", std::move(tested));
  out.set("notes", json::Array(verdict.notes.begin(), verdict.notes.end()));
  if (finding) {
    const MistakeText about = text_of(finding->mistake);
    json::Array story;
    for (const auto& line : abridged(finding->story))
      story.push_back(json::Members{{"who", line.who}, {"what", line.what}});
    out.set("finding", json::Members{{"mistake", about.id},
                                     {"title", about.title},
                                     {"property", verdict.failed_property},
                                     {"story", std::move(story)},
                                     {"problem", finding->problem},
                                     {"advice", about.advice},
                                     {"repeat", verdict.repeat}});
  }
  std::string text;
  json::print_pretty(out, text);
  return text + "\n";
}

}  // namespace shoal::tester
