// The plugin Devices. In Kubernetes, its check is a part of the storage of ResourceClaims.

#include "actors/api/writes/admission/plugins.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/resource/resource.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::api {
namespace {

// Admin access reaches devices that other pods are using.
Status check_admin_access(const AdmissionRequest& request, const std::string& field) {
  if (field.empty()) return {};
  const auto space = request.view.get<core::Namespace>("", request.namespace_);
  const auto* label =
      space ? space->metadata.labels.get("resource.kubernetes.io/admin-access") : nullptr;
  if (label && *label == "true") return {};
  return invalid(resource_name(request.kind), request.name,
                 {schema::forbidden(field,
                                    "admin access to devices requires the "
                                    "`resource.kubernetes.io/admin-access: true` label on the "
                                    "containing namespace")});
}

// These return the first field that asks for admin access, or an empty path.
std::string admin_field(const resource::ResourceClaimSpec& spec) {
  for (size_t i = 0; i < spec.devices.requests.size(); ++i)
    if (const auto& one = spec.devices.requests[i].exactly; one && one->adminAccess == true)
      return "spec.devices.requests[" + std::to_string(i) + "].adminAccess";
  return {};
}

std::string admin_field(const resource::ResourceClaimStatus& status) {
  for (size_t i = 0; status.allocation && i < status.allocation->devices.results.size(); ++i)
    if (status.allocation->devices.results[i].adminAccess == true)
      return "status.allocation.devices.results[" + std::to_string(i) + "].adminAccess";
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
    return check_admin_access(request,
                              admin_field(request.object->as<resource::ResourceClaim>().spec));
  if (request.creates<resource::ResourceClaimTemplate>())
    return check_admin_access(
        request, admin_field(request.object->as<resource::ResourceClaimTemplate>().spec.spec));
  if (request.old && request.old->is<resource::ResourceClaim>() && request.context.by_client &&
      admin_field(request.old->as<resource::ResourceClaim>().status).empty())
    return check_admin_access(request,
                              admin_field(request.object->as<resource::ResourceClaim>().status));
  if (request.context.pod_runtime != PodRuntime::none)
    warn_of_device_fields(*request.object, request.planned.warnings);
  return {};
}

}  // namespace shoal::api
