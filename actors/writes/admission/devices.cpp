// The plugin Devices. In Kubernetes, its check is a part of the storage of ResourceClaims.

#include "actors/writes/admission/plugins.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/resource/resource.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::api {
namespace {

// Admin access reaches devices that other pods are using.
Status check_admin_access(const AdmissionRequest& request,
                          const resource::ResourceClaimSpec& spec) {
  const auto space = request.view.get<core::Namespace>("", request.namespace_);
  const auto* label =
      space ? space->metadata.labels.get("resource.kubernetes.io/admin-access") : nullptr;
  if (label && *label == "true") return {};
  for (size_t i = 0; i < spec.devices.requests.size(); ++i) {
    const auto& exactly = spec.devices.requests[i].exactly;
    if (!exactly || exactly->adminAccess != true) continue;
    const auto error = schema::forbidden(
        "spec.devices.requests[" + std::to_string(i) + "].adminAccess",
        "admin access to devices requires the `resource.kubernetes.io/admin-access: true` label on "
        "the containing namespace");
    return invalid(resource_name(request.kind), request.name, {error});
  }
  return {};
}

void warn_of_device_fields(const schema::Box& object, std::vector<std::string>& warnings) {
  if (object.is<resource::DeviceClass>() &&
      object.as<resource::DeviceClass>().spec.extendedResourceName)
    warnings.emplace_back("spec.extendedResourceName: has no effect: use a ResourceClaim");
  if (!object.is<resource::ResourceSlice>()) return;
  for (const auto& device : object.as<resource::ResourceSlice>().spec.devices)
    if (device.allowMultipleAllocations == true || !device.bindingConditions.empty())
      return warnings.push_back(
          "spec.devices: devices with allowMultipleAllocations or bindingConditions are not "
          "allocated");
}

}  // namespace

Status check_devices(AdmissionRequest& request) {
  if (!request.object || request.kind.group != "resource.k8s.io") return {};
  if (request.creates<resource::ResourceClaim>())
    return check_admin_access(request, request.object->as<resource::ResourceClaim>().spec);
  if (request.creates<resource::ResourceClaimTemplate>())
    return check_admin_access(request,
                              request.object->as<resource::ResourceClaimTemplate>().spec.spec);
  if (request.context.pod_runtime != PodRuntime::none)
    warn_of_device_fields(*request.object, request.planned.warnings);
  return {};
}

}  // namespace shoal::api
