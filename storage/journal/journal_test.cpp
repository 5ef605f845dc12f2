#include "storage/journal/journal.hpp"

#include <gtest/gtest.h>

namespace shoal::journal {
namespace {

log::Write put(std::string key) {
  log::Write write;
  write.key = std::move(key);
  write.body = Bytes::copy("content");
  return write;
}

TEST(PendingRecords, describe_each_write_but_not_events_and_leases) {
  log::Transaction transaction;
  transaction.user = "alice";
  transaction.writes = {put("/events/a/e"),
                        put("/pods/a/new"),
                        put("coordination.k8s.io/leases/a/l"),
                        put("/pods/a/old"),
                        {.key = "/pods/a/gone"}};
  transaction.writes[1].indexes = {
      {"node", "n1"}, {"owned-by", std::string(1000, 'u') + "/a"}, {"owned-by", "uid-of-set/a"}};
  transaction.preconditions = {log::precondition::AtRevision{"/pods/a/old", {7}},
                               log::precondition::Absent{"/pods/a/new"}};
  const Cause cause{{Trigger::change, {5}}, std::string(1000, 'x')};
  const auto pending = pending_records_of(transaction, cause, "n1/actor", {});
  ASSERT_EQ(pending.size(), 3u);
  EXPECT_EQ(pending[0].position, 1u);
  EXPECT_EQ(pending[0].record->verb, Verb::create);
  EXPECT_EQ(pending[0].record->owners, std::vector<std::string>{"uid-of-set"});
  EXPECT_EQ(pending[0].record->cause.value, 5u);
  EXPECT_EQ(pending[0].record->reason.size(), reason_bytes_max);
  EXPECT_EQ(pending[1].position, 3u);
  EXPECT_EQ(pending[1].record->verb, Verb::update);
  EXPECT_EQ(pending[1].record->previous.value, 7u);
  EXPECT_EQ(pending[2].record->verb, Verb::remove);
}

TEST(Wake, keeps_the_first_and_the_last_change) {
  Wake wake{Trigger::timer, {3}, {4}};
  wake.add_change({8});
  EXPECT_TRUE(wake.trigger == Trigger::change && wake.first.value == 8 && !wake.last);
  wake.add_change({9});
  wake.add_change({12});
  EXPECT_TRUE(wake.first.value == 8 && wake.last.value == 12);
}

class SmallJournal : public testing::Test {
 protected:
  void add(const std::string& key, int count = 1) {
    for (int i = 0; i < count; ++i) {
      auto record = std::make_shared<Record>();
      record->key = key;
      record->revision = last_ = last_.next();
      journal_.add(record);
    }
  }
  // The revisions of the records, and then the one that was forgotten last.
  std::string read(std::string_view namespace_) const {
    const auto selection = journal_.select(namespace_);
    std::string text;
    for (const auto& record : selection.records)
      text += std::to_string(record->revision.value) + " ";
    return text + "forgotten " + std::to_string(selection.forgotten.value);
  }

 private:
  Journal journal_{6};
  Revision last_;
};

TEST_F(SmallJournal, selects_one_namespace_and_the_cluster_scoped_objects) {
  add("/nodes/n1");
  add("/pods/quiet/p", 2);
  add("/pods/loud/p", 2);
  EXPECT_EQ(read("quiet"), "1 2 3 forgotten 0");
  EXPECT_EQ(read("loud"), "1 4 5 forgotten 0");
}

TEST_F(SmallJournal, a_full_journal_drops_the_oldest_record) {
  for (const char* name : {"a", "b", "c", "d"}) add("/pods/" + std::string(name) + "/p", 2);
  EXPECT_EQ(read(""), "3 4 5 6 7 8 forgotten 2");
  EXPECT_EQ(read("a"), "forgotten 2");
}

}  // namespace
}  // namespace shoal::journal
