#include <gtest/gtest.h>

#include "actors/cluster/backup/rules/schedule.hpp"

namespace shoal::backup {
namespace {

constexpr int64_t hour = 3600, day = 24 * hour;
constexpr int64_t noon = 20'000 * day + 12 * hour;  // 2024-10-04
constexpr uint64_t gib = uint64_t{1} << 30;

Backup at(int64_t taken_s, const std::string& node = "a", bool tried = true) {
  Backup backup = backup_of("0d089c441659b384", 0, node, taken_s);
  backup.tried = tried;
  backup.bytes = 100;
  return backup;
}

Entries with_bucket(const Entries& more = {}) {
  Entries entries{
      {"s3-url", "s3://b/x/y/"}, {"s3-access-key-id", "id\n"}, {"s3-secret-access-key", "hush"}};
  for (const auto& [name, value] : more) entries[name] = value;
  return entries;
}

TEST(BackupSettings, have_defaults) {
  EXPECT_EQ(parse_settings({})->interval_s, hour);
  EXPECT_FALSE(parse_settings({})->bucket);
  EXPECT_EQ(parse_settings({{"interval", "off"}})->interval_s, 0);
  const Bucket bucket = *parse_settings(with_bucket({{"s3-region", "eu-west-1"}}))->bucket;
  EXPECT_EQ(bucket.location(), "s3://b/x/y/ at https://s3.eu-west-1.amazonaws.com");
  EXPECT_EQ(bucket.access_key_id, "id");
}

TEST(BackupSettings, name_the_wrong_entry) {
  const std::pair<std::string, std::string> cases[] = {{"interval", "0s"},
                                                       {"interval", "721h"},
                                                       {"interval", "hourly"},
                                                       {"keep", "0"},
                                                       {"keep", "3x"},
                                                       {"keep-daily", "367"},
                                                       {"kep", "3"},
                                                       {"s3-url", "s3://"},
                                                       {"s3-url", "s3://b/../c"},
                                                       {"s3-url", "s3://b/a?acl"},
                                                       {"s3-url", "https://b"},
                                                       {"s3-endpoint", "file:///etc"},
                                                       {"s3-endpoint", "https://user:hush@host"},
                                                       {"s3-region", "a:b"},
                                                       {"s3-access-key-id", "a\r\nHost: b"},
                                                       {"s3-secret-access-key", ""},
                                                       {"s3-ca", "hush"}};
  for (const auto& [name, value] : cases) {
    const std::string error = parse_settings(with_bucket({{name, value}})).status().message();
    EXPECT_TRUE(error.starts_with(name + " ")) << value << ": " << error;
    EXPECT_EQ(error.find("hush"), std::string::npos);
  }
  EXPECT_EQ(parse_settings({{"s3-region", "a"}}).status().message(), "s3-region needs s3-url");
}

TEST(BackupNames, are_parsed_only_in_their_exact_form) {
  EXPECT_EQ(at(noon, "db-1.lan").name(), "shoal-0d089c44-1-20241004T120000Z-db-1.lan.shoal");
  for (const Backup& backup : {at(noon, "db-1.lan"), at(0, "a", false)})
    EXPECT_EQ(parse_backup(backup.name(), 100), backup);
  for (const char* other :
       {"", "backup.shoal", "shoal-0d089c44-1-20241004T120000Z-a.shoal.part",
        "shoal-0d089c44-01-20241004T120000Z-a.shoal", "shoal-0d089c44-1-20241304T120000Z-a.shoal",
        "shoal-0d089c44-1-20241004T120000Z-../a.shoal",
        "other-0d089c44-1-20241004T120000Z-a.shoal"})
    EXPECT_FALSE(parse_backup(other, 1)) << other;
}

TEST(BackupNames, order_by_revision_after_a_clock_was_set_back) {
  Backup earlier = at(noon), later = at(noon - day);
  earlier.revision = 9;
  later.revision = 10;
  EXPECT_EQ(later.name(), "shoal-0d089c44-1-20241003T120000Zr10-a.shoal");
  EXPECT_EQ(parse_backup(later.name(), 100), later);
  EXPECT_EQ(newest_good(Backups{earlier, later}, noon), later);
  EXPECT_EQ(expired_backups({earlier, later}, {1, 0}, noon), Backups{earlier});
}

TEST(BackupReports, survive_printing) {
  const Report report{{at(noon), at(0, "a", false)}, "full", "r1", "s3://b/", at(noon), "down"};
  const Reports parsed =
      parse_reports({{"a", print_report(report)}, {"b", "{"}, {request_entry, "r2"}});
  EXPECT_EQ(parsed, (Reports{{"a", report}, {"b", {}}}));
}

TEST(BackupSchedule, lets_nodes_take_turns) {
  const Backups own{at(noon - 1)};
  EXPECT_TRUE(is_due(own, hour, {0, 3}, noon));
  EXPECT_FALSE(is_due(own, hour, {1, 3}, noon + 1199));
  EXPECT_TRUE(is_due(own, hour, {1, 3}, noon + 1200));
  EXPECT_FALSE(is_due({at(noon)}, hour, {0, 3}, noon + hour - 1));
  EXPECT_TRUE(is_due({}, hour, {2, 3}, noon));
  EXPECT_FALSE(is_due({}, 0, {}, noon));
}

TEST(BackupSchedule, ignores_untried_backups_and_those_from_the_future) {
  EXPECT_TRUE(is_due({at(noon, "a", false), at(noon + day)}, hour, {}, noon));
  EXPECT_EQ(retry_delay_s(1), 5);
  EXPECT_EQ(retry_delay_s(1000), 900);
}

TEST(BackupRetention, keeps_the_newest_and_the_last_of_each_day) {
  Backups all;
  for (int64_t age = 0; age < 10 * day; age += hour) all.push_back(at(noon - age));
  for (const auto& gone : expired_backups(all, {2, 3}, noon)) std::erase(all, gone);
  EXPECT_EQ(all, (Backups{at(noon), at(noon - hour), at(noon - 13 * hour), at(noon - 37 * hour)}));
  EXPECT_EQ(expired_backups(all, {2, 3}, noon + 1000 * day), Backups());
}

TEST(BackupRetention, keeps_the_last_good_one_whatever_happens) {
  const Backups all{at(noon, "a", false), at(noon - 1, "a", false), at(noon - 2), at(noon - 3)};
  EXPECT_EQ(expired_backups(all, {}, noon, 0), (Backups{all[1], all[3]}));
  EXPECT_EQ(expired_backups(all, {}, noon, 300), Backups{all[1]});
  EXPECT_EQ(expired_backups({at(noon + day), at(noon)}, {1, 0}, noon), Backups{at(noon + day)});
}

TEST(BackupSpace, never_causes_a_refused_write_or_an_eviction) {
  const uint64_t evictions[] = {10 * gib, 15 * gib};
  const auto allowed = [&](uint64_t free, uint64_t backups) {
    const Disk disk{100 * gib, free, backups};
    return stored_bytes_max(disk, free_bytes_min(disk, 4 * gib, evictions));
  };
  EXPECT_EQ(allowed(90 * gib, 0), 10 * gib);
  EXPECT_EQ(allowed(14 * gib, 5 * gib), gib);
  EXPECT_EQ(allowed(14 * gib, 0), gib);
  EXPECT_EQ(allowed(9 * gib, 0), gib);
  EXPECT_EQ(allowed(gib, gib), 0u);
}

struct BackupUploads : ::testing::Test {
  std::string uploaders() const {
    std::string names;
    for (const char* node : {"a", "b", "c"})
      if (is_uploader(node, healthy, reports, settings, noon)) names += node;
    return names;
  }
  Settings settings = *parse_settings(with_bucket());
  std::vector<std::string> healthy{"a", "b", "c"};
  Reports reports{
      {"a", {{at(noon - 30)}}}, {"b", {{at(noon - 20, "b")}}}, {"c", {{at(noon, "c")}}}};
};

TEST_F(BackupUploads, pass_to_the_next_node_after_a_failure) {
  EXPECT_EQ(uploaders(), "a");
  reports["a"].upload_error = "no route";
  EXPECT_EQ(uploaders(), "ab");
  reports["b"].backups = {at(noon - 3 * hour, "b")};
  EXPECT_EQ(uploaders(), "abc");
  reports["a"].uploaded = reports["a"].backups[0];  // only a deletion has failed
  EXPECT_EQ(uploaders(), "a");
  healthy = {"c"};
  EXPECT_EQ(uploaders(), "c");
}

TEST_F(BackupUploads, send_only_what_is_newer_than_the_bucket) {
  const Bucket& bucket = *settings.bucket;
  reports["b"].uploaded = reports["b"].backups[0];
  reports["b"].bucket = "another";
  EXPECT_EQ(backup_to_upload("a", 0, reports, bucket, noon), at(noon - 30));
  reports["b"].bucket = bucket.location();
  EXPECT_FALSE(backup_to_upload("a", 0, reports, bucket, noon));
  EXPECT_EQ(backup_to_upload("c", 0, reports, bucket, noon), at(noon, "c"));
}

TEST_F(BackupUploads, of_a_restored_cluster_leave_out_the_files_of_the_original) {
  EXPECT_FALSE(backup_to_upload("a", 77, reports, *settings.bucket, noon));
  reports["a"].backups[0].epoch = 77;
  EXPECT_TRUE(backup_to_upload("a", 77, reports, *settings.bucket, noon));
}

}  // namespace
}  // namespace shoal::backup
