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

// Names an object as kubectl does: clusterrole/website-controller.
std::string kubectl_name(const json::Value& manifest);

}  // namespace shoal::project
