#include "actors/usage/usage.hpp"

#include <algorithm>
#include <cmath>
#include <optional>

#include "actors/cluster/rules/message_io.hpp"
#include "schema/messages/usage.capnp.h"

namespace shoal::usage {
namespace {

namespace io = cluster::io;

// No container uses this much. The limit keeps the counters of a faulty node from overflowing.
constexpr double amount_max = 1e15;

int64_t bounded(double amount) {
  return std::llround(std::min(amount, amount_max));
}

std::optional<PodUsage> between(const PodSample& earlier, const PodSample& later) {
  if (later.read <= earlier.read || later.containers.empty()) return std::nullopt;
  PodUsage pod{later.read - earlier.read, {}};
  for (const auto& [name, now] : later.containers) {
    const auto before = earlier.containers.find(name);
    if (before == earlier.containers.end() || before->second.cpu_ns > now.cpu_ns)
      return std::nullopt;
    const double cores = double(now.cpu_ns - before->second.cpu_ns) / double(pod.window.count());
    pod.containers[name] = {bounded(cores * 1000), bounded(double(now.memory_bytes))};
  }
  return pod;
}

}  // namespace

std::map<Uid, PodUsage> rates(std::span<const Samples> rounds) {
  std::map<Uid, PodUsage> pods;
  if (rounds.empty()) return pods;
  for (const auto& [uid, newest] : rounds.back()) {
    for (size_t i = rounds.size() - 1; i-- > 0;) {
      const auto earlier = rounds[i].find(uid);
      if (earlier == rounds[i].end()) continue;
      auto pod = between(earlier->second, newest);
      if (!pod) break;
      pods[uid] = std::move(*pod);
    }
  }
  return pods;
}

Bytes encode(const Namespaces& namespaces) {
  capnp::MallocMessageBuilder message;
  auto list = message.initRoot<wire::Question>().initNamespaces(namespaces.size());
  unsigned i = 0;
  for (const auto& name : namespaces) list.set(i++, name);
  return io::flat(message);
}

Bytes encode(const Samples& samples) {
  capnp::MallocMessageBuilder message;
  auto pods = message.initRoot<wire::Samples>().initPods(samples.size());
  unsigned i = 0;
  for (const auto& [uid, sample] : samples) {
    auto pod = pods[i++];
    pod.setUid(uid);
    pod.setReadNs(sample.read.time_since_epoch().count());
    auto containers = pod.initContainers(sample.containers.size());
    unsigned k = 0;
    for (const auto& [name, counters] : sample.containers) {
      auto container = containers[k++];
      container.setName(name);
      container.setCpuNs(counters.cpu_ns);
      container.setMemoryBytes(counters.memory_bytes);
    }
  }
  return io::flat(message);
}

Result<Namespaces> decode_namespaces(const Bytes& bytes) {
  return io::read<wire::Question>(bytes.view(), [](auto in) -> Result<Namespaces> {
    Namespaces namespaces;
    for (auto name : in.getNamespaces()) namespaces.insert(io::text(name));
    return namespaces;
  });
}

Result<Samples> decode_samples(const Bytes& bytes) {
  return io::read<wire::Samples>(bytes.view(), [](auto in) -> Result<Samples> {
    Samples samples;
    for (auto pod : in.getPods()) {
      if (pod.getReadNs() < 0) return Status(Code::bad_request, "a sample has a negative time");
      auto& sample = samples[io::text(pod.getUid())];
      sample.read = MonoTime(Duration(pod.getReadNs()));
      for (auto one : pod.getContainers())
        sample.containers[io::text(one.getName())] = {one.getCpuNs(), one.getMemoryBytes()};
    }
    return samples;
  });
}

}  // namespace shoal::usage
