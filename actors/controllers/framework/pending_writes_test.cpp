#include "actors/controllers/framework/pending_writes.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/testing/model.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/key.hpp"

namespace shoal::controllers {
namespace {

using Names = std::set<ObjectName>;

ObjectName target_of(const char* name) {
  return {nullptr, "default", name};
}

TEST(PendingWrites, a_second_write_of_an_object_waits_for_the_outcome_of_the_first) {
  PendingWrites writes;
  EXPECT_TRUE(writes.begin(target_of("sweep"), {"/pods/default/a"}));
  EXPECT_FALSE(writes.begin(target_of("a"), {"/pods/default/a"}));
  EXPECT_FALSE(writes.begin(target_of("a"), {"/pods/default/a"}));
  EXPECT_EQ(writes.end({"/pods/default/a"}), Names{target_of("a")});
  EXPECT_TRUE(writes.begin(target_of("a"), {"/pods/default/a"}));
  EXPECT_EQ(writes.end({"/pods/default/a"}), Names{});
}

TEST(PendingWrites, a_refused_unit_reserves_no_keys) {
  PendingWrites writes;
  EXPECT_TRUE(writes.begin(target_of("a"), {"/pods/default/a"}));
  EXPECT_FALSE(writes.begin(target_of("b"), {"/pods/default/b", "/pods/default/a"}));
  EXPECT_TRUE(writes.begin(target_of("c"), {"/pods/default/b"}));
}

TEST(PendingWrites, is_empty_in_a_new_epoch) {
  PendingWrites writes;
  EXPECT_TRUE(writes.begin(target_of("a"), {"/pods/default/a"}));
  writes.clear();
  EXPECT_TRUE(writes.begin(target_of("b"), {"/pods/default/a"}));
}

class Overtaken : public ::testing::Test {
 protected:
  const schema::Kind& kind_ = objects::View::kind_of<core::Namespace>();
  std::string key_ = objects::key_of(kind_, "", "default");
  ManualClock clock_;
  testing::Model model_{clock_};

  bool with(log::Precondition precondition) {
    log::Transaction transaction;
    transaction.preconditions.push_back(std::move(precondition));
    return is_overtaken(transaction, model_.view().snapshot());
  }
};

TEST_F(Overtaken, a_transaction_planned_on_the_current_version_is_proposed) {
  auto stored = model_.view().snapshot().get(key_);
  EXPECT_FALSE(with(log::precondition::AtRevision{key_, stored->revision}));
  EXPECT_FALSE(with(log::precondition::HasUid{key_, stored->uid}));
  EXPECT_FALSE(with(log::precondition::Absent{key_ + "-new"}));
}

TEST_F(Overtaken, a_transaction_planned_on_an_older_version_is_outdated) {
  auto stored = model_.view().snapshot().get(key_);
  model_.put(kind_, model_.view().get(kind_, "", "default")->clone());
  EXPECT_TRUE(with(log::precondition::AtRevision{key_, stored->revision}));
  EXPECT_FALSE(with(log::precondition::HasUid{key_, stored->uid}));
}

TEST_F(Overtaken, a_transaction_is_outdated_if_its_object_was_created_or_deleted) {
  auto stored = model_.view().snapshot().get(key_);
  EXPECT_TRUE(with(log::precondition::Absent{key_}));
  model_.drop(kind_, "", "default");
  EXPECT_TRUE(with(log::precondition::AtRevision{key_, stored->revision}));
  EXPECT_TRUE(with(log::precondition::HasUid{key_, stored->uid}));
}

TEST_F(Overtaken, epochs_and_counters_are_not_checked_before_proposing) {
  EXPECT_FALSE(with(log::precondition::AtShardEpoch{"deployment-0", ShardEpoch{7}}));
  EXPECT_FALSE(with(log::precondition::Counter{"quota", 5, 1}));
}

}  // namespace
}  // namespace shoal::controllers
