// Runs the stories in testdata/. A block describes the cluster, and ends with a query:
//
//   write REVISION ACTOR VERB KEY TRIGGER [cause=R] [later=R] [previous=R] [owner=KEY] [user=NAME]
//   silent NODE | started NODE SECONDS | forgotten NODE REVISION | exists KEY...
//   timeline KEY [since=SECONDS] [hide=RESOURCE] [user=NAME]
//
// A write is proposed REVISION seconds after 1970, and the uid of an object is its key.

#include "actors/timeline/timeline.hpp"

#include <gtest/gtest.h>

#include "schema/base/golden/golden.hpp"
#include "schema/base/text.hpp"
#include "storage/store/key.hpp"

namespace shoal::timeline {
namespace {

struct Line {
  explicit Line(std::string_view text) {
    for (const auto word : split_at(text, ' ')) {
      if (const size_t equals = word.find('='); equals != word.npos)
        options.emplace(word.substr(0, equals), word.substr(equals + 1));
      else if (!word.empty())
        words.emplace_back(word);
    }
  }
  Revision revision(const std::string& name) { return {std::stoull("0" + options[name])}; }
  std::vector<std::string> words;
  std::map<std::string, std::string> options;
};

journal::Record record_of(Line& line) {
  using journal::Trigger;
  const std::map<std::string, Trigger> triggers = {
      {"request", Trigger::request},   {"change", Trigger::change},
      {"timer", Trigger::timer},       {"version", Trigger::version},
      {"progress", Trigger::progress}, {"observation", Trigger::observation}};
  journal::Record record;
  record.revision = {std::stoull(line.words.at(1))};
  record.proposed = WallTime(std::chrono::seconds(record.revision.value));
  record.actor = line.words.at(2);
  record.verb = line.words.at(3) == "create"   ? journal::Verb::create
                : line.words.at(3) == "update" ? journal::Verb::update
                                               : journal::Verb::remove;
  record.key = record.uid = line.words.at(4);
  record.trigger = triggers.at(line.words.at(5));
  record.cause = line.revision("cause");
  record.later_cause = line.revision("later");
  record.previous = line.revision("previous");
  record.user = line.options["user"];
  if (line.options.contains("owner")) record.owners = {line.options["owner"]};
  return record;
}

std::string print_step(const live::TimelineStep& step) {
  std::string text = std::to_string(step.revision) + " " + step.node + " " + step.verb + " " +
                     step.object.kind + "/" + step.object.name + " " + step.trigger;
  if (step.parent)
    text += " of " + std::to_string(step.parent) + " after " +
            std::to_string(static_cast<int>(step.delaySeconds)) + "s";
  if (step.lostCause) text += " lost=" + std::to_string(step.lostCause);
  if (step.hiddenCauses) text += " hidden=" + std::to_string(step.hiddenCauses);
  if (!step.user.empty()) text += " user=" + step.user;
  return text + "\n";
}

class TimelineStory {
 public:
  std::string run(const golden::Block& block) {
    for (const auto& text : block.lines) {
      Line line(text);
      const auto& words = line.words;
      if (words[0] == "timeline") return query(line);
      if (words[0] == "write")
        journals_.pages[words[2].substr(0, words[2].find('/'))].records.push_back(record_of(line));
      if (words[0] == "silent") {
        journals_.pages.erase(words[1]);
        journals_.silent.push_back(words[1]);
      }
      if (words[0] == "started")
        journals_.pages[words[1]].started = WallTime(std::chrono::seconds(std::stoi(words[2])));
      if (words[0] == "forgotten") journals_.pages[words[1]].forgotten = {std::stoull(words[2])};
      if (words[0] == "exists") family_.assign(words.begin() + 1, words.end());
    }
    return "no query\n";
  }

 private:
  std::string query(Line& line) {
    Subject subject{line.words.at(1), family_};
    subject.since = WallTime(std::chrono::seconds(line.revision("since").value));
    const auto kind = [hide = line.options["hide"]](std::string_view key) {
      const std::string plural(store::split_key(key).plural);
      return plural == hide ? "" : plural;
    };
    const auto status =
        build(subject, journals_, {line.options["user"], line.options["user"].empty(), kind});
    std::string text;
    for (const auto& step : status.steps) text += print_step(step);
    for (const auto& sentence : status.missing) text += sentence + "\n";
    return text.empty() ? "nothing\n" : text;
  }

  Journals journals_;
  std::vector<Uid> family_;
};

TEST(Timeline, stories) {
  EXPECT_EQ(golden::check_stories<TimelineStory>("testdata"), "");
}

TEST(Timeline, a_long_history_keeps_its_newest_steps_and_their_causes) {
  Journals journals;
  for (uint64_t revision = 1; revision <= 3 * steps_max; ++revision) {
    journal::Record& record = journals.pages["n1"].records.emplace_back();
    record.key = "/pods/a/p";
    record.revision = {revision};
    record.trigger = journal::Trigger::change;
    record.cause = {1};
  }
  const auto status = build({"/pods/a/p"}, journals, {"", true, [](auto) { return "Pod"; }});
  ASSERT_EQ(status.steps.size(), steps_max + 1);
  EXPECT_EQ(status.steps[0].revision, 1);
  EXPECT_EQ(status.steps[1].revision, static_cast<int64_t>(2 * steps_max + 1));
  EXPECT_EQ(status.missing, std::vector<std::string>{"Older steps that exceed the limit: 3999."});
}

}  // namespace
}  // namespace shoal::timeline
