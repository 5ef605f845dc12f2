#include "actors/controllers/endpoint_slice/service_pods.hpp"

#include <algorithm>
#include <map>

#include "schema/base/mutex.hpp"
#include "schema/kinds/core/service.hpp"

namespace shoal::controllers {
namespace {

// The keys point into the Services.
using ServicesByLabel = std::map<std::pair<std::string_view, std::string_view>,
                                 std::vector<objects::Typed<core::Service>>>;

// Lists each Service under one label of its selector: the one with the fewest Services so far.
ServicesByLabel index_services(const objects::View& view, const std::string& namespace_) {
  ServicesByLabel index;
  for (const auto& service : view.list<core::Service>(namespace_)) {
    ServicesByLabel::mapped_type* shortest = nullptr;
    for (const auto& [key, value] : service->spec.selector) {
      auto& listed = index[{key, value}];
      if (!shortest || listed.size() < shortest->size()) shortest = &listed;
    }
    if (shortest) shortest->push_back(service);
  }
  return index;
}

// Starts empty after each change of a Service, and indexes a namespace when it is needed.
struct ServiceIndex {
  static constexpr std::string_view sources[] = {"/services/"};
  static ServiceIndex derive(const objects::View&) { return {}; }

  // Returns null if no Service of the namespace has a selector.
  const ServicesByLabel* find(const objects::View& view, const std::string& namespace_) const {
    Lock lock(*mutex);
    if (const auto found = namespaces.find(namespace_); found != namespaces.end())
      return &found->second;
    auto index = index_services(view, namespace_);
    return index.empty() ? nullptr : &(namespaces[namespace_] = std::move(index));
  }

  std::unique_ptr<Mutex> mutex = std::make_unique<Mutex>();
  mutable std::map<std::string, ServicesByLabel> namespaces GUARDED_BY(mutex);
};

}  // namespace

std::vector<std::string> services_of(const objects::View& view, const meta::ObjectMeta& pod) {
  const auto index = view.derived<ServiceIndex>();
  const auto* by_label = index->find(view, pod.namespace_);
  if (!by_label) return {};
  const auto pod_has = [&](const auto& label) {
    const auto* value = pod.labels.get(label.first);
    return value && *value == label.second;
  };
  std::vector<std::string> names;
  for (const auto& [key, value] : pod.labels)
    if (const auto found = by_label->find({key, value}); found != by_label->end())
      for (const auto& service : found->second)
        if (std::ranges::all_of(service->spec.selector, pod_has))
          names.push_back(service->metadata.name);
  std::ranges::sort(names);
  return names;
}

}  // namespace shoal::controllers
