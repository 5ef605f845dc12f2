#include "schema/base/shrink.hpp"

#include <gtest/gtest.h>

#include <bit>

namespace shoal {
namespace {

using ShrinkItems = std::vector<int>;

ShrinkItems items_below(int count) {
  ShrinkItems items(count);
  std::iota(items.begin(), items.end(), 0);
  return items;
}

bool has_item(const ShrinkItems& items, int item) {
  return std::ranges::count(items, item) > 0;
}

TEST(ShrinkList, FindsEachSetOfCausesAndRepeatsNoAttempt) {
  constexpr int count = 7;
  for (const bool from_end : {false, true})
    for (unsigned bits = 1; bits < 1u << count; ++bits) {
      ShrinkItems causes = items_below(count);
      std::erase_if(causes, [&](int item) { return (bits >> item & 1) == 0; });
      std::set<ShrinkItems> attempts;
      const auto has_all_causes = [&](const ShrinkItems& rest) {
        EXPECT_FALSE(rest.empty());
        EXPECT_TRUE(std::ranges::is_sorted(rest));
        EXPECT_TRUE(attempts.insert(rest).second);
        return std::ranges::includes(rest, causes);
      };
      EXPECT_EQ(shrink_list(items_below(count), has_all_causes, {.from_end = from_end}), causes);
    }
}

TEST(ShrinkList, FindsASingleCauseByBisection) {
  for (int count = 1; count <= 40; ++count)
    for (int cause = 0; cause < count; ++cause) {
      unsigned attempts = 0;
      const auto has_cause = [&](const ShrinkItems& rest) {
        ++attempts;
        return has_item(rest, cause);
      };
      EXPECT_EQ(shrink_list(items_below(count), has_cause), ShrinkItems{cause});
      EXPECT_LE(attempts, 2u * std::bit_width(unsigned(count - 1))) << cause << " of " << count;
    }
}

TEST(ShrinkList, KeepsTheLastItemOrFromTheEndTheFirst) {
  const auto always = [](const ShrinkItems&) { return true; };
  EXPECT_EQ(shrink_list(items_below(9), always), ShrinkItems{8});
  EXPECT_EQ(shrink_list(items_below(9), always, {.from_end = true}), ShrinkItems{0});
  EXPECT_EQ(shrink_list(ShrinkItems{}, always), ShrinkItems{});
}

TEST(ShrinkList, RepeatsTheLastPassUnlessThatIsTurnedOff) {
  // Item 0 is needed only as long as item 2 is present.
  const auto fails = [](const ShrinkItems& rest) {
    return has_item(rest, 1) && has_item(rest, 3) && (has_item(rest, 0) || !has_item(rest, 2));
  };
  EXPECT_EQ(shrink_list(items_below(4), fails), (ShrinkItems{1, 3}));
  EXPECT_EQ(shrink_list(items_below(4), fails, {.repeats_last_pass = false}),
            (ShrinkItems{0, 1, 3}));
}

TEST(ShrinkList, ReturnsTheBestResultSoFarAtItsBound) {
  size_t attempts = 0;
  const auto only_at_first = [&](const ShrinkItems&) { return ++attempts == 1; };
  EXPECT_EQ(shrink_list(items_below(8), only_at_first, {.attempts_max = 3}),
            (ShrinkItems{4, 5, 6, 7}));
  EXPECT_EQ(attempts, 3u);
}

}  // namespace
}  // namespace shoal
