#include "node/runtime/cri/workers.hpp"

#include <gtest/gtest.h>

#include <future>

namespace shoal::runtime::cri {
namespace {

TEST(Workers, a_blocked_job_delays_only_its_own_key_and_the_queue_is_bounded) {
  std::promise<void> release, other_ran;
  size_t done = 0;
  {
    Workers workers(3);
    workers.post("a", [&] { release.get_future().wait(); });
    workers.post("a", [&] { ++done; });
    workers.post("b", [&] { other_ran.set_value(); });
    other_ran.get_future().wait();
    for (size_t i = 1; i < waiting_jobs_max; ++i)
      EXPECT_TRUE(workers.post("a", [&done, i] { EXPECT_EQ(done++, i); }));
    EXPECT_FALSE(workers.post("a", [] {}));
    EXPECT_EQ(done, 0u);
    release.set_value();
  }
  EXPECT_EQ(done, waiting_jobs_max);
}

TEST(Workers, only_other_keys_overtake_a_job_with_a_low_priority) {
  std::promise<void> release;
  std::string order;
  {
    Workers workers(1);
    workers.post("", [&] { release.get_future().wait(); });
    workers.post(
        "a", [&] { order += "2"; }, Workers::Priority::low);
    workers.post(
        "b", [&] { order += "4"; }, Workers::Priority::low);
    workers.post("a", [&] { order += "3"; });
    workers.post("c", [&] { order += "1"; });
    release.set_value();
  }
  EXPECT_EQ(order, "1234");
}

}  // namespace
}  // namespace shoal::runtime::cri
