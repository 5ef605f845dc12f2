// Claims of devices, and their allocations.

#include "schema/base/text.hpp"
#include "schema/kinds/common/addresses.hpp"
#include "schema/kinds/common/declared_formats.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/kinds/core/validation.hpp"
#include "schema/kinds/resource/device_checks.hpp"

namespace shoal {
namespace {

void validate_label_name(const std::string& name, const std::string& path, FieldErrors& errors) {
  add_invalid(errors, path, name, schema::check_dns1123_label(name));
}

void validate_device_claim(const resource::DeviceClaim& claim, const std::string& path,
                           FieldErrors& errors) {
  refuse_repeated(claim.requests, &resource::DeviceRequest::name, path + ".requests", errors);
  const RequestNames names(claim);
  names.validate_each(claim.constraints, path + ".constraints", errors);
  names.validate_each(claim.config, path + ".config", errors);
}

void validate_device_request(const resource::DeviceRequest& request, const std::string& path,
                             FieldErrors& errors) {
  const std::string one = "exactly one of `exactly` or `firstAvailable` is required";
  const auto& choices = request.firstAvailable;
  validate_label_name(request.name, path + ".name", errors);
  if (!request.exactly && choices.empty()) errors.push_back(schema::required(path, one));
  if (request.exactly && !choices.empty())
    errors.push_back(schema::invalid(path, "null", one + ", but multiple fields are set"));
  for (size_t i = 0; i < choices.size(); ++i) {
    const std::string place = item_path(path, "firstAvailable", i);
    if (!request.exactly) validate_label_name(choices[i].name, place + ".name", errors);
    add_unless_valid(errors, place + ".deviceClassName", choices[i].deviceClassName,
                     check_long_name);
  }
  refuse_repeated(choices, &resource::DeviceSubRequest::name, path + ".firstAvailable", errors);
}

void validate_attribute_domain(std::string_view domain, const std::string& path,
                               FieldErrors& errors) {
  constexpr size_t domain_max_bytes = 63;
  if (domain.empty()) return add_invalid(errors, path, "", {"prefix must not be empty"});
  if (domain.size() > domain_max_bytes) errors.push_back(schema::too_long(path, domain_max_bytes));
  for (const std::string& error : check_long_name(domain))
    add_invalid(errors, path, domain, {"prefix: " + error});
}

void validate_device_constraint(const resource::DeviceConstraint& constraint,
                                const std::string& path, FieldErrors& errors) {
  refuse_repeated(constraint.requests, path + ".requests", errors);
  for (const auto& [name, field] : {std::pair(&constraint.matchAttribute, ".matchAttribute"),
                                    {&constraint.distinctAttribute, ".distinctAttribute"}}) {
    if (!*name) continue;
    const auto parts = split_at(**name, '/');
    if (parts.size() == 2) validate_attribute_domain(parts.front(), path + field, errors);
    if (parts.size() == 2 && parts.back().empty())
      add_invalid(errors, path + field, "", {"name must not be empty"});
    else if (parts.size() <= 2)
      validate_attribute_name(std::string(parts.back()), path + field, errors);
    if (std::ranges::count(**name, '/') != 1)
      add_invalid(errors, path + field, **name,
                  {"a fully qualified name must be a domain and a name separated by a slash"});
  }
  if (!constraint.matchAttribute && !constraint.distinctAttribute)
    errors.push_back(schema::required(
        path,
        "exactly one of \"matchAttribute\" or \"distinctAttribute\" is required, but "
        "multiple fields are set"));
}

void validate_device_toleration(const resource::DeviceToleration& toleration,
                                const std::string& path, FieldErrors& errors) {
  if (toleration.operator_ == "Exists" && !toleration.value.empty())
    add_invalid(errors, path + ".value", toleration.value, {"must be empty for operator `Exists`"});
  if (toleration.operator_ == "Equal")
    add_invalid(errors, path + ".value", toleration.value,
                schema::check_label_value(toleration.value));
}

template <class Configuration>
void validate_configuration(const Configuration& configuration, const std::string& path,
                            FieldErrors& errors) {
  if constexpr (requires { configuration.requests; })
    refuse_repeated(configuration.requests, path + ".requests", errors);
  if (!configuration.opaque) errors.push_back(schema::required(path + ".opaque"));
}

// Only the driver knows what is in the object.
void validate_driver_data(const std::string& json, const std::string& path, FieldErrors& errors) {
  constexpr size_t data_max_bytes = 10 * 1024;
  if (json.empty() || json == "null")
    errors.push_back(schema::required(path));
  else if (json.size() > data_max_bytes)
    errors.push_back(schema::too_long(path, data_max_bytes));
  else if (json.front() != '{')
    add_invalid(errors, path, "<value omitted>", {"must be a valid JSON object"});
}

void validate_opaque(const resource::OpaqueDeviceConfiguration& opaque, const std::string& path,
                     FieldErrors& errors) {
  validate_caseless_name(opaque.driver, path + ".driver", errors);
  validate_driver_data(opaque.parameters.text(), path + ".parameters", errors);
}

bool is_uuid(std::string_view text) {
  constexpr std::string_view form = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
  return std::ranges::equal(text, form, [](char c, char wanted) {
    return wanted == '-' ? c == '-' : (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
  });
}

template <class Device>
void validate_device_identity(const Device& device, const std::string& path, FieldErrors& errors) {
  validate_label_name(device.device, path + ".device", errors);
  if (device.shareID && !is_uuid(*device.shareID))
    add_invalid(errors, path + ".shareID", *device.shareID,
                {"must be a lowercase UUID in 8-4-4-4-12 format"});
}

template <class Device>
std::string identity_of(const Device& device) {
  return as_json(
      std::vector{device.driver, device.pool, device.device, device.shareID.value_or("")});
}

// This is the rule of validate_pool_name(), with other messages.
void validate_allocated_pool(const std::string& name, const std::string& path,
                             FieldErrors& errors) {
  constexpr size_t name_max_bytes = 253;
  if (name.empty()) return errors.push_back(schema::required(path));
  if (name.size() > name_max_bytes) errors.push_back(schema::too_long(path, name_max_bytes));
  const auto parts = split_at(name, '/');
  for (size_t i = 0; i < parts.size() && errors.size() < schema::causes_max; ++i) {
    const std::string segment = "segment " + std::to_string(i) + ": ";
    if (parts[i].empty())
      add_invalid(errors, path, name, {segment + "must not be empty"});
    else
      for (const std::string& error : check_long_name(parts[i]))
        add_invalid(errors, path, parts[i], {segment + error});
  }
}

void validate_result(const resource::DeviceRequestAllocationResult& result, const std::string& path,
                     FieldErrors& errors) {
  validate_caseless_name(result.driver, path + ".driver", errors);
  validate_allocated_pool(result.pool, path + ".pool", errors);
  validate_device_identity(result, path, errors);
  validate_binding_conditions(result.bindingConditions, result.bindingFailureConditions, path,
                              errors);
}

void validate_device_status(const resource::AllocatedDeviceStatus& device, const std::string& path,
                            FieldErrors& errors) {
  validate_driver_name(device.driver, path + ".driver", errors);
  validate_pool_name(device.pool, path + ".pool", errors);
  validate_device_identity(device, path, errors);
  validate_conditions(device.conditions, path + ".conditions", errors);
  if (const std::string& data = device.data.text(); !data.empty())
    validate_driver_data(data, path + ".data", errors);
}

// Unlike a range, the address of an interface has host bits.
void validate_network_data(const resource::NetworkDeviceData& data, const std::string& path,
                           FieldErrors& errors) {
  for (size_t i = 0; i < data.ips.size(); ++i) {
    const schema::FieldErrors wrong = schema::check_cidr(data.ips[i]);
    if (!wrong.empty() && wrong.front().find("beyond the prefix") == std::string::npos)
      add_invalid(errors, item_path(path, "ips", i), data.ips[i],
                  {"must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)"});
    validate_canonical(data.ips[i], item_path(path, "ips", i), errors);
  }
  refuse_repeated(data.ips, path + ".ips", errors);
}

void validate_claim_status(const resource::ResourceClaimStatus& status, const std::string& path,
                           FieldErrors& errors) {
  refuse_repeated(status.reservedFor, &resource::ResourceClaimConsumerReference::uid,
                  path + ".reservedFor", errors);
  if (!status.allocation && !status.reservedFor.empty())
    errors.push_back(schema::forbidden(path + ".reservedFor",
                                       "may not be specified when `allocated` is not set"));
  std::set<std::string> allocated;
  if (status.allocation)
    for (const auto& result : status.allocation->devices.results)
      allocated.insert(identity_of(result));
  for (size_t i = 0; i < status.devices.size(); ++i)
    if (const std::string identity = identity_of(status.devices[i]); !allocated.contains(identity))
      errors.push_back(schema::invalid(item_path(path, "devices", i), identity,
                                       "must be an allocated device in the claim"));
  refuse_repeated(status.devices, identity_of<resource::AllocatedDeviceStatus>, path + ".devices",
                  errors);
}

}  // namespace

void drop_released_devices(resource::ResourceClaimStatus& next,
                           const resource::ResourceClaimStatus& old) {
  if (!old.allocation) return;
  std::set<std::string> released;
  for (const auto& result : old.allocation->devices.results) released.insert(identity_of(result));
  if (next.allocation)
    for (const auto& result : next.allocation->devices.results) released.erase(identity_of(result));
  std::erase_if(next.devices,
                [&](const auto& device) { return released.contains(identity_of(device)); });
}

RequestNames::RequestNames(const resource::DeviceClaim& claim) {
  for (const auto& request : claim.requests) {
    names_.insert(request.name);
    for (const auto& choice : request.firstAvailable)
      names_.insert(request.name + "/" + choice.name);
  }
}

void RequestNames::validate(const std::string& name, const std::string& path,
                            FieldErrors& errors) const {
  if (const auto parts = split_at(name, '/'); parts.size() <= 2)
    for (const std::string_view part : parts) validate_label_name(std::string(part), path, errors);
  if (!names_.contains(name))
    add_invalid(errors, path, name,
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
