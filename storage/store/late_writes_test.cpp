#include "storage/store/late_writes.hpp"

#include <gtest/gtest.h>

namespace shoal::store {
namespace {

TEST(LateWrites, only_the_current_epoch_or_term_is_in_time) {
  const auto late = [](log::Precondition fence) {
    return is_late({.preconditions = {std::move(fence)}}, RecordTree(), Term{2});
  };
  EXPECT_FALSE(late(log::in_term(Term{2})));
  EXPECT_TRUE(late(log::in_term(Term{1})));
  EXPECT_FALSE(late(log::precondition::AtShardEpoch{"scheduler", ShardEpoch{0}}));
  EXPECT_TRUE(late(log::precondition::AtShardEpoch{"scheduler", ShardEpoch{2}}));
}

}  // namespace
}  // namespace shoal::store
