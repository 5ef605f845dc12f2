// The same tests with real worker threads. They check only results, not timing.

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <future>
#include <iostream>
#include <latch>
#include <thread>

#include "actors/runtime/supervision/injection.hpp"
#include "actors/runtime/supervision/supervision_test.capnp.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "schema/actor/caller_runs.hpp"

namespace shoal {
namespace {

using Steady = std::chrono::steady_clock;

class EchoActor final : public Actor<EchoActor, EchoMail>, public RunsOnCaller {
 public:
  using Actor::Actor;
  bool may_run_on_caller() const override { return !context().path().ends_with("/unwilling"); }
  void on(const Ping& m) { m.reply.answer(context().generation()); }
  void on(const Tick&) { ++ticks_; }

 private:
  uint64_t ticks_ = 0;
};
using EchoRef = Ref<EchoActor::Mail>;

std::future<Result<uint64_t>> ask(const EchoRef& ref) {
  auto promise = std::make_shared<std::promise<Result<uint64_t>>>();
  auto future = promise->get_future();
  (void)ref.send(
      Ping{Reply<uint64_t>([promise](Result<uint64_t> r) { promise->set_value(std::move(r)); })});
  return future;
}

double micros_since(Steady::time_point begin) {
  return std::chrono::duration<double, std::micro>(Steady::now() - begin).count();
}

SystemOptions real() {
  SystemOptions options;
  options.clock = &system_clock();
  return options;
}

TEST(Threads, a_scheduler_answers_and_restarts_actors_while_the_others_are_busy) {
  const std::vector<Scheduler> all{Scheduler::consensus, Scheduler::control, Scheduler::requests};
  for (const Scheduler free : all) {
    auto options = real();
    options.threads = {.consensus = 1, .control = 1, .short_requests = 1, .long_requests = 0};
    std::latch entered(2), released(1);
    auto system = System::create(options);
    std::map<Scheduler, EchoRef> echoes;
    std::vector<ActorSpec> branches;
    for (const Scheduler each : all)
      branches.push_back(
          supervisor(std::to_string(int(each)), {},
                     {worker<EchoActor>("echo", echoes[each] = make_ref<EchoActor>())})
              .on(each));
    system->run({}, std::move(branches));
    for (const Scheduler each : all) ask(echoes[each]).wait();
    const auto block = [&](Result<uint64_t>) {
      entered.count_down();
      released.wait();
    };
    for (const Scheduler each : all)
      if (each != free) (void)echoes[each].send(Ping{Reply<uint64_t>(block)});
    entered.wait();
    EXPECT_TRUE(system->kill("n1/" + std::to_string(int(free)) + "/echo").ok());
    while (ask(echoes[free]).get().value() != 2) {
    }
    released.count_down();
  }
}

TEST(Threads, the_destructor_waits_for_a_handler_that_has_outlasted_the_stop) {
  auto system = System::create(real());
  const auto echo = make_ref<EchoActor>();
  system->run({}, {worker<EchoActor>("echo", echo)});
  std::latch entered(1), stopped(1);
  std::atomic<bool> returned = false;
  (void)echo.send(Ping{Reply<uint64_t>([&](Result<uint64_t>) {
    entered.count_down();
    stopped.wait();
    std::this_thread::sleep_for(100ms);
    returned = true;
  })});
  entered.wait();
  system->stop(0s);
  stopped.count_down();
  system.reset();
  EXPECT_TRUE(returned);
}

// Three actors on `consensus` and one on `control`.
struct CallerRunsTest : testing::Test {
  CallerRunsTest() {
    system->run({}, {worker<EchoActor>("first", first).on(Scheduler::consensus),
                     worker<EchoActor>("second", second).on(Scheduler::consensus),
                     worker<EchoActor>("unwilling", unwilling).on(Scheduler::consensus),
                     worker<EchoActor>("other", other)});
    for (const EchoRef& each : {first, second, unwilling, other}) ask(each).wait();
  }

  // Returns true if this thread has handled a message to `to`, which then runs `then`.
  bool runs_here(const EchoRef& to, const std::function<void()>& then = [] {}) {
    const auto thread = std::make_shared<std::promise<std::thread::id>>();
    auto answered = thread->get_future();
    {
      CallerRuns woken;
      (void)to.send(Ping{Reply<uint64_t>([thread, then](Result<uint64_t>) {
        then();
        thread->set_value(std::this_thread::get_id());
      })});
      woken.run();
    }
    return answered.get() == std::this_thread::get_id();
  }

