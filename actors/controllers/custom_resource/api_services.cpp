#include "actors/controllers/custom_resource/custom_resource.hpp"

#include <set>

#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

using apiextensions::CustomResourceDefinition;
using apiregistration::APIService;

// The label and the priorities are those of Kubernetes.
constexpr const char* automanaged_label = "kube-aggregator.kubernetes.io/automanaged";
constexpr int32_t custom_group_priority = 1000, custom_version_priority = 100;

std::vector<std::string> api_service_names(const CustomResourceDefinition& definition) {
  std::vector<std::string> names;
  for (const auto& version : definition.spec.versions)
    if (version.served) names.push_back(version.name + "." + definition.spec.group);
  return names;
}

// Several definitions can serve the same version of a group.
struct ServedCustomVersions {
  static constexpr std::string_view sources[] = {"apiextensions.k8s.io/customresourcedefinitions/"};
  static ServedCustomVersions derive(const objects::View& view) {
    ServedCustomVersions all;
    for (const auto& definition : view.list<CustomResourceDefinition>(""))
      for (auto& name : api_service_names(*definition)) all.names.insert(std::move(name));
    return all;
  }
  std::set<std::string> names;
};

bool is_automanaged(const APIService& service) {
  const auto* label = service.metadata.labels.get(automanaged_label);
  return label && *label == "true" && !service.spec.service &&
         service.metadata.deletionTimestamp.is_zero();
}

}  // namespace

ApiServiceChanges observe_api_services(const objects::View& view, const ObjectName& object) {
  ApiServiceChanges changes;
  if (object.kind.get() == &objects::View::kind_of<APIService>()) {
    const auto service = view.get<APIService>("", object.name);
    if (service && !is_automanaged(*service)) return changes;
    if (!view.derived<ServedCustomVersions>()->names.contains(object.name))
      changes.obsolete = service;
    else if (!service)
      changes.missing = {object.name};
  } else if (const auto definition = view.get<CustomResourceDefinition>("", object.name)) {
    for (const auto& name : api_service_names(*definition))
      if (!view.get<APIService>("", name)) changes.missing.push_back(name);
  }
  return changes;
}

void plan_api_services(const ApiServiceChanges& changes, objects::Plan& plan) {
  for (const auto& name : changes.missing) {
    APIService service;
    service.metadata.name = name;
    service.metadata.labels[automanaged_label] = "true";
    const size_t dot = name.find('.');
    service.spec.version = name.substr(0, dot);
    service.spec.group = name.substr(dot + 1);
    service.spec.groupPriorityMinimum = custom_group_priority;
    service.spec.versionPriority = custom_version_priority;
    plan.units.push_back(
        objects::unit_of(objects::create_of(std::move(service)), "a definition serves " + name));
  }
  if (const auto& service = changes.obsolete)
    plan.units.push_back(objects::unit_of(
        objects::remove_unchanged(objects::View::kind_of<APIService>(), service->metadata),
        "no definition serves " + service->metadata.name));
}

void enqueue_api_services(const ObjectChange& seen, const objects::View&,
                          std::vector<ObjectName>& out) {
  if (!seen.before) return;
  for (const auto& name : api_service_names(seen.before->as<CustomResourceDefinition>()))
    out.push_back({&objects::View::kind_of<APIService>(), "", name});
}

}  // namespace shoal::controllers
