#include "actors/controllers/framework/work_queue.hpp"

#include <gtest/gtest.h>

namespace shoal::controllers {
namespace {

MonoTime at(Duration d) {
  return MonoTime(d);
}
ObjectName named(const char* name) {
  return {nullptr, "default", name};
}

TEST(WorkQueue, several_changes_cause_one_reconcile) {
  WorkQueue queue;
  for (int i = 0; i < 5; ++i) queue.add(named("a"), at(1s));
  EXPECT_EQ(queue.take(at(1s)), std::vector{named("a")});
  EXPECT_TRUE(queue.take(at(1s)).empty());
}

TEST(WorkQueue, a_change_during_a_reconcile_causes_another_one) {
  WorkQueue queue({.gap = 10ms});
  queue.add(named("a"), at(1s));
  (void)queue.take(at(1s));
  queue.add(named("a"), at(1s));
  queue.done(named("a"), at(1s), {});
  EXPECT_TRUE(queue.take(at(1s)).empty());
  EXPECT_EQ(queue.next_due(), at(1s + 10ms));
  EXPECT_EQ(queue.take(at(1s + 10ms)).size(), 1u);
}

TEST(WorkQueue, the_backoff_is_bounded_and_reset_by_a_success) {
  WorkQueue queue({.gap = 0ms, .back_off = 5ms, .back_off_max = 40ms});
  MonoTime now = at(1s);
  queue.add(named("a"), now);
  for (Duration wait : {5ms, 10ms, 20ms, 40ms, 40ms}) {
    ASSERT_EQ(queue.take(now).size(), 1u);
    queue.done(named("a"), now, {.failed = true, .jitter = 0});
    EXPECT_EQ(queue.next_due(), now + wait);
    now += wait;
  }
  (void)queue.take(now);
  queue.done(named("a"), now, {});
  EXPECT_EQ(queue.size(), 0u);
}

TEST(WorkQueue, further_work_does_not_end_the_back_off_of_a_plan_that_is_always_refused) {
  WorkQueue queue({.gap = 0ms, .back_off = 5ms});
  queue.add(named("a"), at(1s));
  (void)queue.take(at(1s));
  queue.done(named("a"), at(1s), {.failed = true, .requeue_after = 0ms});
  EXPECT_EQ(queue.next_due(), at(1s + 5ms));
  (void)queue.take(at(2s));
  queue.done(named("a"), at(2s), {.failed = true, .progress = true, .requeue_after = 0ms});
  EXPECT_EQ(queue.next_due(), at(2s));
}

TEST(WorkQueue, the_number_of_concurrent_reconciles_is_limited) {
  WorkQueue queue({.in_progress_max = 2});
  for (const char* name : {"a", "b", "c"}) queue.add(named(name), at(1s));
  EXPECT_EQ(queue.take(at(1s)).size(), 2u);
  EXPECT_FALSE(queue.next_due());
  queue.done(named("a"), at(1s), {});
  EXPECT_EQ(queue.take(at(1s)), std::vector{named("c")});
}

TEST(WorkQueue, requeues_after_the_requested_time_or_after_a_change) {
  WorkQueue queue({.gap = 0ms});
  queue.add(named("a"), at(1s));
  (void)queue.take(at(1s));
  queue.done(named("a"), at(1s), {.requeue_after = 60s});
  EXPECT_EQ(queue.next_due(), at(61s));
  queue.add(named("a"), at(2s));
  EXPECT_EQ(queue.take(at(2s)).size(), 1u);
}

}  // namespace
}  // namespace shoal::controllers