  EchoRef first = make_ref<EchoActor>(), second = make_ref<EchoActor>(),
          unwilling = make_ref<EchoActor>(), other = make_ref<EchoActor>();
  std::unique_ptr<System> system = System::create(real());
};

// A thread of the scheduler that is still awake may take the actor first, so this test repeats.
TEST_F(CallerRunsTest, the_sender_runs_actors_of_consensus_and_those_that_they_wake) {
  bool both = false;
  for (const auto deadline = Steady::now() + 60s; !both && Steady::now() < deadline;) {
    const auto next = std::make_shared<std::promise<std::thread::id>>();
    auto answered = next->get_future();
    const auto note = [next](Result<uint64_t>) { next->set_value(std::this_thread::get_id()); };
    both = runs_here(first, [&] { (void)second.send(Ping{Reply<uint64_t>(note)}); });
    both &= answered.get() == std::this_thread::get_id();
    std::this_thread::sleep_for(1ms);
  }
  EXPECT_TRUE(both);
}

TEST_F(CallerRunsTest, the_sender_runs_no_other_actors_and_none_during_a_fault) {
  const auto ever_runs_here = [this](const EchoRef& to) {
    bool here = false;
    for (int i = 0; i < 50; ++i, std::this_thread::sleep_for(1ms)) here |= runs_here(to);
    return here;
  };
  EXPECT_FALSE(ever_runs_here(other));
  EXPECT_FALSE(ever_runs_here(unwilling));
  const auto fault = system->inject({.name = "slow",
                                     .effect = Effect::slow,
                                     .path = "n1/first",
                                     .ends = system_clock().mono() + 1h});
  EXPECT_FALSE(ever_runs_here(first));
}

TEST_F(CallerRunsTest, an_actor_that_the_sender_does_not_run_gets_a_thread) {
  for (int i = 0; i < 50; ++i, std::this_thread::sleep_for(1ms)) {
    std::optional<CallerRuns> woken(std::in_place);
    auto answer = ask(first);
    woken.reset();
    EXPECT_TRUE(answer.get().ok());
  }
}

TEST(Threads, every_answer_comes_back_while_the_actor_is_killed_again_and_again) {
  auto echo = make_ref<EchoActor>();
  auto system = System::create(real());
  SupervisorFlags patient{.intensity = 1000, .back_off = {.base = 0ns}};
  system->run(patient, {worker<EchoActor>("echo", echo)});
  std::atomic<bool> done{false};
  std::thread killer([&] {
    while (!done) {
      (void)system->kill("n1/echo");
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
  });
  for (int i = 0; i < 2000 || (i < 2'000'000 && system->find("n1/echo")->restarts == 0); ++i)
    ASSERT_TRUE(ask(echo).get().ok());
  done = true;
  killer.join();
  EXPECT_GT(system->find("n1/echo")->restarts, 0u);
}

TEST(Threads, prints_performance_figures) {
  auto echo = make_ref<EchoActor>(1'000'000);
  auto system = System::create(real());
  system->run({}, {worker<EchoActor>("echo", echo)});
  (void)ask(echo).get();
  auto begin = Steady::now();
  for (int i = 0; i < 2000; ++i) (void)ask(echo).get();
  std::cout << "ask and answer from a thread: " << micros_since(begin) / 2000 << " us\n";
  begin = Steady::now();
  for (int i = 0; i < 200'000; ++i) (void)echo.send(Tick{});
  (void)ask(echo).get();
  std::cout << "one-way message: " << micros_since(begin) / 200'000 << " us\n";
  begin = Steady::now();
  (void)system->kill("n1/echo");
  while (ask(echo).get().value() != 2) {
  }
  std::cout << "kill to first answer of the next: " << micros_since(begin) << " us\n";
}

TEST(Threads, ten_thousand_cheap_children) {
  auto pods = make_supervisor_ref();
  auto system = System::create(real());
  system->run({}, {supervisor("pods", {.strategy = Strategy::simple_one_for_one}, {}, pods)});
  std::atomic<int> started{0};
  constexpr int count = 10'000;
  auto begin = Steady::now();
  for (int i = 0; i < count; ++i) {
    const auto spec = worker<EchoActor>(std::to_string(i), make_ref<EchoActor>());
    const Reply<Done> reply([&](Result<Done> r) { started += r.ok(); });
    ASSERT_EQ(pods.start_child(spec, reply), Delivery::accepted);
  }
  while (started < count) std::this_thread::sleep_for(std::chrono::milliseconds(1));
  std::cout << "start a child: " << micros_since(begin) / count << " us\n";
  EXPECT_EQ(system->tree().size(), count + 2u);
}

}  // namespace
}  // namespace shoal
