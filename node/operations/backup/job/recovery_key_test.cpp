#include "node/operations/backup/job/recovery_key.hpp"

#include <gtest/gtest.h>

#include "actors/cluster/keys/rotation.hpp"
#include "storage/objects/sealing/sealing.hpp"

namespace shoal::backup {
namespace {

TEST(RecoveryKey, survives_later_rotations_and_is_closed_to_earlier_data_keys) {
  const std::string first(32, '1'), second(32, '2'), third(32, '3');
  const Entries key = *new_recovery_key({second, first});
  EXPECT_TRUE(private_half(key, {second, first}).ok());
  EXPECT_TRUE(private_half(key, {third, second, first}).ok());
  EXPECT_FALSE(private_half(key, {first}).ok());
  EXPECT_EQ(*key.get(keys::needed_key_entry), std::to_string(objects::data_key_id(second)));
}

}  // namespace
}  // namespace shoal::backup
