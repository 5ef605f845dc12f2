#include "storage/store/watch_window.hpp"

#include <gtest/gtest.h>

#include <string>

#include "schema/base/random.hpp"

namespace shoal::store {
namespace {

constexpr const char* resources[] = {"/pods/", "apps/deployments/", "/leases/", "/secrets/"};

// Creates long runs in which only one resource changes, so that whole chunks can be skipped, and
// mixed ones.
std::vector<HistoryEntry> history(uint64_t seed, size_t changes) {
  Random random(seed);
  std::vector<HistoryEntry> out;
  size_t only = 0, stretch = 0;
  while (out.size() < changes) {
    if (stretch == 0) {
      only = random.below(2 * std::size(resources));
      stretch = 1 + random.below(1500);
    }
    const uint64_t first = out.size() + 1;
    const uint64_t last = first + random.below(9);
    for (uint64_t revision = first; revision <= last; ++revision) {
      auto object = std::make_shared<Object>();
      const auto which = only < std::size(resources) ? only : random.below(std::size(resources));
      object->key = resources[which] + std::string("default/") + std::to_string(revision % 97);
      out.push_back({{Revision{revision}, nullptr, object}, Revision{first}, Revision{last}, {}});
    }
    stretch -= std::min<size_t>(stretch, last - first + 1);
  }
  return out;
}

TEST(ResourceFilter, contain_every_added_resource) {
  EXPECT_TRUE(ResourceFilter::of("/pods/default/web").meet(ResourceFilter::of("/pods/")));
  EXPECT_FALSE(ResourceFilter::of("/pods/default/web").meet(ResourceFilter::of("/secrets/")));
  EXPECT_FALSE(ResourceFilter::of("/pods/default/web").meet(ResourceFilter()));
  EXPECT_TRUE(ResourceFilter::of("/pods/default/web").meet(ResourceFilter::all()));
  EXPECT_TRUE(ResourceFilter::of("/pods/").has(ResourceFilter::bit_of("/pods/default/web")));
  EXPECT_TRUE(ResourceFilter().has(ResourceFilter::bit_of("/po"))) << "it may be of any";
  EXPECT_EQ(ResourceFilter::of("/po"), ResourceFilter::all());
  EXPECT_EQ(ResourceFilter::of(""), ResourceFilter::all());
}

TEST(WatchWindow, filtering_by_resource_misses_none_of_their_changes) {
  const auto whole = history(4, 20'000);
  WatchWindow window;
  window.append(whole);
  Random random(5);
  for (const auto* resource : resources) {
    std::vector<Revision> expected, seen;
    for (const auto& one : whole)
      if (one.change.key().starts_with(resource)) expected.push_back(one.change.revision);
    size_t looks = 0;
    for (Revision at; at < window.last(); ++looks) {
      const auto some = window.changes_of(ResourceFilter::of(resource), at, 1 + random.below(300));
      ASSERT_TRUE(some.ok());
      ASSERT_GT(some->through, at);
      for (const auto& change : some->changes)
        if (change.key().starts_with(resource)) seen.push_back(change.revision);
      at = some->through;
      ASSERT_EQ(whole[at.value - 1].transaction_last, at) << "never inside a transaction";
    }
    EXPECT_EQ(seen, expected);
    EXPECT_LT(looks, 130U) << "what is not wanted is skipped";
  }
}

}  // namespace
}  // namespace shoal::store
