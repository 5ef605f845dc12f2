#pragma once
// The objects that the program of a controller needs in a cluster. Pure.

#include <functional>

#include "actors/controllers/external/external.capnp.hpp"
#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"

namespace shoal::project {

inline constexpr size_t controller_name_bytes_max = 52;

// Returns `invalid` unless the name can be that of a Controller object.
Status check_controller_name(const std::string& name);

// The resource under which the API serves a kind.
struct Resource {
  std::string plural;
  bool namespaced = true;
};

struct Installation {
  // The namespace of the service account and of the Deployment. A user who may create pods there
  // can act as the controller. Empty: NAME-system. Only that namespace is among the objects.
  std::string namespace_;
  std::vector<std::string> watched_namespaces = {};  // empty: all
  std::string image = {};                            // empty: no Deployment
  int replicas = 2;
  // Called for kinds that are neither built in nor defined by the program. Without it, they count
  // as namespaced, and their plural follows from their name.
  std::function<Result<Resource>(const external::Kind&)> discover = {};
};

// Returns the objects in an order in which they can be created: the CustomResourceDefinition, the
// Namespace, the ServiceAccount, roles and bindings, the Controller, and the Deployment. The error
// is `invalid` if the description cannot be installed.
Result<std::vector<json::Value>> manifests_of(const external::Description& description,
                                              const Installation& installation);

// Returns the path in the API of one of these objects.
std::string path_of(const json::Value& manifest);

// Returns the default plural of a kind: websites, ingresses, policies.
std::string plural_of(std::string_view kind);

}  // namespace shoal::project
