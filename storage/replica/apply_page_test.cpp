// Tests which entry is blamed for a crash, with a table of cases and with several processes.
#include "storage/replica/apply_page.hpp"

#include <gtest/gtest.h>
#include <stdlib.h>

#include <filesystem>
#include <fstream>

#include "storage/log/transaction.hpp"

namespace shoal::replica {
namespace {

constexpr uint64_t program = 7;

ApplyProgress progress(uint64_t applying, uint64_t crashed_at, uint32_t deaths,
                       uint64_t of = program) {
  return {{applying}, {crashed_at}, deaths, of};
}

TEST(ApplyProgress, a_start_counts_the_crashes_of_the_last_entry) {
  const struct {
    const char* what;
    ApplyProgress left, now;
    uint64_t held;
  } rows[] = {
      {"a new page", progress(0, 0, 0, 0), progress(0, 0, 0), 0},
      {"nothing was under way", progress(0, 0, 0), progress(0, 0, 0), 0},
      {"a first death", progress(5, 0, 0), progress(0, 5, 1), 0},
      {"a second one there", progress(5, 5, 1), progress(0, 5, 2), 0},
      {"a third", progress(5, 5, 2), progress(0, 5, 3), 5},
      {"held: it is not tried, and stays so", progress(0, 5, 3), progress(0, 5, 3), 5},
      {"another entry", progress(6, 5, 2), progress(0, 6, 1), 0},
      {"a death elsewhere leaves the count", progress(0, 5, 2), progress(0, 5, 2), 0},
      {"another program tries again", progress(0, 5, 3, 6), progress(0, 0, 0), 0},
      {"and is not blamed for the old one's death", progress(5, 5, 2, 6), progress(0, 0, 0), 0},
  };
  for (const auto& row : rows) {
    EXPECT_EQ(after_start(row.left, program), row.now) << row.what;
    EXPECT_EQ(held_at(after_start(row.left, program)).value, row.held) << row.what;
  }
}

TEST(ApplyProgress, an_applied_entry_is_no_longer_blamed) {
  EXPECT_EQ(after_applied(progress(0, 5, 2), {4}), progress(0, 5, 2));
  EXPECT_EQ(after_applied(progress(0, 5, 2), {5}), progress(0, 0, 0));
  EXPECT_EQ(after_applied(progress(9, 5, 3), {9}), progress(0, 0, 0));
}

struct PageFile : testing::Test {
  PageFile() {
    std::string path = "/tmp/shoal-apply-page-XXXXXX";
    EXPECT_NE(mkdtemp(path.data()), nullptr);
    folder = path;
    file = folder + "/apply.page";
  }
  ~PageFile() override { std::filesystem::remove_all(folder); }
  std::unique_ptr<ApplyPage> open(uint64_t of = program) {
    auto page = ApplyPage::open(file, of);
    EXPECT_TRUE(page.ok()) << page.status().to_string();
    return std::move(*page);
  }
  std::string folder, file;
};

TEST_F(PageFile, counts_the_processes_that_an_entry_crashed) {
  for (uint32_t deaths = 0; deaths < apply_deaths_max; ++deaths) {
    auto page = open();
    EXPECT_EQ(page->held_at(), LogIndex{});
    page->begin({4});
    page->end({4});
    page->begin({5});  // the process dies before end()
  }
  EXPECT_EQ(open()->held_at(), LogIndex{5});
  EXPECT_EQ(open()->held_at(), LogIndex{5}) << "it stays until something is known to be otherwise";
  EXPECT_EQ(open(program + 1)->held_at(), LogIndex{});
}

TEST_F(PageFile, is_replaced_if_its_format_is_different) {
  std::ofstream(file) << "x";
  EXPECT_EQ(open()->progress(), progress(0, 0, 0));
  std::ofstream(file) << std::string(4096, 'x');
  EXPECT_EQ(open()->progress(), progress(0, 0, 0));
}

TEST_F(PageFile, reports_an_error_if_it_cannot_be_created) {
  EXPECT_FALSE(ApplyPage::open(folder + "/none/apply.page", program).ok());
}

TEST(ApplyFault, only_keys_with_the_prefix_cause_a_crash) {
  EXPECT_EQ(parse_apply_fault("die /configmaps/default/poison"), "/configmaps/default/poison");
  EXPECT_EQ(parse_apply_fault("  die  /x\n"), "/x");
  for (const char* none : {"", "die", "hang", "die /x /y", "DIE /x", "/x"})
    EXPECT_EQ(parse_apply_fault(none), std::nullopt) << none;
}

TEST(ApplyFault, an_entry_matches_if_it_writes_such_a_key) {
  log::Transaction transaction;
  transaction.origin = {"node/n1", 1};
  transaction.sequence = {1};
  log::Write write;
  write.key = "/configmaps/default/poison-1";
  write.uid = "u";
  write.body = Bytes::copy("v");
  transaction.writes = {write};
  auto bytes = log::encode_entry({1}, {}, std::vector<Bytes>{*log::encode(transaction)});
  ASSERT_TRUE(bytes.ok());
  raft::Entry entry{{1}, {1}, raft::EntryKind::normal, *bytes};
  EXPECT_TRUE(writes_under(entry, "/configmaps/default/poison"));
  EXPECT_FALSE(writes_under(entry, "/configmaps/default/poison-2"));
  entry.kind = raft::EntryKind::conf_change;
  EXPECT_FALSE(writes_under(entry, "/configmaps/default/poison"));
  EXPECT_FALSE(writes_under({{1}, {1}, raft::EntryKind::normal, Bytes()}, ""));
}

}  // namespace
}  // namespace shoal::replica
