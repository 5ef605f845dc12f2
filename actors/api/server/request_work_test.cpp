#include "actors/api/server/request_work.hpp"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include "actors/api/server/testing.hpp"
#include "actors/runtime/services/cpu.hpp"
#include "actors/runtime/services/service.hpp"
#include "actors/runtime/services/thread.hpp"
#include "actors/runtime/supervision/system.hpp"

namespace shoal::api {
namespace {

using UserJobs = std::vector<std::pair<std::string, std::function<void()>>>;

// Runs the jobs on this thread, with the real clock.
void run_user_jobs(RequestSize size, const UserJobs& jobs) {
  std::optional<RequestWork> work;
  const auto open = [&](Context& context) -> Result<std::unique_ptr<Service>> {
    work.emplace(context, size, nullptr);
    for (const auto& [user, job] : jobs) {
      Call call;
      call.caller.user = user;
      work->run(call, std::make_shared<testing::RecordingExchange>(), [job] {
        job();
        return 0;
      });
    }
    return std::make_unique<Service>();
  };
  const auto system = System::create({.clock = &system_clock(), .deterministic = true});
  system->run({}, {service("requests", "Test", open)});
  system->run_ready();
}

TEST(RequestWork, a_user_is_not_charged_while_the_thread_does_not_run) {
  std::string order;
  const auto sleep = [&] {
    std::this_thread::sleep_for(50ms);
    order += 's';
  };
  const auto compute = [&] {
    const MonoTime end = thread_cpu_clock().mono() + 20ms;
    while (thread_cpu_clock().mono() < end) {
    }
    order += 'c';
  };
  run_user_jobs(RequestSize::short_requests,
                {{"a", compute}, {"a", compute}, {"b", sleep}, {"b", sleep}});
  EXPECT_EQ(order, "cssc");
}

TEST(RequestWork, only_long_requests_have_a_low_priority) {
  const auto nice = [] { return getpriority(PRIO_PROCESS, 0); };
  const int normal = nice();
  bool privileged = false;
  // NOLINTNEXTLINE(bugprone-unused-raii): the destructor waits for the thread.
  Thread("test", [&] { privileged = setpriority(PRIO_PROCESS, 0, normal - 1) == 0; });
  const int low = privileged ? std::min(normal + low_priority_nice, 19) : normal;
  std::vector<int> seen;
  const auto look = [&] {
    seen.push_back(nice());
    Thread("started", [&] { seen.push_back(nice()); });
  };
  // The priority of the main thread is the normal one, so the requests need another thread.
  // NOLINTNEXTLINE(bugprone-unused-raii)
  Thread("requests", [&] {
    run_user_jobs(RequestSize::long_requests, {{"a", look}});
    run_user_jobs(RequestSize::short_requests, {{"a", look}});
  });
  EXPECT_EQ(seen, (std::vector{low, normal, normal, normal}));
}

}  // namespace
}  // namespace shoal::api
