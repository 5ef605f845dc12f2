#pragma once
// Admission runs the plugins of plugins.cpp. Each of them may change an object before it is stored,
// refuse the request, or add a warning. Requests of clients and plans of controllers pass through
// the same plugins. Pure.

#include <string>
#include <string_view>
#include <vector>

#include "actors/api/access/request/errors.hpp"
#include "actors/api/writes/admission/write_context.hpp"
#include "actors/api/writes/webhook/reinvocation.hpp"
#include "schema/base/status.hpp"
#include "schema/model/descriptor/box.hpp"
#include "storage/objects/view.hpp"

namespace shoal::api {

enum class Action : uint8_t { create, update, remove, connect };

// The operation of a request, and its object. The resource is the one in the path, with its
// subresource (status, scale, binding, exec, …) or an empty string.
struct ResourceAction {
  Action action;
  const schema::Kind& kind;
  std::string_view subresource;
  std::string_view namespace_;  // empty for cluster-scoped kinds
  std::string_view name;
};

// One request, as the plugins see it.
struct AdmissionRequest : ResourceAction {
  const WriteContext& context;
  const objects::View& view;
  const schema::Box* old;  // the stored object; null for create and connect
  // The new object; null for remove. If the subresource has its own type, such as core::Binding,
  // the object has that type.
  schema::Box* object;
  // A plugin that relies on some state adds a precondition for it to the transaction.
  PlannedWrite& planned;
  webhook::ReinvocationState reinvocation = {};

  // Returns whether this creates an object of type T, and not one of its subresources.
  template <class T>
  bool creates() const {
    return action == Action::create && subresource.empty() && object->is<T>();
  }
  template <class T>
  bool updates() const {
    return action == Action::update && subresource.empty() && object->is<T>();
  }
};

// Runs the mutating plugins, and runs them again if a webhook has changed the object. For a create
// and an update, this comes before defaults are set for the last time and before validation.
Status mutate(AdmissionRequest& request);
// Runs the validating plugins on the valid object, as it will be stored.
Status validate(AdmissionRequest& request);
// Runs all plugins for a request that stores no new object: a deletion, a connection, and
// subresources with a type of their own.
Status admit(AdmissionRequest& request);

// Whether there is a plugin with this name.
bool has_plugin(std::string_view name);
// Returns the plugins that do not run: `disabled`, and those that are off by default and not in
// `enabled`. Code::invalid: an enabled plugin does not exist, or is disabled too.
Result<DisabledPlugins> choose_plugins(const std::vector<std::string>& enabled,
                                       std::vector<std::string> disabled);

ResourceName resource_name(const schema::Kind& kind);
// Writes several errors as Kubernetes does: [first, second]
std::string listed(const std::vector<std::string>& errors);
// Returns Forbidden for the object of the request.
Status refuse(const AdmissionRequest& request, std::string_view why,
              std::vector<Cause> causes = {});

// Returns the name of the newest StorageClass that is marked as the default, or an empty string.
std::string default_storage_class(const objects::View& view);

// True for Ingresses, Gateways and routes. Plan their updates only on a current view: no
// precondition covers the hosts of other namespaces, and a replica that is behind may lack one.
bool has_hosts(const schema::Kind& kind);

// Validates an admission policy when it is written, and adds an error for each mistake. Checks its
// expressions with the variables that policies have (policy_input.hpp). Ignores other objects.
void validate_policy(const schema::Box& object, std::vector<Cause>& errors);

}  // namespace shoal::api
