// Starts pods with the three calls that CRI requires, and nothing else. For each number on standard
// input, it starts that many pods at once and prints a line with their milliseconds. 0 removes all.

#include <iostream>

#include "node/runtime/cri/client.hpp"
#include "node/runtime/cri/workers.hpp"

namespace {

using namespace shoal;
using namespace shoal::runtime;

constexpr size_t parallel_max = 16;  // as in the driver
constexpr const char* owner = "baseline";

struct Baseline {
  cri::Client client;
  std::string log_folder, cgroup, image, script;

  std::string call(const char* method, const cri::Message& request) const {
    const auto answer = client.call(method, request, cri::change_timeout);
    if (answer.ok()) return *answer;
    std::cerr << method << ": " << answer.status().message() << std::endl;
    std::_Exit(1);
  }

  void start(const std::string& name) const {
    const SandboxSpec pod{
        .uid = name, .pod_namespace = owner, .name = name, .cgroup_parent = cgroup};
    const auto config = cri::sandbox_config(pod, owner, log_folder);
    const auto sandbox = cri::read_id(call("RunPodSandbox", cri::run_sandbox_request(config, "")));
    const ContainerSpec app{.name = "app",
                            .command = {"sh", "-c", script},
                            .log_path = log_folder + "/" + name + ".log",
                            .image_id = image};
    const auto created =
        call("CreateContainer", cri::create_container_request(app, {sandbox, config}));
    call("StartContainer", cri::id_request(cri::read_id(created)));
  }

  std::vector<Duration> start_many(size_t first, size_t count) const {
    std::vector<Duration> times(count);
    const MonoTime began = system_clock().mono();
    {
      cri::Workers workers(parallel_max);
      for (size_t i = 0; i < count; ++i)
        workers.post({}, [&, i] {
          start("pod-" + std::to_string(first + i));
          times[i] = system_clock().mono() - began;
        });
    }
    return times;
  }

  void remove_all() const {
    cri::Workers workers(parallel_max);
    const auto list =
        call("ListPodSandbox", cri::list_sandboxes_request({{cri::node_label, owner}}));
    for (const auto& sandbox : cri::read_sandboxes(list))
      workers.post({}, [this, id = sandbox.id] { call("RemovePodSandbox", cri::id_request(id)); });
  }
};

}  // namespace

int main(int argc, char** argv) {
  if (argc != 6) {
    std::cerr << "usage: shoal-cri-baseline SOCKET LOG_FOLDER CGROUP IMAGE SCRIPT\n"
                 "cluster-tests/bench/node runs this program.\n";
    return 2;
  }
  const Baseline baseline{cri::Client(argv[1]), argv[2], argv[3], argv[4], argv[5]};
  for (size_t count, started = 0; std::cin >> count; started += count) {
    if (count == 0) baseline.remove_all();
    for (const Duration time : baseline.start_many(started, count))
      std::cout << time / 1.0ms << ' ';
    std::cout << std::endl;
  }
}
