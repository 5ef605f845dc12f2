#pragma once
// Decides which objects `shoal controller run` may write. The command owns an object if no other
// field manager has written anything but its status. It changes other objects only with --force, so
// that a developer cannot replace a deployed controller by accident. Pure.

#include <string>
#include <string_view>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"

namespace shoal::project {

inline constexpr std::string_view run_manager = "shoal-controller-run";
inline constexpr std::string_view deploy_manager = "shoal-controller-deploy";

struct WantedObject {
  json::Value manifest;
  json::Value live;  // null if the object does not exist
};

struct InstallChoices {
  bool force = false;
  bool connected = false;  // a program of this command is among the replicas
};

struct InstallPlan {
  std::vector<json::Value> apply;
  std::vector<json::Value> own;  // those of `apply` that nobody else has written
  std::string notice;  // for the user, if somebody else has deployed the controller or its kind
};

// The error is `conflict`, and names the object and its manager.
Result<InstallPlan> plan_install(const std::vector<WantedObject>& objects,
                                 const InstallChoices& choices);

// Returns `conflict` if `shoal controller deploy` would overwrite an object of another tool, or
// would extend a controller from some namespaces to all.
Status check_deployable(const std::vector<WantedObject>& objects);
// Returns the managers as which `deploy` applies an object. A field disappears only when all its
// managers have dropped it, so the list includes that of an earlier `run`.
std::vector<std::string_view> deploying_managers(const json::Value& live);

// Names an object as kubectl does: clusterrole/website-controller.
std::string kubectl_name(const json::Value& manifest);

}  // namespace shoal::project
