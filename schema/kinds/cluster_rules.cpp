// Kinds that describe the cluster itself: API services, certificate requests, leases, priority and
// runtime classes, and claims of devices.

#include <algorithm>
#include <set>

#include "schema/kinds/apiregistration.hpp"
#include "schema/kinds/certificates.hpp"
#include "schema/kinds/group_rules.hpp"
#include "schema/kinds/paths.hpp"
#include "schema/kinds/resource.hpp"
#include "schema/kinds/runtime_class.hpp"
#include "schema/kinds/scheduling.hpp"
#include "schema/kinds/signer_name.hpp"
#include "schema/pkix/signing_request.hpp"

namespace shoal {
namespace {

constexpr int32_t group_priority_max = 20'000;
constexpr int32_t version_priority_max = 1'000;
constexpr int32_t certificate_life_min_s = 600;
constexpr int32_t user_priority_max = 1'000'000'000;
constexpr std::pair<std::string_view, int32_t> system_priorities[] = {
    {"system-cluster-critical", 2'000'000'000}, {"system-node-critical", 2'000'001'000}};

void validate_api_service(const apiregistration::APIService& service, const std::string&,
                          Faults& faults) {
  const auto& spec = service.spec;
  const std::string name = spec.version + "." + spec.group;
  const auto refuse = [&](const char* field, const std::string& value, const std::string& why) {
    faults.push_back(schema::invalid(field, value, why));
  };
  if (service.metadata.name != name)
    refuse("metadata.name", schema::quoted(service.metadata.name),
           "must be `spec.version+\".\"+spec.group`: " + schema::quoted(name));
  if (spec.group.empty() && spec.version != "v1")
    faults.push_back(schema::required(
        "spec.group", "only v1 may have an empty group and it better be legacy kube"));
  if (!spec.group.empty())
    add_invalid(faults, "spec.group", spec.group, schema::check_dns1123_subdomain(spec.group));
  add_invalid(faults, "spec.version", spec.version, schema::check_dns1035_label(spec.version));
  if (spec.groupPriorityMinimum <= 0 || spec.groupPriorityMinimum > group_priority_max)
    refuse("spec.groupPriorityMinimum", std::to_string(spec.groupPriorityMinimum),
           "must be positive and less than 20000");
  if (spec.versionPriority <= 0 || spec.versionPriority > version_priority_max)
    refuse("spec.versionPriority", std::to_string(spec.versionPriority),
           "must be positive and less than 1000");
  if (!spec.service) {
    if (!spec.caBundle.empty())
      refuse("spec.caBundle", schema::quoted(std::to_string(spec.caBundle.size()) + " bytes"),
             "local APIServices may not have a caBundle");
    if (spec.insecureSkipTLSVerify)
      refuse("spec.insecureSkipTLSVerify", "true",
             "local APIServices may not have insecureSkipTLSVerify");
    return;
  }
  if (spec.service->namespace_.empty())
    faults.push_back(schema::required("spec.service.namespace"));
  if (spec.service->name.empty()) faults.push_back(schema::required("spec.service.name"));
  if (spec.insecureSkipTLSVerify && !spec.caBundle.empty())
    refuse("spec.insecureSkipTLSVerify", "true", "may not be true if caBundle is present");
}

void validate_signing_request(const certificates::CertificateSigningRequestSpec& spec,
                              const std::string& path, Faults& faults) {
  const std::string request = spec.request.value_or("");
  if (const auto read = read_signing_request(request); !read.ok()) {
    json::Writer text;
    text.base64(request);
    faults.push_back(schema::invalid(path + ".request", spec.request ? text.take() : "null",
                                     read.status().message()));
  }
  if (spec.usages.empty()) faults.push_back(schema::required(path + ".usages"));
  std::set<std::string_view> seen;
  for (size_t i = 0; i < spec.usages.size(); ++i)
    if (!seen.insert(spec.usages[i]).second)
      faults.push_back(
          schema::duplicate(item_path(path, "usages", i), schema::quoted(spec.usages[i])));
  if (spec.signerName == "kubernetes.io/legacy-unknown")
    faults.push_back(schema::invalid(path + ".signerName", schema::quoted(spec.signerName),
                                     "the legacy signerName is not allowed via this API version"));
  else
    validate_signer_name(spec.signerName, path + ".signerName", faults);
  if (spec.expirationSeconds && *spec.expirationSeconds < certificate_life_min_s)
    faults.push_back(
        schema::invalid(path + ".expirationSeconds", std::to_string(*spec.expirationSeconds),
                        "may not specify a duration less than 600 seconds (10 minutes)"));
}

void default_priority_class(scheduling::PriorityClass& priority) {
  if (!priority.preemptionPolicy) priority.preemptionPolicy = "PreemptLowerPriority";
}

// Returns why a name with the prefix "system-" is not allowed.
std::string system_name_fault(const scheduling::PriorityClass& priority) {
  const std::string& name = priority.metadata.name;
  const auto* known =
      std::ranges::find(system_priorities, name, [](const auto& one) { return one.first; });
  if (known == std::end(system_priorities)) return name + " is not a known system priority class";
  if (priority.value != known->second)
    return "value of " + name + " PriorityClass must be " + std::to_string(known->second);
  return priority.globalDefault ? "globalDefault of " + name + " PriorityClass must be false" : "";
}

void validate_priority_class(const scheduling::PriorityClass& priority, const std::string&,
                             Faults& faults) {
  if (priority.metadata.name.starts_with("system-")) {
    if (const auto fault = system_name_fault(priority); !fault.empty())
      faults.push_back(
          schema::forbidden("metadata.name",
                            "priority class names with 'system-' prefix are reserved for system "
                            "use only. error: " +
                                fault));
  } else if (priority.value > user_priority_max) {
    faults.push_back(schema::forbidden(
        "value", "maximum allowed value of a user defined priority is 1000000000"));
  }
  const auto& policy = priority.preemptionPolicy;
  if (policy && *policy != "PreemptLowerPriority" && *policy != "Never")
    faults.push_back(schema::not_supported("preemptionPolicy", schema::quoted(*policy),
                                           {"PreemptLowerPriority", "Never"}));
}

void validate_runtime_class(const runtime_class::RuntimeClass& runtime, const std::string&,
                            Faults& faults) {
  if (!runtime.handler.empty())
    add_invalid(faults, "handler", runtime.handler, schema::check_dns1123_label(runtime.handler));
  if (runtime.overhead)
    validate_resources({.limits = runtime.overhead->podFixed}, "overhead", faults);
  if (runtime.scheduling)
    validate_labels(runtime.scheduling->nodeSelector, "scheduling.nodeSelector", faults);
}

bool has_device_request(const resource::DeviceClaim& claim, const std::string& name) {
  for (const auto& request : claim.requests) {
    if (request.name == name) return true;
    for (const auto& each : request.firstAvailable)
      if (request.name + "/" + each.name == name) return true;
  }
  return false;
}

// `items` are the constraints or the configurations of the claim.
template <class Item>
void validate_request_names(const resource::DeviceClaim& claim, const std::vector<Item>& items,
                            const std::string& path, const char* field, Faults& faults) {
  for (size_t i = 0; i < items.size(); ++i)
    for (size_t k = 0; k < items[i].requests.size(); ++k)
      if (!has_device_request(claim, items[i].requests[k]))
        return faults.push_back(
            schema::invalid(item_path(item_path(path, field, i), "requests", k),
                            schema::quoted(items[i].requests[k]),
                            "must be the name of a request in the claim or the name of a request "
                            "and a subrequest separated by '/'"));
}

void validate_slice(const resource::ResourceSliceSpec& spec, const std::string& path,
                    Faults& faults) {
  std::string set;
  int count = 0;
  for (const auto& [is_set, name] :
       {std::pair(!spec.nodeName.value_or("").empty(), "`nodeName`"),
        {spec.nodeSelector.has_value(), "`nodeSelector`"},
        {spec.allNodes == true, "`allNodes`"},
        {spec.perDeviceNodeSelection == true, "`perDeviceNodeSelection`"}})
    if (is_set) (set += count++ == 0 ? "" : ", ") += name;
  const std::string one =
      "exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required";
  if (count == 0) faults.push_back(schema::required(path, one));
  if (count > 1)
    add_invalid(faults, path, "{" + set + "}", {one + ", but multiple fields are set"});
  if (!spec.driver.empty())
    add_invalid(faults, path + ".driver", spec.driver,
                schema::check_dns1123_subdomain(lowered(spec.driver)));
  std::set<std::string_view> names;
  for (size_t i = 0; i < spec.devices.size(); ++i) {
    const std::string &name = spec.devices[i].name, place = item_path(path, "devices", i);
    if (!names.insert(name).second)
      faults.push_back(schema::duplicate(place, schema::quoted(name)));
    if (!name.empty())
      add_invalid(faults, place + ".name", name, schema::check_dns1123_label(name));
  }
}

void validate_claim_status(const resource::ResourceClaimStatus& status, const std::string& path,
                           Faults& faults) {
  if (!status.allocation && !status.reservedFor.empty())
    faults.push_back(schema::forbidden(path + ".reservedFor",
                                       "may not be specified when `allocated` is not set"));
}

void validate_device_claim(const resource::DeviceClaim& claim, const std::string& path,
                           Faults& faults) {
  std::set<std::string_view> names;
  for (size_t i = 0; i < claim.requests.size(); ++i) {
    const auto& request = claim.requests[i];
    const std::string place = item_path(path, "requests", i);
    if (!request.name.empty() && !names.insert(request.name).second)
      faults.push_back(schema::duplicate(place, as_json(request)));
    if (!request.exactly && request.firstAvailable.empty())
      faults.push_back(
          schema::required(place, "exactly one of `exactly` or `firstAvailable` is required"));
    if (request.exactly && !request.firstAvailable.empty())
      faults.push_back(schema::invalid(place, "null",
                                       "exactly one of `exactly` or `firstAvailable` is required, "
                                       "but multiple fields are set"));
  }
  validate_request_names(claim, claim.constraints, path, "constraints", faults);
  validate_request_names(claim, claim.config, path, "config", faults);
}

}  // namespace

std::span<const schema::Rules> cluster_rules() {
  static const schema::Rules list[] = {
      rules_of<apiregistration::APIService, nullptr, validate_api_service>(),
      rules_of<certificates::CertificateSigningRequestSpec, nullptr, validate_signing_request>(),
      rules_of<scheduling::PriorityClass, default_priority_class, validate_priority_class>(),
      rules_of<runtime_class::RuntimeClass, nullptr, validate_runtime_class>(),
      rules_of<resource::ResourceSliceSpec, nullptr, validate_slice>(),
      rules_of<resource::ResourceClaimStatus, nullptr, validate_claim_status>(),
      rules_of<resource::DeviceClaim, nullptr, validate_device_claim>()};
  return list;
}

}  // namespace shoal
