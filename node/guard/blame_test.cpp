#include "node/guard/blame.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <memory>

#include "node/guard/thread_usage.hpp"

namespace shoal::guard {
namespace {

constexpr int64_t second_ns = 1'000'000'000, gib = int64_t{1} << 30;
constexpr ProcessEnd by_guard{.by_guard = true, .by_sigkill = true, .bound_ns = 2 * second_ns};
constexpr ProcessEnd by_kernel{.by_sigkill = true, .oom_kills = 1};
constexpr ProcessEnd by_user{.by_sigkill = true};

class Blame : public testing::Test {
 protected:
  // `usage` is the first sample of the new mark.
  void begin(uint32_t slot, const char* key, const Usage& usage = {}) {
    WorkSlot& own = table_->slots[slot];
    auto& frame = own.frames[own.depth++];
    frame.work.set("scheduler", key);
    frame.serial = ++own.serials;
    sample(slot, usage);
  }
  void sample(uint32_t slot, const Usage& usage) {
    observations_->follow(slot, table_->slots[slot]);
    observations_->sample(slot, usage);
  }
  std::string culprit(const ProcessEnd& process_end) {
    for (uint32_t at = 0; at < work_slots_max; ++at) observations_->follow(at, table_->slots[at]);
    const auto found = find_culprit(*table_, *observations_, process_end);
    return found ? std::string(found->work->key()) : "nobody";
  }

  std::unique_ptr<WorkTable> table_ = std::make_unique<WorkTable>();
  std::unique_ptr<Observations> observations_ = std::make_unique<Observations>();
};

TEST_F(Blame, a_crash_is_charged_to_the_innermost_mark_of_its_thread) {
  begin(1, "bystander");
  begin(2, "outer");
  begin(2, "inner");
  EXPECT_EQ(culprit({}), "nobody") << "a thread without a mark has crashed";
  table_->crashed = 3;
  EXPECT_EQ(culprit({}), "inner");
  table_->crashed = work_slots_max + 1;
  EXPECT_EQ(culprit({}), "nobody") << "the page is damaged";
}

TEST_F(Blame, a_stall_is_charged_to_the_thread_that_computes) {
  begin(1, "waits");
  sample(1, {.user_ns = second_ns - 1});
  EXPECT_EQ(culprit(by_guard), "nobody") << "a disk hangs, or the machine is overloaded";
  begin(5, "spins");
  begin(5, "short", {.user_ns = 19 * second_ns});
  sample(5, {.user_ns = 20 * second_ns});
  EXPECT_EQ(observations_->user_ns_max(), 20 * second_ns);
  EXPECT_EQ(culprit(by_guard), "spins");
  EXPECT_EQ(culprit(by_user), "nobody");
  sample(5, {.user_ns = 40 * second_ns});
  EXPECT_EQ(culprit(by_guard), "short");
}

TEST_F(Blame, the_time_of_earlier_marks_does_not_count) {
  begin(1, "slow");
  sample(1, {.user_ns = 10 * second_ns});
  table_->slots[1].depth = 0;
  begin(1, "next", {.user_ns = 10 * second_ns});
  EXPECT_EQ(culprit(by_guard), "nobody");
}

TEST_F(Blame, a_lack_of_memory_is_charged_to_the_thread_that_took_it) {
  begin(1, "bystander");
  sample(1, {.thread_faults = 10, .process_faults = 1000, .resident_bytes = gib});
  EXPECT_EQ(culprit(by_kernel), "nobody");
  begin(2, "greedy");
  sample(2, {.thread_faults = 900, .process_faults = 1000, .resident_bytes = 1 << 20});
  EXPECT_EQ(culprit(by_kernel), "nobody") << "another process has taken the memory";
  sample(2, {.thread_faults = 900, .process_faults = 1000, .resident_bytes = gib});
  sample(2, {.thread_faults = 900, .process_faults = 1000, .resident_bytes = 0});
  EXPECT_EQ(culprit(by_kernel), "greedy");
  EXPECT_EQ(culprit(by_guard), "greedy") << "it has stalled before the memory was used up";
  EXPECT_EQ(culprit(by_user), "nobody");
}

TEST_F(Blame, an_injected_spin_gives_no_object_a_strike) {
  begin(1, "pod");
  begin(1, "");
  sample(1, {.user_ns = 20 * second_ns});
  const auto found = find_culprit(*table_, *observations_, by_guard);
  EXPECT_TRUE(table_->add_strike(*found->work, found->failure, 7));
  EXPECT_FALSE(table_->strikes[0].is_valid());
}

TEST_F(Blame, strikes_are_bounded_and_survive_the_process) {
  Work work;
  work.set("agent", std::string(1000, 'x'));
  for (uint32_t i = 0; i < strikes_max; ++i)
    EXPECT_TRUE(table_->add_strike(work, Failure::crash, 7));
  EXPECT_FALSE(table_->add_strike(work, Failure::crash, 7));
  EXPECT_NE(table_->strikes[0].id, table_->strikes[1].id);
  table_->strikes[0].id = StrikeEntry::being_written;
  table_->clear_work();
  EXPECT_EQ(table_->strikes[1].work.key().size(), sizeof work.key_text - 1);
  EXPECT_TRUE(table_->strikes[1].is_valid());
  EXPECT_TRUE(table_->add_strike(work, Failure::stall, 8));
}

TEST(ThreadUsage, shows_the_memory_that_a_thread_touches) {
  const auto before = read_usage(getpid(), gettid());
  const std::string touched(32 << 20, 'x');
  const auto after = read_usage(getpid(), gettid());
  ASSERT_TRUE(before && after);
  EXPECT_GT(after->thread_faults, before->thread_faults);
  EXPECT_GE(after->process_faults, after->thread_faults);
  EXPECT_GT(after->resident_bytes - before->resident_bytes, int64_t(touched.size() / 2));
  EXPECT_FALSE(read_usage(getpid(), 0));
}

}  // namespace
}  // namespace shoal::guard
