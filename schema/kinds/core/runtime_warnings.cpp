#include "schema/kinds/core/pod_fields.hpp"

#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/model/walk/each_at.hpp"

namespace shoal {
namespace {

void warn_of_ports(const std::string& path, const core::Container& container,
                   std::vector<std::string>& warnings) {
  for (size_t i = 0; i < container.ports.size(); ++i) {
    const auto& port = container.ports[i];
    if (port.hostPort != 0 && port.protocol != "TCP")
      warnings.push_back(item_path(path, "ports", i) +
                         ".hostPort: has no effect: only TCP ports of the node lead to pods");
  }
}

void warn_of_spec(PodRuntime runtime, const core::PodSpec& spec, const std::string& path,
                  std::vector<std::string>& warnings) {
  const bool proxied = runtime == PodRuntime::process && !spec.hostNetwork;
  for (size_t i = 0; proxied && i < spec.initContainers.size(); ++i)
    warn_of_ports(item_path(path, "initContainers", i), spec.initContainers[i], warnings);
  for (size_t i = 0; proxied && i < spec.containers.size(); ++i)
    warn_of_ports(item_path(path, "containers", i), spec.containers[i], warnings);
  warn_of_pod_fields(runtime, spec, path, warnings);
}

}  // namespace

void each_pod_spec(const schema::Box& object, const PodSpecVisitor& visit) {
  for (const char* path : {"spec", "spec.template.spec", "spec.jobTemplate.spec.template.spec"}) {
    schema::each_at(object.type(), object.get(), path, [&](const schema::PathTarget& found) {
      if (found.field->structure == &core::PodSpec::descriptor())
        visit(*static_cast<const core::PodSpec*>(found.held), path);
    });
  }
}

void warn_of_runtime(PodRuntime runtime, const schema::Box& object,
                     std::vector<std::string>& warnings) {
  if (runtime == PodRuntime::none) return;
  each_pod_spec(object, [&](const core::PodSpec& spec, const std::string& path) {
    warn_of_spec(runtime, spec, path, warnings);
  });
}

}  // namespace shoal
