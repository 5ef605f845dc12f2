// Starts pods with the three calls that CRI requires, and nothing else. For each number on standard
// input, it starts that many pods at once and prints a line with their milliseconds. 0 removes all.

#include <iostream>
#include <latch>

#include "actors/runtime/tasks/task_group.hpp"
#include "actors/runtime/tasks/task_limiter.hpp"
#include "node/runtime/cri/client.hpp"

namespace {

using namespace shoal;
using namespace shoal::runtime;

constexpr size_t parallel_max = 16;  // as in the driver
constexpr const char* owner = "baseline";

void exit_unless_ok(const Status& status) {
  if (status.ok()) return;
  std::cerr << status.message() << std::endl;
  std::_Exit(1);
}

struct Baseline {
  std::shared_ptr<IoLoop> loop;
  cri::Client client;
  std::string log_folder, cgroup, image, script;

  Task<Status> start(std::string name) {
    using namespace cri;
    const SandboxSpec pod{
        .uid = name, .pod_namespace = owner, .name = name, .cgroup_parent = cgroup};
    const v1::RunSandboxRequest run{sandbox_config(pod, owner, log_folder)};
    SHOAL_CO_ASSIGN(const auto sandbox,
                    co_await client.call(method::run_sandbox, run, change_timeout));
    const ContainerSpec app{.name = "app",
                            .command = {"sh", "-c", script},
                            .log_path = log_folder + "/" + name + ".log",
                            .image_id = image};
    const auto create = create_container_request(app, {sandbox.id, run.config});
    SHOAL_CO_ASSIGN(const auto id,
                    co_await client.call(method::create_container, create, change_timeout));
    SHOAL_CO_TRY(co_await client.call(method::start_container, id, change_timeout));
    co_return Status();
  }

  // Returns the time until each task has ended.
  std::vector<Duration> run_all(std::vector<Task<Status>> tasks) const {
    std::vector<Duration> times;
    std::latch ended(ptrdiff_t(tasks.size()));
    TaskLimiter limiter(loop, parallel_max);
    TaskGroup group(loop);
    const MonoTime began = loop->now();
    for (Task<Status>& task : tasks)
      group.start(limiter.run({}, std::move(task)), [&](const Status& status) {
        exit_unless_ok(status);
        times.push_back(loop->now() - began);
        ended.count_down();
      });
    ended.wait();
    return times;
  }

  std::vector<Duration> start_many(size_t first, size_t count) {
    std::vector<Task<Status>> starts;
    for (size_t i = 0; i < count; ++i) starts.push_back(start("pod-" + std::to_string(first + i)));
    return run_all(std::move(starts));
  }

  Task<Status> plan_removals(std::vector<Task<Status>>& removals) {
    using namespace cri;
    SHOAL_CO_ASSIGN(const auto list,
                    co_await client.call(method::list_sandboxes, filtered_request(owner, "")));
    for (const auto& sandbox : list.sandboxes)
      removals.push_back(client.remove(method::remove_sandbox, id_request(sandbox.id)));
    co_return Status();
  }

  void remove_all() {
    std::vector<Task<Status>> listing, removals;
    listing.push_back(plan_removals(removals));
    run_all(std::move(listing));
    run_all(std::move(removals));
  }
};

}  // namespace

int main(int argc, char** argv) {
  if (argc != 6) {
    std::cerr << "usage: shoal-cri-baseline SOCKET LOG_FOLDER CGROUP IMAGE SCRIPT\n"
                 "cluster-tests/bench/cri_baseline.py runs this program.\n";
    return 2;
  }
  const auto loop = std::make_shared<IoLoop>();
  loop->run_in_thread("baseline");
  Baseline baseline{loop, cri::Client(loop, argv[1]), argv[2], argv[3], argv[4], argv[5]};
  for (size_t count, started = 0; std::cin >> count; started += count) {
    if (count == 0) baseline.remove_all();
    for (const Duration time : baseline.start_many(started, count))
      std::cout << time / 1.0ms << ' ';
    std::cout << std::endl;
  }
}
