#pragma once
// Finds the pods of a Service, for both kinds of endpoints. Pure.

#include <string>
#include <string_view>
#include <vector>

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/service.hpp"
#include "storage/objects/view.hpp"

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

// service_index.cpp: finds the Services of a pod without reading all Services of its namespace.
// Thread safe.

// Returns the sorted names of the Services that select the pod. A Service with an empty selector
// selects no pods, because its endpoints are managed by others.
std::vector<std::string> services_of(const objects::View& view, const meta::ObjectMeta& pod);

}  // namespace shoal::controllers

namespace shoal::controllers::slice_names {

// Labels with which clients find and distinguish EndpointSlices.
inline constexpr std::string_view service_name = "kubernetes.io/service-name";
inline constexpr std::string_view managed_by = "endpointslice.kubernetes.io/managed-by";
inline constexpr std::string_view manager = "endpointslice-controller.k8s.io";
inline constexpr std::string_view headless = "service.kubernetes.io/headless";

}  // namespace shoal::controllers::slice_names
