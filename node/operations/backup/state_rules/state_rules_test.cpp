// The stories in testdata/ drive the Sync `backups` of the node n1. Each block changes what it
// observes, and its result is the plan. Backups are named by their time in seconds. At first, n1
// has a leader and the key, the interval is an hour, and the time is 3600.
//
//   after SECONDS                       the time advances
//   leader|key|healthy|replica yes|no
//   settings INTERVAL KEEP [BUCKET]     or `settings invalid`
//   files TIME ...                      the folder has these backups, the newest first
//   folder-error                        the folder cannot be listed
//   entry NAME TEXT                     somebody writes this entry of the status
//   saved|uploaded [ERROR]              a job ends

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "node/operations/backup/state_rules/deletions.hpp"
#include "node/operations/backup/state_rules/state_backups.hpp"
#include "schema/base/golden/golden.hpp"
#include "schema/base/text.hpp"

namespace shoal::backup {
namespace {

Backup taken_at(int64_t time_s, uint64_t epoch = 1) {
  return backup_of("c", epoch, "n1", time_s);
}

const char* step_name(StateStep::Kind kind) {
  constexpr const char* names[] = {"create_key",    "start_save",    "finish_save", "start_upload",
                                   "finish_upload", "cancel_upload", "publish"};
  return names[size_t(kind)];
}

class StateStory {
 public:
  std::string run(const golden::Block& block) {
    observed_.save_outcome.reset();
    observed_.upload_outcome.reset();
    for (const std::string& line : block.lines) {
      const auto words = split_at(line, ' ');
      change({words.begin(), words.end()});
    }

    observe_folder();
    std::string text;
    for (const Backup& expired : backups_to_delete(observed_)) {
      text += fmt::format("delete {}\n", expired.taken_s);
      std::erase(files_, expired);
    }
    observe_folder();

    const StatePlan plan = decide_state_backups(memory_, observed_);
    memory_ = plan.memory;
    for (const StateStep& step : plan.steps) text += carry_out(step, plan) + "\n";
    if (!plan.status.ok()) text += "error: " + plan.status.message() + "\n";
    if (plan.wake_at) text += fmt::format("wake in {} ms\n", (*plan.wake_at - observed_.now) / 1ms);
    return text;
  }

 private:
  using Words = std::vector<std::string>;

  void change(const Words& words) {
    const std::string& command = words.at(0);
    const std::string argument = words.size() > 1 ? words[1] : "";
    const Words nodes = argument == "yes" ? Words{"n1"} : Words();
    const Outcome outcome{.done = argument.empty(), .error = argument};

    if (command == "after") {
      observed_.now_s += std::stol(argument);
      observed_.now += std::chrono::seconds(std::stol(argument));
    } else if (command == "files") {
      files_.clear();
      for (const auto& time : std::span(words).subspan(1))
        files_.push_back(taken_at(std::stol(time)));
    } else if (command == "saved") {
      observed_.save_outcome = outcome;
      if (outcome.done) files_.insert(files_.begin(), memory_.saving.running.value());
    } else if (command == "uploaded")
      observed_.upload_outcome = outcome;
    else if (command == "leader")
      observed_.has_leader = argument == "yes";
    else if (command == "key")
      observed_.has_key = argument == "yes";
    else if (command == "healthy")
      observed_.healthy = nodes;
    else if (command == "replica")
      observed_.replicas = nodes;
    else if (command == "settings")
      change_settings(words);
    else if (command == "folder-error")
      folder_is_broken_ = true;
    else if (command == "entry")
      observed_.status[argument] = words.at(2);
    else
      ADD_FAILURE() << "unknown command: " << command;
  }

  void change_settings(const Words& words) {
    ++observed_.settings_revision.value;
    observed_.settings = Status(Code::invalid, "the settings are invalid");
    if (words.at(1) == "invalid") return;

    Settings settings{.interval_s = std::stol(words.at(1)),
                      .retention = {.newest = std::stol(words.at(2)), .days = 0}};
    if (words.size() > 3) settings.bucket = Bucket{.name = words[3]};
    observed_.settings = settings;
  }

  void observe_folder() {
    observed_.folder = BackupFolder{files_, UINT64_MAX};
    if (folder_is_broken_) observed_.folder = Status(Code::internal, "unreadable");
    if (memory_.saving.running && !observed_.save_outcome) observed_.folder.reset();
  }

  std::string carry_out(const StateStep& step, const StatePlan& plan) {
    const char* name = step_name(step.kind);
    if (step.kind == StateStep::Kind::create_key) return name;
    if (step.kind != StateStep::Kind::publish)
      return fmt::format("{} {}: {}", name, step.backup.taken_s, step.reason);

    observed_.status = plan.status_entries;
    std::string text = name;
    for (const auto& [node, report] : parse_reports(observed_.status)) {
      text += fmt::format(" {}: {} backups", node, report.backups.size());
      if (!report.request.empty()) text += ", served " + report.request;
      if (!report.error.empty()) text += ", error " + report.error;
      if (report.uploaded) text += fmt::format(", uploaded {}", report.uploaded->taken_s);
      if (!report.upload_error.empty()) text += ", upload error " + report.upload_error;
    }
    return text;
  }

  StateMemory memory_{.first_backup_at = MonoTime(15s)};
  StateObservation observed_{.node = "n1",
                             .cluster = "c",
                             .epoch = 1,
                             .now_s = 3600,
                             .has_leader = true,
                             .replicas = {"n1"},
                             .healthy = {"n1"},
                             .has_namespace = true,
                             .has_key = true};
  Backups files_;
  bool folder_is_broken_ = false;
};

TEST(StateBackups, match_the_stories) {
  EXPECT_EQ(golden::check_stories<StateStory>("testdata"), "");
}

TEST(BucketCleanup, deletes_only_an_upload_that_the_listing_does_not_prove) {
  Backup truncated = taken_at(30);
  truncated.bytes = 1;
  const Backups listed{taken_at(10), taken_at(20), truncated};
  const BucketCleanup cleanup = plan_bucket_cleanup(listed, taken_at(30), {1, 0}, 40);
  EXPECT_TRUE(cleanup.upload_is_incomplete);
  EXPECT_TRUE(cleanup.expired.empty());
}

TEST(BucketCleanup, keeps_other_series_and_an_upload_that_is_listed_twice) {
  const Backups listed{taken_at(5, /*epoch=*/2), taken_at(10), taken_at(30), taken_at(30)};
  const BucketCleanup cleanup = plan_bucket_cleanup(listed, taken_at(30), {1, 0}, 40);
  EXPECT_FALSE(cleanup.upload_is_incomplete);
  EXPECT_EQ(cleanup.expired, Backups{taken_at(10)});
}

TEST(BackupDeletions, must_keep_the_newest_good_backup) {
  Backup untried = taken_at(30);
  untried.tried = false;
  const Backups all{untried, taken_at(20), taken_at(10)};
  EXPECT_TRUE(keeps_newest_good(all, {untried, taken_at(10)}, 40));
  EXPECT_FALSE(keeps_newest_good(all, {taken_at(20)}, 40));
  EXPECT_FALSE(keeps_newest_good(all, all, 40));
}

TEST(BackupDeletions, follow_a_trial_only_if_the_file_is_damaged) {
  EXPECT_TRUE(proves_damage({Code::bad_request, "wrong checksum"}));
  for (const Code code : {Code::invalid, Code::internal, Code::too_many_requests})
    EXPECT_FALSE(proves_damage({code, "a missing key, a broken disk, or a full one"}));
}

}  // namespace
}  // namespace shoal::backup
