#include "node/daemon/hosting/sampler_actor.hpp"

#include "actors/cluster/usage/usage.hpp"
#include "schema/base/files.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::daemon {
namespace {

// Shared by the replies of all runtimes. It answers when the last of them has been destroyed.
struct Sampling {
  usage::Namespaces namespaces;
  Reply<usage::Samples> reply;
  std::function<Uid(const Uid&)> api_uid;
  Mutex mutex;
  usage::Samples samples GUARDED_BY(mutex);

  ~Sampling() { reply.answer(std::move(samples)); }

  bool wants(const runtime::SandboxStatus& pod) const {
    return pod.ready && (namespaces.empty() || namespaces.contains(pod.pod_namespace));
  }
  // A container that was restarted can be listed once for each attempt.
  void add(const Uid& uid, MonoTime now, const std::vector<runtime::ContainerStats>& containers) {
    Lock lock(mutex);
    auto& pod = samples[api_uid(uid)];
    pod.read = now;
    for (const auto& stats : containers) {
      if (!stats.running) continue;
      pod.containers[stats.name].cpu_ns += stats.cpu_usage_ns;
      pod.containers[stats.name].memory_bytes += stats.memory_working_set_bytes;
    }
  }
};

void sample_runtime(const runtime::RuntimeRef& ref, const Clock& clock,
                    const std::shared_ptr<Sampling>& sampling) {
  const Reply<std::vector<runtime::SandboxStatus>> listed([ref, &clock, sampling](auto pods) {
    if (!pods.ok()) return;
    for (const auto& pod : *pods) {
      if (!sampling->wants(pod)) continue;
      const Reply<std::vector<runtime::ContainerStats>> measured(
          [&clock, sampling, uid = pod.uid](const auto& containers) {
            if (containers.ok()) sampling->add(uid, clock.mono(), *containers);
          });
      ask(ref, runtime::ReadStats{pod.uid, measured});
    }
  });
  ask(ref, runtime::ListSandboxes{listed});
}

}  // namespace

void answer_usage(const std::vector<runtime::RuntimeRef>& runtimes,
                  std::function<Uid(const Uid&)> api_uid, const std::string& machine,
                  const Clock& clock, const usage::Namespaces& namespaces,
                  Reply<usage::Samples> reply) {
  const auto sampling = std::make_shared<Sampling>();
  sampling->namespaces = namespaces;
  sampling->api_uid = std::move(api_uid);
  sampling->reply = std::move(reply);
  if (!machine.empty() && sampling->namespaces.empty())
    if (const auto counters =
            usage::machine_counters(read_file("/proc/stat"), read_file("/proc/meminfo"))) {
      const Lock lock(sampling->mutex);
      sampling->samples[usage::machine_key(machine)] = {clock.mono(), {{"machine", *counters}}};
    }
  for (const auto& runtime : runtimes) sample_runtime(runtime, clock, sampling);
}

}  // namespace shoal::daemon
