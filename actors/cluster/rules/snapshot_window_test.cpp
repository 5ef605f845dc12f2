#include "actors/cluster/rules/snapshot_window.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace shoal::cluster {
namespace {

// Returns the limit after parts with these durations, each sent while the limit was fully used.
size_t window_after(SnapshotWindow& window, const std::vector<int>& times_ms) {
  for (int ms : times_ms) window.taken(std::chrono::milliseconds(ms), window.inflight_max());
  return window.inflight_max();
}

TEST(SnapshotWindow, grows_from_one_while_parts_do_not_wait) {
  SnapshotWindow window;
  EXPECT_EQ(window.inflight_max(), 1u);
  EXPECT_EQ(window_after(window, {10}), 2u);
  EXPECT_EQ(window_after(window, {10}), 3u);
  EXPECT_EQ(window_after(window, {10, 10, 10, 10}), parts_inflight_max);
}

TEST(SnapshotWindow, shrinks_when_parts_wait_for_each_other) {
  SnapshotWindow window;
  EXPECT_EQ(window_after(window, {10, 10, 10}), 4u);
  EXPECT_EQ(window_after(window, {40}), 3u) << "three of four waited";
  EXPECT_EQ(window_after(window, {30}), 2u) << "two of three";
  EXPECT_EQ(window_after(window, {20, 20, 20}), 2u)
      << "one of two is read while the other is written";
}

TEST(SnapshotWindow, shrinks_to_one_when_parts_are_slow_for_other_reasons) {
  SnapshotWindow window;
  EXPECT_EQ(window_after(window, {10, 10, 10}), 4u);
  EXPECT_EQ(window_after(window, {100, 100, 100, 100, 100}), 1u);
  EXPECT_EQ(window_after(window, {100, 100}), 1u) << "never none";
}

TEST(SnapshotWindow, adapts_to_a_permanently_slower_connection) {
  SnapshotWindow window;
  (void)window_after(window, {10, 10, 10});
  EXPECT_EQ(window_after(window, std::vector<int>(20, 20)), 2u);
  EXPECT_EQ(window_after(window, std::vector<int>(80, 20)), parts_inflight_max);
}

TEST(SnapshotWindow, does_not_grow_while_it_is_not_used_fully) {
  SnapshotWindow window;
  (void)window_after(window, {10});
  window.taken(std::chrono::milliseconds(10), 1);
  EXPECT_EQ(window.inflight_max(), 2u);
  window.taken(Duration{}, 2);
  EXPECT_EQ(window.inflight_max(), 3u) << "a clock that stood still is no fault";
}

}  // namespace
}  // namespace shoal::cluster
