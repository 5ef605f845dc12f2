#pragma once
// Decides whether the objects of an application are ready, from their JSON. Pure.

#include <string>

#include "schema/base/json/value.hpp"

namespace shoal::chaos {

// Whether a Deployment, StatefulSet or DaemonSet has only ready pods of its newest template, and
// enough of them. The pods below the partition of a StatefulSet may be older.
bool is_rolled_out(const json::Value& workload);

// Why an object is not ready.
struct Unreadiness {
  std::string sentence;      // empty if the object is ready
  bool troubled = false;     // the object reports an error, so time alone may not help
  bool lacks_image = false;  // a node has failed to pull an image; this implies `troubled`
};

// `kind` is that of the object, which the items of a list may lack. An object of an unknown kind is
// ready unless it has a condition Ready or Available that is not True.
Unreadiness unreadiness_of(const std::string& kind, const json::Value& object);

}  // namespace shoal::chaos
