#include "actors/cluster/usage/usage.hpp"
#include "actors/controllers/testing/world.hpp"
#include "schema/kinds/autoscaling/autoscaling_v2.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers::testing {

std::shared_ptr<const usage::Table> World::usage() const {
  auto table = std::make_shared<usage::Table>();
  const auto view = model_.view();
  for (const auto& one : view.list<autoscaling_v2::HorizontalPodAutoscaler>(""))
    table->namespaces.insert(one->metadata.namespace_);
  if (table->namespaces.empty()) return table;
  auto pods = view.list<core::Pod>("");
  std::erase_if(pods, [](const auto& pod) { return pod->status.phase != "Running"; });
  for (const auto& pod : pods) {
    const auto* cpu = pod->metadata.annotations.get("shoal.dev/simulated-cpu-milli");
    const auto* memory = pod->metadata.annotations.get("shoal.dev/simulated-memory-mib");
    if (!cpu && !load_milli_) continue;
    auto& used = table->pods[pod->metadata.uid];
    used.window = 5s;
    for (const auto& container : pod->spec.containers)
      used.containers[container.name] = {cpu ? std::stoll(*cpu) : *load_milli_ / std::ssize(pods),
                                         memory ? std::stoll(*memory) << 20 : 0};
  }
  return table;
}

}  // namespace shoal::controllers::testing
