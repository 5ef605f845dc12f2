#include "actors/routing/reuse.hpp"

#include "actors/routing/gateway.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/networking/networking.hpp"

namespace shoal::routing {
namespace {

template <class T>
bool same_as(const schema::Box& a, const schema::Box& b) {
  const auto parts = [](const T& object) {
    const auto& m = object.metadata;
    return std::tie(m.uid, m.namespace_, m.name, m.creationTimestamp, m.labels, m.annotations,
                    object.spec);
  };
  return a.is<T>() && b.is<T>() && parts(a.as<T>()) == parts(b.as<T>());
}

}  // namespace

bool same_for_routing(const schema::Box& a, const schema::Box& b) {
  return same_as<Resource>(a, b) || same_as<networking::Ingress>(a, b) ||
         same_as<networking::IngressClass>(a, b) || same_as<core::Namespace>(a, b);
}

std::string routing_key(std::string_view plural, const meta::ObjectMeta& metadata) {
  const std::string group(plural == "ingresses" ? "networking.k8s.io" : gateway_group);
  return group + "/" + std::string(plural) + "/" + metadata.namespace_ + "/" + metadata.name;
}

std::vector<objects::BoxPtr> objects_of(const objects::View& view,
                                        std::span<const std::string_view> prefixes) {
  std::vector<objects::BoxPtr> all;
  for (auto prefix : prefixes) {
    prefix.remove_suffix(1);
    const size_t slash = prefix.find('/');
    if (const auto kind = view.find_stored_kind(prefix.substr(0, slash), prefix.substr(slash + 1)))
      view.each(*kind, "", [&](const objects::BoxPtr& box) {
        all.push_back(box);
        return true;
      });
  }
  return all;
}

}  // namespace shoal::routing
