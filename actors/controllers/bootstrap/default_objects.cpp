#include "actors/controllers/bootstrap/default_objects.hpp"

#include "schema/base/invariant.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/kinds/apiregistration/apiregistration.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/flowcontrol/flowcontrol.hpp"
#include "schema/kinds/kinds.hpp"
#include "schema/kinds/networking/networking.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

constexpr std::string_view token_tracking = "kube-apiserver-legacy-service-account-token-tracking";

const schema::Kind& kind_of(const json::Value& tree) {
  const auto type = tree.find("apiVersion")->text_or_empty();
  const auto slash = type.find('/');
  const auto* kind = find_kind_by_name(type.substr(0, slash), type.substr(slash + 1),
                                       tree.find("kind")->text_or_empty());
  SHOAL_INVARIANT(kind, "each default object has a known kind");
  return *kind;
}

template <class T>
bool set_times(schema::Box& object, const api::Time& now) {
  if (!object.is<T>()) return false;
  for (auto& condition : object.as<T>().status.conditions) condition.lastTransitionTime = now;
  return true;
}

// The conditions of the definitions have no time.
schema::Box with_times(const schema::Box& object, WallTime now) {
  schema::Box out = object.clone();
  const auto time = api::Time::from_unix_ns(to_unix_ns(now));
  set_times<flowcontrol::FlowSchema>(out, time) || set_times<networking::ServiceCIDR>(out, time) ||
      set_times<apiregistration::APIService>(out, time);
  return out;
}

template <class T>
bool lacks_conditions(const schema::Box& object) {
  return object.is<T>() && object.as<T>().status.conditions.empty();
}

bool lacks_conditions(const schema::Box& object) {
  return lacks_conditions<flowcontrol::FlowSchema>(object) ||
         lacks_conditions<networking::ServiceCIDR>(object) ||
         lacks_conditions<apiregistration::APIService>(object);
}

// The definitions do not contain the range of Services.
void set_range(schema::Box& object, const Ipv4Range& services) {
  if (object.is<networking::ServiceCIDR>())
    object.as<networking::ServiceCIDR>().spec.cidrs = {services.to_string()};
  if (object.is<networking::IPAddress>())
    object.as<networking::IPAddress>().metadata.name = print_ipv4(services.base + 1);
}

// Tells since when Kubernetes records the use of old service account tokens.
schema::Box tracking_map(WallTime now) {
  core::ConfigMap map;
  map.metadata.name = token_tracking;
  map.metadata.namespace_ = "kube-system";
  map.data["since"] = api::Time::from_unix_ns(to_unix_ns(now)).to_string().substr(0, 10);
  return schema::Box::of(std::move(map));
}

}  // namespace

DefaultObjects::DefaultObjects(const Ipv4Range& service_range) {
  for (const auto text : default_texts()) {
    const auto list = json::parse(text);
    SHOAL_INVARIANT(list.ok() && list->is_array(), "the default objects are a JSON list");
    for (const auto& tree : list->elements()) {
      const auto& kind = kind_of(tree);
      schema::Box object(*kind.structure);
      const auto status = schema::decode_json_tree(tree, *kind.structure, object.get(),
                                                   {schema::Strictness::strict, true});
      SHOAL_INVARIANT(status.ok(), "each default object can be decoded");
      set_range(object, service_range);
      const bool has_conditions = kind.has_status && !lacks_conditions(object);
      all_.push_back({&kind, std::move(object), has_conditions});
    }
  }
}

objects::Plan DefaultObjects::plan(const objects::View& view, WallTime now) const {
  objects::Plan plan;
  const schema::Kind* last = nullptr;
  const auto add = [&](const schema::Kind& kind, objects::Operation operation) {
    if (last != &kind) plan.units.push_back({{}, "default " + std::string(kind.plural), {}});
    last = &kind;
    plan.units.back().operations.push_back(std::move(operation));
  };
  for (const auto& [kind, object, has_conditions] : all_) {
    const auto& metadata = objects::metadata_of(*kind, object);
    const auto existing = view.get(*kind, metadata.namespace_, metadata.name);
    if (!existing) {
      add(*kind, objects::create_of(*kind, object.clone()));
    } else if (has_conditions && lacks_conditions(*existing)) {
      auto next = with_times(object, now);
      objects::metadata_of(*kind, next) = objects::metadata_of(*kind, *existing);
      add(*kind, objects::update_status_of(*kind, std::move(next)));
    } else if (auto change = reconcile_role(*kind, object, *existing)) {
      add(*kind, std::move(*change));
    }
  }
  const auto& maps = objects::View::kind_of<core::ConfigMap>();
  if (!view.get(maps, "kube-system", token_tracking))
    add(maps, objects::create_of(maps, tracking_map(now)));
  return plan;
}

}  // namespace shoal::controllers
