#include "node/agent/lifecycle/removed_pod.hpp"

#include <algorithm>

namespace shoal::agent {
namespace {

core::Pod pod_of_sandbox(const runtime::SandboxStatus& sandbox) {
  core::Pod pod;
  pod.metadata.namespace_ = sandbox.pod_namespace;
  pod.metadata.name = sandbox.name;
  pod.metadata.uid = sandbox.uid;
  for (const auto& run : sandbox.containers) {
    if (std::ranges::count(pod.spec.containers, run.name, &core::Container::name) > 0) continue;
    auto& container = pod.spec.containers.emplace_back();
    container.name = run.name;
    container.image = run.image;
  }
  return pod;
}

}  // namespace

bool is_abandoned(const core::Pod& pod) {
  return pod.metadata.deletionGracePeriodSeconds == 0 && pod.status.phase == "Failed";
}

core::Pod removed_pod(std::optional<core::Pod> last, const runtime::SandboxStatus& sandbox,
                      WallTime now) {
  core::Pod pod = last ? std::move(*last) : pod_of_sandbox(sandbox);
  pod.metadata.deletionTimestamp = api::Time::from_unix_ns(to_unix_ns(now));
  pod.metadata.finalizers.clear();
  return pod;
}

}  // namespace shoal::agent
