#include "schema/kinds/core/tolerations.hpp"

#include <gtest/gtest.h>

namespace shoal {
namespace {

core::Taint taint(std::string key, std::string value, std::string effect) {
  core::Taint made;
  made.key = std::move(key);
  made.value = std::move(value);
  made.effect = std::move(effect);
  return made;
}

core::Toleration toleration(std::string key, std::string how, std::string value,
                            std::string effect) {
  core::Toleration made;
  made.key = std::move(key);
  made.operator_ = std::move(how);
  made.value = std::move(value);
  made.effect = std::move(effect);
  return made;
}

TEST(Tolerations, compare_the_value_unless_the_operator_is_exists) {
  const auto gpu = taint("gpu", "a100", "NoSchedule");
  EXPECT_TRUE(tolerates(toleration("gpu", "Equal", "a100", "NoSchedule"), gpu));
  EXPECT_TRUE(tolerates(toleration("gpu", "", "a100", "NoSchedule"), gpu));
  EXPECT_FALSE(tolerates(toleration("gpu", "", "", "NoSchedule"), gpu));
  EXPECT_FALSE(tolerates(toleration("gpu", "Equal", "h100", "NoSchedule"), gpu));
  EXPECT_TRUE(tolerates(toleration("gpu", "Exists", "", "NoSchedule"), gpu));
  EXPECT_FALSE(
      tolerates(toleration("gpu", "Gt", "", "NoSchedule"), taint("gpu", "", "NoSchedule")));
}

TEST(Tolerations, without_a_key_or_effect_cover_all_of_them) {
  const auto gpu = taint("gpu", "a100", "NoExecute");
  EXPECT_TRUE(tolerates(toleration("", "Exists", "", ""), gpu));
  EXPECT_TRUE(tolerates(toleration("gpu", "Exists", "", ""), gpu));
  EXPECT_TRUE(tolerates(toleration("", "Exists", "", "NoExecute"), gpu));
  EXPECT_FALSE(tolerates(toleration("", "Exists", "", "NoSchedule"), gpu));
  EXPECT_FALSE(tolerates(toleration("disk", "Exists", "", ""), gpu));
}

TEST(Tolerations, tolerate_a_taint_if_one_of_them_does) {
  const auto gpu = taint("gpu", "a100", "NoSchedule");
  EXPECT_FALSE(tolerates(std::vector<core::Toleration>{}, gpu));
  EXPECT_TRUE(tolerates(
      {toleration("disk", "Exists", "", ""), toleration("gpu", "Exists", "", "NoSchedule")}, gpu));
}

}  // namespace
}  // namespace shoal
