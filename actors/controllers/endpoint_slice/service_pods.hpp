#pragma once
// Finds the pods of a Service, for both kinds of endpoints. Pure.

#include <string>
#include <vector>

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/service.hpp"

namespace shoal::controllers {

// A selected pod that has an address and has not finished.
struct ServicePod {
  objects::Typed<core::Pod> pod;
  bool ready = false;  // the pod is Ready, and its node is not known to be lost
  bool terminating = false;
  std::string zone;  // of the pod's node; empty: none
};

struct ServicePods {
  objects::Typed<core::Service> service;
  std::vector<ServicePod> pods;  // sorted by namespace and name

  // False if the Service has no selector. Its endpoints then belong to others and are not changed.
  bool ours() const;
};
ServicePods observe_service(const objects::View& view, const ObjectName& object);

// Watches pods and nodes, whose changes affect endpoints.
std::vector<Watch> service_watches();

}  // namespace shoal::controllers
