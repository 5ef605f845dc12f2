#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "actors/runtime/services/blocking_pool.hpp"
#include "actors/runtime/tasks/task_group.hpp"
#include "actors/runtime/tasks/task_limiter.hpp"

namespace shoal {
namespace {

class Tasks : public testing::Test {
 protected:
  Tasks() { loop_->run_in_thread("test"); }

  // Notes its name, and ends when the test says so.
  Task<Status> job(std::string name) {
    Completion<bool> end(loop_);
    ends_[name] = end.callback();
    begun_ += name;
    co_await end;
    co_return Status();
  }
  void start(TaskGroup& group, const char* key, const char* name,
             TaskLimiter::Priority priority = {}) {
    group.start(limiter_.run(key, job(name), priority), [this](Status s) { refused_ += !s.ok(); });
  }
  // Returns the jobs that have begun, once the loop has nothing more to do.
  std::string settle(const char* ending = nullptr) {
    if (ending) loop_->call([&] { ends_.at(ending)(true); });
    for (int hop = 0; hop < 5; ++hop) loop_->call([] {});
    return begun_;
  }

  // Returns the jobs that have begun, once there are `count` of them.
  std::string await_jobs(size_t count) {
    std::string seen;
    for (int tries = 0; seen.size() < count && tries < 10'000; ++tries) {
      usleep(1000);
      loop_->call([&] { seen = begun_; });
    }
    return seen;
  }

  std::shared_ptr<IoLoop> loop_ = std::make_shared<IoLoop>();
  TaskLimiter limiter_{loop_, 2}, impatient_{loop_, 1, 1ms};
  OwnerLimiter by_owner_{loop_, 1};
  std::map<std::string, std::function<void(bool)>> ends_;
  std::string begun_;
  size_t refused_ = 0;
  TaskGroup group_{loop_};
};

TEST_F(Tasks, take_turns_by_key_and_priority) {
  start(group_, "x", "a");
  start(group_, "x", "b");
  start(group_, "", "c");
  start(group_, "y", "d", TaskLimiter::Priority::low);
  start(group_, "y", "e");
  start(group_, "", "f");
  EXPECT_EQ(settle(), "ac");
  EXPECT_EQ(settle("c"), "acf");
  EXPECT_EQ(settle("f"), "acfd");
  EXPECT_EQ(settle("a"), "acfdb");
  EXPECT_EQ(settle("d"), "acfdbe");
}

TEST_F(Tasks, give_their_turn_back_when_they_are_cancelled) {
  TaskGroup other(loop_);
  for (size_t i = 0; i < tasks_waiting_max + 3; ++i) start(other, "", "a");
  EXPECT_EQ(settle(), "aa");
  EXPECT_EQ(refused_, 1u);
  other.cancel();
  start(group_, "", "b");
  start(group_, "", "c");
  EXPECT_EQ(settle("a"), "aabc");
  settle("b");
  settle("c");
  EXPECT_TRUE(group_.empty());
}

TEST_F(Tasks, that_are_overdue_hold_only_their_key) {
  group_.start(impatient_.run("x", job("a")), [](Status) {});
  group_.start(impatient_.run("x", job("b")), [](Status) {});
  group_.start(impatient_.run("y", job("c")), [](Status) {});
  group_.start(impatient_.run("z", job("d")), [](Status) {});
  ASSERT_EQ(await_jobs(3), "acd");
  loop_->call([&] {
    for (const char* name : {"d", "c", "a"}) ends_.at(name)(true);
  });
  EXPECT_EQ(await_jobs(4), "acdb");
}

TEST_F(Tasks, of_one_owner_take_no_place_of_another) {
  for (size_t i = 0; i < tasks_waiting_max + 1; ++i)
    group_.start(by_owner_.run("greedy", "", job("a")), [](Status) {});
  group_.start(by_owner_.run("other", "", job("b")), [](Status) {});
  EXPECT_EQ(settle(), "ab");
  EXPECT_EQ(settle("a"), "aba");
}

TEST(Waits, end_with_the_descriptor_or_the_deadline) {
  int ends[2];
  ASSERT_EQ(pipe2(ends, O_CLOEXEC), 0);
  const auto is_ready = [](int fd, Readiness readiness, Duration limit) {
    return run_to_end(
        [=](auto loop) { return until_ready(loop, fd, readiness, loop->now() + limit); });
  };
  EXPECT_FALSE(is_ready(ends[0], Readiness::readable, 1ms));
  EXPECT_TRUE(is_ready(ends[1], Readiness::either, 60s));
  close(ends[1]);
  EXPECT_TRUE(is_ready(ends[0], Readiness::readable, 60s));
  close(ends[0]);
}

TEST_F(Tasks, may_end_before_their_blocking_job) {
  std::promise<void> began, may_end;
  auto pool = make_blocking_pool(4);
  const auto work = [&] {
    began.set_value();
    may_end.get_future().wait();
    return 1;
  };
  group_.start(in_pool(loop_, *pool, {"test"}, work), [](int) { ADD_FAILURE(); });
  began.get_future().wait();
  group_.cancel();
  may_end.set_value();
  EXPECT_EQ(run_to_end([&](auto loop) { return in_pool(loop, *pool, {"test"}, [] { return 7; }); }),
            7);
  pool.reset();
  settle();
}

}  // namespace
}  // namespace shoal
