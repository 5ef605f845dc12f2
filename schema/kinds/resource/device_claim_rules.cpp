// Claims of devices, and their allocations.

#include "schema/kinds/common/addresses.hpp"
#include "schema/kinds/common/group_rules.hpp"
#include "schema/kinds/core/validation.hpp"
#include "schema/kinds/resource/device_checks.hpp"

namespace shoal {
namespace {

void validate_label_name(const std::string& name, const std::string& path, Faults& faults) {
  add_invalid(faults, path, name, schema::check_dns1123_label(name));
}

void validate_device_claim(const resource::DeviceClaim& claim, const std::string& path,
                           Faults& faults) {
  refuse_repeated(claim.requests, &resource::DeviceRequest::name, path + ".requests", faults);
  const RequestNames names(claim);
  names.validate_each(claim.constraints, path + ".constraints", faults);
  names.validate_each(claim.config, path + ".config", faults);
}

void validate_device_request(const resource::DeviceRequest& request, const std::string& path,
                             Faults& faults) {
  const std::string one = "exactly one of `exactly` or `firstAvailable` is required";
  const auto& choices = request.firstAvailable;
  validate_label_name(request.name, path + ".name", faults);
  if (!request.exactly && choices.empty()) faults.push_back(schema::required(path, one));
  if (request.exactly && !choices.empty())
    faults.push_back(schema::invalid(path, "null", one + ", but multiple fields are set"));
  for (size_t i = 0; i < choices.size() && !request.exactly; ++i)
    validate_label_name(choices[i].name, item_path(path, "firstAvailable", i) + ".name", faults);
  refuse_repeated(choices, &resource::DeviceSubRequest::name, path + ".firstAvailable", faults);
}

void validate_device_constraint(const resource::DeviceConstraint& constraint,
                                const std::string& path, Faults& faults) {
  refuse_repeated(constraint.requests, path + ".requests", faults);
  for (const auto& [name, field] : {std::pair(&constraint.matchAttribute, ".matchAttribute"),
                                    {&constraint.distinctAttribute, ".distinctAttribute"}}) {
    if (!*name) continue;
    validate_attribute_name(**name, path + field, faults);
    if (std::ranges::count(**name, '/') != 1)
      add_invalid(faults, path + field, **name,
                  {"a fully qualified name must be a domain and a name separated by a slash"});
  }
  if (!constraint.matchAttribute && !constraint.distinctAttribute)
    faults.push_back(schema::required(
        path,
        "exactly one of \"matchAttribute\" or \"distinctAttribute\" is required, but "
        "multiple fields are set"));
}

void validate_device_toleration(const resource::DeviceToleration& toleration,
                                const std::string& path, Faults& faults) {
  if (toleration.operator_ == "Exists" && !toleration.value.empty())
    add_invalid(faults, path + ".value", toleration.value, {"must be empty for operator `Exists`"});
  if (toleration.operator_ == "Equal")
    add_invalid(faults, path + ".value", toleration.value,
                schema::check_label_value(toleration.value));
}

template <class Configuration>
void validate_configuration(const Configuration& configuration, const std::string& path,
                            Faults& faults) {
  if constexpr (requires { configuration.requests; })
    refuse_repeated(configuration.requests, path + ".requests", faults);
  if (!configuration.opaque) faults.push_back(schema::required(path + ".opaque"));
}

// Only the driver knows what is in the object.
void validate_driver_data(const std::string& json, const std::string& path, Faults& faults) {
  constexpr size_t data_max_bytes = 10 * 1024;
  if (json.empty() || json == "null")
    faults.push_back(schema::required(path));
  else if (json.size() > data_max_bytes)
    faults.push_back(schema::too_long(path, data_max_bytes));
  else if (json.front() != '{')
    add_invalid(faults, path, "<value omitted>", {"must be a valid JSON object"});
}

void validate_opaque(const resource::OpaqueDeviceConfiguration& opaque, const std::string& path,
                     Faults& faults) {
  validate_driver_name(opaque.driver, path + ".driver", faults);
  validate_driver_data(opaque.parameters.text(), path + ".parameters", faults);
}

bool is_uuid(std::string_view text) {
  constexpr std::string_view form = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
  return std::ranges::equal(text, form, [](char c, char wanted) {
    return wanted == '-' ? c == '-' : (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
  });
}

template <class Device>
void validate_device_identity(const Device& device, const std::string& path, Faults& faults) {
  validate_driver_name(device.driver, path + ".driver", faults);
  validate_pool_name(device.pool, path + ".pool", faults);
  validate_label_name(device.device, path + ".device", faults);
  if (device.shareID && !is_uuid(*device.shareID))
    add_invalid(faults, path + ".shareID", *device.shareID,
                {"must be a lowercase UUID in 8-4-4-4-12 format"});
}

template <class Device>
std::string identity_of(const Device& device) {
  return as_json(
      std::vector{device.driver, device.pool, device.device, device.shareID.value_or("")});
}

void validate_result(const resource::DeviceRequestAllocationResult& result, const std::string& path,
                     Faults& faults) {
  validate_device_identity(result, path, faults);
  validate_binding_conditions(result.bindingConditions, result.bindingFailureConditions, path,
                              faults);
}

void validate_device_status(const resource::AllocatedDeviceStatus& device, const std::string& path,
                            Faults& faults) {
  validate_device_identity(device, path, faults);
  validate_conditions(device.conditions, path + ".conditions", faults);
  if (const std::string& data = device.data.text(); !data.empty())
    validate_driver_data(data, path + ".data", faults);
}

// Unlike a range, the address of an interface has bits behind its prefix.
void validate_network_data(const resource::NetworkDeviceData& data, const std::string& path,
                           Faults& faults) {
  for (size_t i = 0; i < data.ips.size(); ++i) {
    const schema::Faults wrong = schema::check_cidr(data.ips[i]);
    if (!wrong.empty() && wrong.front().find("beyond the prefix") == std::string::npos)
      add_invalid(faults, item_path(path, "ips", i), data.ips[i],
                  {"must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)"});
    validate_canonical(data.ips[i], item_path(path, "ips", i), faults);
  }
  refuse_repeated(data.ips, path + ".ips", faults);
}

void validate_claim_status(const resource::ResourceClaimStatus& status, const std::string& path,
                           Faults& faults) {
  refuse_repeated(status.reservedFor, &resource::ResourceClaimConsumerReference::uid,
                  path + ".reservedFor", faults);
  if (!status.allocation && !status.reservedFor.empty())
    faults.push_back(schema::forbidden(path + ".reservedFor",
                                       "may not be specified when `allocated` is not set"));
  std::set<std::string> allocated;
  if (status.allocation)
    for (const auto& result : status.allocation->devices.results)
      allocated.insert(identity_of(result));
  for (size_t i = 0; i < status.devices.size(); ++i)
    if (const std::string identity = identity_of(status.devices[i]); !allocated.contains(identity))
      faults.push_back(schema::invalid(item_path(path, "devices", i), identity,
                                       "must be an allocated device in the claim"));
  refuse_repeated(status.devices, identity_of<resource::AllocatedDeviceStatus>, path + ".devices",
                  faults);
}

}  // namespace

RequestNames::RequestNames(const resource::DeviceClaim& claim) {
  for (const auto& request : claim.requests) {
    names_.insert(request.name);
    for (const auto& choice : request.firstAvailable)
      names_.insert(request.name + "/" + choice.name);
  }
}

void RequestNames::validate(const std::string& name, const std::string& path,
                            Faults& faults) const {
  if (const auto parts = split_at(name, '/'); parts.size() <= 2)
    for (const std::string_view part : parts) validate_label_name(std::string(part), path, faults);
  if (!names_.contains(name))
    add_invalid(faults, path, name,
                {"must be the name of a request in the claim or the name of a request and a "
                 "subrequest separated by '/'"});
}

std::span<const schema::Rules> device_claim_rules() {
  static const schema::Rules list[] = {
      rules_of<resource::DeviceClaim, nullptr, validate_device_claim>(),
      rules_of<resource::DeviceRequest, nullptr, validate_device_request>(),
      rules_of<resource::DeviceConstraint, nullptr, validate_device_constraint>(),
      rules_of<resource::DeviceToleration, nullptr, validate_device_toleration>(),
      rules_of<resource::DeviceClaimConfiguration, nullptr, validate_configuration>(),
      rules_of<resource::DeviceClassConfiguration, nullptr, validate_configuration>(),
      rules_of<resource::DeviceAllocationConfiguration, nullptr, validate_configuration>(),
      rules_of<resource::OpaqueDeviceConfiguration, nullptr, validate_opaque>(),
      rules_of<resource::DeviceRequestAllocationResult, nullptr, validate_result>(),
      rules_of<resource::AllocatedDeviceStatus, nullptr, validate_device_status>(),
      rules_of<resource::NetworkDeviceData, nullptr, validate_network_data>(),
      rules_of<resource::ResourceClaimStatus, nullptr, validate_claim_status>()};
  return list;
}

}  // namespace shoal
