#include "tools/operations/backup/overview.hpp"

#include <gtest/gtest.h>

namespace shoal::backup {
namespace {

Backup saved_at(int64_t taken_s, const std::string& node, uint64_t epoch = 1) {
  Backup backup = backup_of("0d089c44", epoch, node, taken_s);
  backup.bytes = 5000;
  return backup;
}

Overview two_nodes() {
  Overview overview{.settings = Settings(), .now_s = 1000};
  overview.reports["a"] = {.backups = {saved_at(900, "a")}, .request = "r"};
  overview.reports["b"] = {.backups = {saved_at(910, "b")}, .request = "r"};
  return overview;
}

const Bucket test_bucket{.endpoint = "http://s3", .name = "b"};

TEST(BackupSummary, shows_the_age_and_each_problem) {
  Overview overview = two_nodes();
  EXPECT_EQ(summary_text(overview), "Last good backup: 90s ago on b (5 KiB)\n");
  overview.settings->interval_s = 10;
  overview.settings->bucket = test_bucket;
  overview.reports["b"].backups[0].tried = false;
  overview.reports["b"].error = "no room";
  EXPECT_EQ(summary_text(overview),
            "Last good backup: 100s ago on a (5 KiB); in s3://b/: none yet\n"
            "Warning: the next backup is overdue; `shoal backup now` says why\n"
            "Warning: backup on b: no room\n");
}

TEST(BackupChoice, takes_the_newest_state_even_if_its_time_is_earlier) {
  Backups backups{saved_at(900, "a"), saved_at(100, "a")};
  backups[0].revision = 9;
  backups[1].revision = 10;
  EXPECT_EQ(*choose_backup(backups, 1000), backups[1]);
}

TEST(BackupProgress, waits_for_each_node_and_succeeds_if_one_does) {
  Overview overview = two_nodes();
  EXPECT_EQ(progress_of(overview, "r", {"a", "c"}).waiting_for, "the backup on c");
  EXPECT_EQ(progress_of(overview, "new", {"a"}).waiting_for, "the backup on a");
  overview.reports["a"].error = "full";
  EXPECT_TRUE(progress_of(overview, "r", {"a", "b"}).result.ok());
  EXPECT_FALSE(progress_of(overview, "r", {"a"}).result.ok());
}

TEST(BackupProgress, fails_only_when_every_node_has_tried_to_upload) {
  Overview overview = two_nodes();
  overview.settings->bucket = test_bucket;
  Report& b = overview.reports["b"];
  b.bucket = test_bucket.location();
  b.uploaded = saved_at(500, "b");
  overview.reports["a"].upload_error = "down";
  EXPECT_EQ(progress_of(overview, "r", {"a", "b"}).waiting_for, "the upload from b");
  b.upload_error = "down";
  EXPECT_FALSE(progress_of(overview, "r", {"a", "b"}).result.ok());
  b.uploaded = saved_at(4102444800, "b");
  EXPECT_FALSE(progress_of(overview, "r", {"a", "b"}).result.ok()) << "a clock was ahead";
  b.uploaded = b.backups[0];
  EXPECT_TRUE(progress_of(overview, "r", {"a", "b"}).result.ok());
}

TEST(BackupChoice, never_guesses_between_a_cluster_and_its_rehearsal) {
  Backups backups{saved_at(1, "a"), saved_at(3, "b"), saved_at(4, "a")};
  backups[2].tried = false;
  EXPECT_EQ(*choose_backup(backups, 9), backups[1]);
  EXPECT_EQ(newer_untried(backups, backups[1]), backups[2]);
  EXPECT_FALSE(newer_untried({backups[0], backups[1]}, backups[1]));
  const Backup rehearsal = saved_at(5, "spare", 77);
  EXPECT_EQ(choose_backup({backups[1], rehearsal}, 9).status().code(), Code::conflict);
  EXPECT_EQ(choose_backup({backups[2], rehearsal}, 9).status().code(), Code::conflict);
  EXPECT_EQ(choose_backup({backups[2]}, 9).status().code(), Code::not_found);
  EXPECT_EQ(choose_backup({}, 9).status().code(), Code::not_found);
}

TEST(BackupChoice, never_prefers_a_backup_because_a_clock_was_ahead) {
  const Backups backups{saved_at(1000, "a"), saved_at(9000, "b")};
  EXPECT_EQ(choose_backup(backups, 2000).status().code(), Code::conflict);
  EXPECT_EQ(*choose_backup(backups, 9000), backups[1]);
  EXPECT_EQ(*choose_backup(backups, 0), backups[1]) << "the clock of this machine is not set";
}

}  // namespace
}  // namespace shoal::backup
