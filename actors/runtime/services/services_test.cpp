#include <gtest/gtest.h>

#include <future>
#include <latch>
#include <semaphore>
#include <set>

#include "actors/runtime/services/blocking_pool.hpp"
#include "actors/runtime/services/io_loop.hpp"
#include "actors/runtime/services/service.hpp"
#include "actors/runtime/services/thread_executor.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "schema/base/invariant.hpp"

namespace shoal {
namespace {

using Signal = std::counting_semaphore<>;
constexpr Duration patience = 30s;

std::unique_ptr<System> run_with_threads(std::vector<ActorSpec> children) {
  auto system = System::create({.clock = &system_clock()});
  system->run({}, std::move(children));
  return system;
}

// A service that owns nothing, and runs `at_start` in each incarnation.
ActorSpec starting_with(std::function<void(Context&)> at_start) {
  return service("s", "Test", [at_start](Context& context) -> Result<std::unique_ptr<Service>> {
    at_start(context);
    return std::make_unique<Service>();
  });
}

[[noreturn]] void throw_error() {
  throw std::runtime_error("broken");
}

TEST(BlockingPool, hanging_kinds_leave_threads_for_others) {
  std::latch release(1);
  std::atomic<size_t> started = 0;
  Signal done(0);
  auto pool = make_blocking_pool(16);
  const auto hang = [&] {
    ++started;
    release.wait();
  };
  for (const char* kind : {"pull", "stop", "mount"})
    for (int i = 0; i < 100; ++i) EXPECT_TRUE(pool->post({kind}, hang).ok());
  EXPECT_TRUE(pool->post({"files"}, [&] { done.release(); }).ok());
  EXPECT_TRUE(done.try_acquire_for(patience));
  EXPECT_LT(started, 16u);
  release.count_down();
  pool.reset();
  EXPECT_EQ(started, 300u);
}

TEST(BlockingPool, its_threads_have_ended_completely_when_it_is_destroyed) {
  static std::atomic<int> ended;
  struct SlowToEnd {
    ~SlowToEnd() {
      std::this_thread::sleep_for(20ms);
      ++ended;
    }
  };
  ended = 0;
  std::latch all_run(3);
  auto pool = make_blocking_pool(16);
  const auto job = [&] {
    thread_local const SlowToEnd marker;
    all_run.arrive_and_wait();
  };
  for (const char* kind : {"a", "b", "c"}) EXPECT_TRUE(pool->post({kind}, job).ok());
  pool.reset();
  EXPECT_EQ(ended, 3);
}

TEST(BlockingPool, a_full_queue_refuses_only_its_own_kind) {
  std::latch release(1);
  auto pool = make_blocking_pool(4);
  EXPECT_TRUE(pool->post({"pull", "key"}, [&] { release.wait(); }).ok());
  for (size_t i = 0; i < blocking_jobs_waiting_max; ++i)
    EXPECT_TRUE(pool->post({"pull", "key"}, [] {}).ok());
  EXPECT_EQ(pool->post({"pull"}, [] {}).code(), Code::too_many_requests);
  EXPECT_TRUE(pool->post({"files"}, [] {}).ok());
  release.count_down();
}

TEST(BlockingPool, jobs_of_one_key_or_one_executor_run_in_order) {
  std::vector<int> keyed, serial, expected;
  auto pool = make_blocking_pool(16);
  auto executor = make_serial_executor(*pool, "serial");
  for (int i = 0; i < 500; ++i) {
    expected.push_back(i);
    EXPECT_TRUE(pool->post({i % 3 ? "a" : "b", "pod"}, [&, i] { keyed.push_back(i); }).ok());
    executor->post([&, i] { serial.push_back(i); });
  }
  executor.reset();
  pool.reset();
  EXPECT_EQ(keyed, expected);
  EXPECT_EQ(serial, expected);
}

TEST(BlockingPool, a_group_waits_for_another_one_only_for_a_job_with_its_key) {
  Signal resume(0), finished(0);
  std::string order;
  auto pool = make_blocking_pool(16);
  auto executor = make_grouped_executor(*pool, "files");
  executor->post("slow", "pod", [&] {
    resume.acquire();
    order += "1";
  });
  executor->post("", "pod", [&] { order += "2"; });
  executor->post("slow", "another pod", [&] { order += "3"; });
  executor->post("fast", "third pod", [&] { finished.release(); });
  EXPECT_TRUE(finished.try_acquire_for(patience));
  resume.release();
  executor.reset();
  EXPECT_EQ(order, "123");
}

TEST(BlockingPool, groups_take_turns_if_there_are_too_few_threads) {
  Signal resume(0);
  std::string order;
  auto pool = make_blocking_pool(1);
  auto executor = make_grouped_executor(*pool, "files");
  executor->post("a", "a", [&] { resume.acquire(); });
  for (const char* group : {"a", "a", "b", "b"})
    executor->post(group, group, [&, group] { order += group; });
  resume.release();
  executor.reset();
  EXPECT_EQ(order, "baba");
}

TEST(BlockingPool, an_executor_takes_more_groups_than_the_pool) {
  Signal resume(0);
  size_t ran = 0;
  auto pool = make_blocking_pool(1);
  auto executor = make_grouped_executor(*pool, "files");
  executor->post("", "", [&] { resume.acquire(); });
  for (size_t i = 0; i < blocking_jobs_waiting_max + 10; ++i)
    executor->post(std::to_string(i), std::to_string(i), [&] { ++ran; });
  resume.release();
  executor.reset();
  EXPECT_EQ(ran, blocking_jobs_waiting_max + 10);
}

TEST(BlockingPool, an_exception_ends_the_actor_that_posted_the_job) {
  Signal restarted(0);
  auto system = run_with_threads({starting_with([&](Context& context) {
    if (context.generation() > 1) return restarted.release();
    EXPECT_TRUE(context.blocking_pool().post({"files"}, throw_error).ok());
  })});
  ASSERT_TRUE(restarted.try_acquire_for(patience));
  EXPECT_EQ(system->find("n1/s")->last_crash->reason, "exception: broken");
}

TEST(Service, a_broken_invariant_restarts_only_its_actor) {
  const std::function<void()> fail = [] { SHOAL_INVARIANT(1 > 2, "numbers are in order"); };
  const std::function<void(Context&)> places[] = {
      [&](Context&) { fail(); }, [&](Context& context) { context.later(1ms, fail); },
      [&](Context& context) { EXPECT_TRUE(context.blocking_pool().post({"files"}, fail).ok()); },
      [&](Context&) { Thread("failing", fail).join(); }};
  for (const auto& place : places) {
    Signal restarted(0);
    auto system = run_with_threads(
        {starting_with([&](Context& context) {
           context.generation() == 1 ? place(context) : restarted.release();
         }),
         service("sibling", "Test", [](Context&) -> Result<std::unique_ptr<Service>> {
           return std::make_unique<Service>();
         })});
    ASSERT_TRUE(restarted.try_acquire_for(patience));
    const std::string reason = system->find("n1/s")->last_crash->reason;
    EXPECT_TRUE(is_broken_invariant(reason)) << reason;
    EXPECT_FALSE(is_broken_invariant("exception: a user wrote " + reason));
    EXPECT_NE(reason.find("services_test.cpp:"), reason.npos) << reason;
    EXPECT_TRUE(reason.ends_with(": numbers are in order (1 > 2)")) << reason;
    // It may not have been started yet.
    EXPECT_EQ(system->find("n1/sibling").value_or(ActorView()).restarts, 0u);
  }
}

TEST(Service, an_exception_on_its_thread_builds_it_anew) {
  struct Failing : Service {
    Thread thread{"failing", [] { Thread("nested", throw_error); }};
  };
  Signal restarted(0);
  auto system = run_with_threads(
      {service("s", "Test", [&](Context& context) -> Result<std::unique_ptr<Service>> {
        if (context.generation() == 1) return std::unique_ptr<Service>(new Failing);
        restarted.release();
        return std::make_unique<Service>();
      })});
  EXPECT_TRUE(restarted.try_acquire_for(patience));
}

TEST(Service, a_loop_is_reset_after_an_exception_and_continues) {
  auto loop = std::make_shared<IoLoop>();
  loop->run_in_thread("test");
  Signal started(0), reset(0);
  auto system = run_with_threads({loop_service("loop", "Test", loop, [&] { reset.release(); }),
                                  starting_with([&](Context&) { started.release(); })});
  ASSERT_TRUE(started.try_acquire_for(patience));
  loop->post(throw_error);
  EXPECT_TRUE(reset.try_acquire_for(patience));
}

TEST(IoLoop, its_own_job_may_release_the_last_reference) {
  auto loop = std::make_shared<IoLoop>();
  loop->run_in_thread("test");
  Signal released(0);
  const auto dropped = std::make_shared<Signal>(0);
  loop->post([loop, &released] { released.acquire(); });
  loop->post([witness = std::shared_ptr<void>(nullptr, [dropped](void*) { dropped->release(); })] {
    ADD_FAILURE() << "a job has run after the end of its loop";
  });
  loop.reset();
  released.release();
  EXPECT_TRUE(dropped->try_acquire_for(patience));
}

TEST(Service, log_lines_of_threads_loops_and_blocking_jobs_name_their_actor) {
  std::set<std::string> lines;
  Signal logged(0);
  const LogListener listener([&](std::string_view line) {
    lines.emplace(line);
    logged.release();
  });
  const auto say = [](const char* event) { return [event] { log_info(event); }; };
  const auto loop = std::make_shared<IoLoop>();
  loop->run_in_thread("test");
  const auto system = run_with_threads(
      {loop_service("loop", "Test", loop, [] {}), starting_with([&](Context& context) {
         Thread("test", say("thread"));
         loop->post(say("loop"));
         EXPECT_TRUE(context.blocking_pool().post({"test"}, say("job")).ok());
       })});
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(logged.try_acquire_for(patience));
  EXPECT_EQ(lines, (std::set<std::string>{"level=info event=thread actor=n1/s",
                                          "level=info event=loop actor=n1/loop",
                                          "level=info event=job actor=n1/s"}));
}

TEST(Service, a_loop_that_runs_no_job_ends_its_actor) {
  ManualClock clock;
  auto system = System::create({.clock = &clock, .deterministic = true});
  system->run({}, {loop_service("loop", "Test", std::make_shared<IoLoop>(), [] {})});
  run_for(*system, clock, loop_stall_max - 1s);
  EXPECT_EQ(system->find("n1/loop")->restarts, 0u);
  run_for(*system, clock, 2s);
  EXPECT_EQ(system->find("n1/loop")->restarts, 1u);
}

TEST(ThreadExecutor, killing_its_actor_replaces_the_thread_and_loses_no_job) {
  auto executor = make_thread_executor("disk");
  ManualClock clock;
  auto system = System::create({.clock = &clock, .deterministic = true});
  system->run({}, {executor->actor("disk")});
  system->run_ready();
  std::latch entered(1), release(1);
  std::vector<pid_t> threads;
  std::promise<void> done;
  executor->post([&] {
    threads.push_back(gettid());
    entered.count_down();
    release.wait();
  });
  executor->post([&] {
    threads.push_back(gettid());
    done.set_value();
  });
  entered.wait();
  EXPECT_TRUE(system->kill("n1/disk").ok());
  run_for(*system, clock, 1s);
  release.count_down();
  done.get_future().wait();
  ASSERT_EQ(threads.size(), 2u);
  EXPECT_NE(threads[0], threads[1]);
}

}  // namespace
}  // namespace shoal
