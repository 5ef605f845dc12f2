#include "actors/controllers/framework/plan_order.hpp"

#include <gtest/gtest.h>

namespace shoal::controllers {
namespace {

std::string take_all(PlanOrder& order) {
  std::string names;
  while (!order.empty()) names += order.take().name;
  return names;
}

TEST(PlanOrder, finishes_one_large_plan_before_it_starts_the_next) {
  PlanOrder order;
  order.add({nullptr, "", "A"}, 200);
  order.add({nullptr, "", "B"}, small_plan_units_max + 1);
  EXPECT_EQ(take_all(order), std::string(200, 'A') + std::string(small_plan_units_max + 1, 'B'));
}

TEST(PlanOrder, alternates_between_small_and_large_plans) {
  PlanOrder order;
  order.add({nullptr, "", "A"}, 100);
  order.add({nullptr, "", "x"}, 2);
  order.add({nullptr, "", "y"}, 1);
  EXPECT_EQ(take_all(order), "xAxAy" + std::string(98, 'A'));
}

}  // namespace
}  // namespace shoal::controllers
