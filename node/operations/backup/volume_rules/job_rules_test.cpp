#include "node/operations/backup/volume_rules/job_rules.hpp"

#include <gtest/gtest.h>

#include "node/operations/backup/volume_rules/snapshots.hpp"

namespace shoal::backup {
namespace {

TEST(VolumeSnapshots, are_chosen_by_time_and_grouped_by_folder) {
  const VolumeSnapshots all{{"x", 10, "old"}, {"y", 20, "old"}};
  for (const auto& [at_s, id] : {std::pair{0, "y"}, {10, "x"}, {19, "x"}, {20, "y"}})
    EXPECT_EQ(choose_snapshot(all, at_s)->id, id);
  EXPECT_FALSE(choose_snapshot(all, 9).ok());
  EXPECT_EQ(*group_of_empty_folder("old", all), "empty");
  EXPECT_EQ(*group_of_empty_folder("new", {}), "empty");
  EXPECT_FALSE(group_of_empty_folder("new", all).ok());
}

TEST(VolumeSnapshots, follow_the_record_unless_the_bucket_is_ahead_of_it) {
  const VolumeSnapshots all{
      {"ahead", 9000, "g", 0}, {"good", 20, "g", 1}, {"unchecked", 30, "g", 2}};
  Order order{.recorded = {{"ahead", 10}, {"good", 20}}};
  const auto chosen = [&](int64_t at_s) {
    return choose_snapshot(in_recorded_order(all, order), at_s)->id;
  };
  EXPECT_EQ(chosen(0), "good");
  EXPECT_EQ(chosen(9999), "good");
  EXPECT_EQ(chosen(19), "ahead");
  order.record_is_outdated = true;
  EXPECT_EQ(chosen(0), "unchecked");
  order = {.recorded = {{"ahead", 10}, {"replaced", 20}}};
  EXPECT_EQ(chosen(0), "unchecked");
}

TEST(VolumeSnapshots, expire_by_their_order_within_each_group) {
  constexpr int64_t today_s = 1'000'000;
  constexpr int64_t yesterday_s = today_s - 86400;
  const VolumeSnapshots all{{"forged", 1, "other", 99},     {"lost", 1, "old", 0},
                            {"ahead", 9 * today_s, "g", 1}, {"early", yesterday_s - 1, "g", 2},
                            {"daily", yesterday_s, "g", 3}, {"third", today_s - 2, "g", 4},
                            {"newest", today_s, "g", 6},    {"second", today_s - 1, "g", 5},
                            {"repeated", today_s, "g", 6}};
  const Order order{.ticket = {.attempt = 6, .began_s = today_s}, .keep = 2, .keep_daily = 2};

  const RetentionPlan plan = plan_retention(all, order, "new").value();
  EXPECT_EQ(plan.new_id, "newest");
  EXPECT_EQ(plan.expired_ids,
            (std::vector<std::string>{"repeated", "third", "early", "ahead", "forged"}));
  EXPECT_EQ(plan.kept_times_s, (std::vector<int64_t>{1, yesterday_s, today_s - 1}));
}

TEST(VolumeSnapshots, do_not_expire_unless_the_new_one_is_in_the_bucket) {
  const VolumeSnapshots all{{"first", 1, "g", 0}, {"second", 2, "g", 1}};
  const Order order{.ticket = {.attempt = 2}, .keep = 1};
  EXPECT_FALSE(plan_retention(all, order, "third").ok());
  EXPECT_FALSE(plan_retention(all, order, "").ok());
}

TEST(VolumeJob, forgets_its_snapshot_unless_only_deleted_files_are_missing) {
  const std::string saved = "processed 1 files\nsnapshot 920faa6f saved\n";
  const std::string vanished = "error: lstat data/a: no such file or directory\n";
  const std::string unreadable = "error: read data/b: input/output error\n";
  const std::string end = "Warning: at least one source file could not be read\n";
  const auto fate = [](const ProgramRun& run, const Order& order = {}, const Status& source = {}) {
    const SnapshotVerdict verdict = judge_backup(order, run, source);
    if (verdict.must_forget) return "forget " + verdict.id;
    return verdict.status.ok() ? "keep " + verdict.id : "fail";
  };

  EXPECT_EQ(fate({0, saved}), "keep 920faa6f");
  EXPECT_EQ(fate({3, saved, vanished + end}), "keep 920faa6f");
  EXPECT_EQ(fate({3, saved, vanished + end}, {.is_replicated = true}), "forget 920faa6f");
  EXPECT_EQ(fate({2, saved, vanished + end}), "forget 920faa6f");
  EXPECT_EQ(fate({3, saved, vanished + unreadable + end}), "forget 920faa6f");
  EXPECT_EQ(fate({3, saved, end}), "forget 920faa6f");
  EXPECT_EQ(fate({0, saved}, {}, {Code::internal, "the client has died"}), "forget 920faa6f");
  EXPECT_EQ(fate({0, ""}), "fail");
}

TEST(VolumeJob, initializes_only_a_repository_without_config_and_data) {
  EXPECT_TRUE(must_initialize({}).value());
  EXPECT_FALSE(must_initialize({.has_config = true}).value());
  EXPECT_FALSE(must_initialize({.has_packs = true}).ok());
}

TEST(VolumeJob, prunes_only_after_the_daily_check_of_an_existing_repository) {
  EXPECT_TRUE(should_prune({.read_part = 1}, /*is_new=*/false));
  EXPECT_FALSE(should_prune({.read_part = 1}, /*is_new=*/true));
  EXPECT_FALSE(should_prune({.read_part = 0}, /*is_new=*/false));
}

TEST(VolumeJob, stores_no_locks_and_deletes_only_on_request) {
  for (const char* method : {"GET", "HEAD", "POST", "DELETE"})
    for (const char* path : {"", "locks/", "locks/ab"})
      EXPECT_EQ(route_of(method, path), Route::pretend) << method << " " << path;
  EXPECT_EQ(route_of("DELETE", "data/ab"), Route::remove);
  EXPECT_EQ(route_of("POST", "data/ab"), Route::put);
  EXPECT_EQ(route_of("HEAD", "config"), Route::get);
  EXPECT_EQ(route_of("GET", "data/"), Route::list);
}

TEST(VolumeJob, restores_neither_over_a_folder_nor_into_the_reserve) {
  const Order order{.folder = "/v", .free_bytes_min = 30};
  EXPECT_FALSE(refuse_restore(order, /*folder_exists=*/false));
  EXPECT_TRUE(refuse_restore(order, /*folder_exists=*/true).value().folder_exists);
  EXPECT_TRUE(check_room_for_restore(order, /*needed_bytes=*/70, /*free_bytes=*/100).ok());
  EXPECT_FALSE(check_room_for_restore(order, /*needed_bytes=*/71, /*free_bytes=*/100).ok());
}

}  // namespace
}  // namespace shoal::backup
