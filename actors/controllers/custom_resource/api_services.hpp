#pragma once
// Keeps an APIService for each API version that a CustomResourceDefinition serves. Requests do not
// need these objects, but clients read them to find out which APIs exist. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/apiextensions/apiextensions.hpp"
#include "schema/kinds/apiregistration/apiregistration.hpp"

namespace shoal::controllers {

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

}  // namespace shoal::controllers
