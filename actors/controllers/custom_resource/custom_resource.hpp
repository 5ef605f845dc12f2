#pragma once
// CustomResourceController makes the kinds that CustomResourceDefinitions define available, and
// removes them. A new definition is established as soon as no other definition of its group uses
// its names; from then on each node serves the kind. When a definition is deleted, the controller
// first deletes all objects of the kind. No objects can be created meanwhile, because such
// transactions are refused when they are applied. The controller also keeps the APIServices of the
// definitions, and starts the migration of objects that an external controller converts. Pure.

#include <vector>

#include "actors/controllers/custom_resource/accepted_names.hpp"
#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/garbage_collector/garbage_collector.hpp"
#include "schema/kinds/apiextensions/apiextensions.hpp"
#include "schema/kinds/apiregistration/apiregistration.hpp"

namespace shoal::controllers {

// api_services.cpp: keeps an APIService for each API version that a CustomResourceDefinition
// serves. Requests do not need these objects, but clients read them to find out which APIs exist.

struct ApiServiceChanges {
  std::vector<std::string> missing;  // names, such as v1.example.com
  objects::Typed<apiregistration::APIService> obsolete;
};

// `object` is a definition or an APIService, and need not exist.
ApiServiceChanges observe_api_services(const objects::View& view, const ObjectName& object);
void plan_api_services(const ApiServiceChanges& changes, objects::Plan& plan);

// Watches definitions, and enqueues the APIServices that they needed before a change.
void enqueue_api_services(const ObjectChange& seen, const objects::View& view,
                          std::vector<ObjectName>& out);

inline constexpr size_t instances_at_once_max = 128;  // objects that one plan deletes
// Objects with finalizers are checked again after this time.
inline constexpr Duration instances_check_every = std::chrono::milliseconds(500);

struct CustomResourceController {
  static constexpr std::string_view name = "custom-resource";
  static std::vector<const schema::Kind*> primaries();
  struct Observed {
    ApiServiceChanges api_services;
    objects::Typed<apiextensions::CustomResourceDefinition> definition;
    NamesInUse in_use;
    bool lacks_migration = false;
    // Only if the definition is being deleted:
    schema::KindPtr kind;  // null if it was never established, so that there are no objects
    std::vector<objects::BoxPtr> to_delete;  // not being deleted yet, at most instances_at_once_max
    bool remain = false;                     // some objects still exist
    // Objects that the deleted ones owned. Once the kind is not served, the garbage collector
    // cannot tell that their owners are gone, so they are collected before the definition.
    GarbageCollector::Observed garbage;
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
