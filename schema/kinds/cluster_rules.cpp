// Kinds that describe the cluster itself: API services, certificate requests, and priority
// and runtime classes.

#include <algorithm>
#include <set>

#include "schema/kinds/apiregistration/apiregistration.hpp"
#include "schema/kinds/certificates/certificates.hpp"
#include "schema/kinds/common/declared_formats.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/rules.hpp"

#include "schema/codec/pkix/signing_request.hpp"
#include "schema/kinds/common/signer_name.hpp"
#include "schema/kinds/core/validation.hpp"
#include "schema/kinds/node/runtime_class.hpp"
#include "schema/kinds/scheduling/scheduling.hpp"

namespace shoal {
namespace {

constexpr int32_t group_priority_max = 20'000;
constexpr int32_t version_priority_max = 1'000;
constexpr int32_t certificate_life_min_s = 600;
constexpr int32_t user_priority_max = 1'000'000'000;
constexpr std::pair<std::string_view, int32_t> system_priorities[] = {
    {"system-cluster-critical", 2'000'000'000}, {"system-node-critical", 2'000'001'000}};

void validate_api_service(const apiregistration::APIService& service, const std::string&,
                          FieldErrors& errors) {
  const auto& spec = service.spec;
  const std::string name = spec.version + "." + spec.group;
  const auto refuse = [&](const char* field, const std::string& value, const std::string& why) {
    errors.push_back(schema::invalid(field, value, why));
  };
  for (const auto& [field, given] :
       {std::pair("metadata.generateName", service.metadata.generateName),
        {"metadata.name", service.metadata.name}})
    if (!given.empty() && given != name && schema::check_path_segment(given).empty())
      refuse(field, schema::quoted(given),
             "must be `spec.version+\".\"+spec.group`: " + schema::quoted(name));
  if (spec.group.empty() && spec.version != "v1")
    errors.push_back(schema::required(
        "spec.group", "only v1 may have an empty group and it better be legacy kube"));
  if (!spec.group.empty())
    add_invalid(errors, "spec.group", spec.group, schema::check_dns1123_subdomain(spec.group));
  add_invalid(errors, "spec.version", spec.version, schema::check_dns1035_label(spec.version));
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
    errors.push_back(schema::required("spec.service.namespace"));
  if (spec.service->name.empty()) errors.push_back(schema::required("spec.service.name"));
  if (const int32_t port = spec.service->port.value_or(1); port < 1 || port > UINT16_MAX)
    refuse("spec.service.port", std::to_string(port),
           "port is not valid: must be between 1 and 65535, inclusive");
  if (spec.insecureSkipTLSVerify && !spec.caBundle.empty())
    refuse("spec.insecureSkipTLSVerify", "true", "may not be true if caBundle is present");
}

void validate_signing_request(const certificates::CertificateSigningRequestSpec& spec,
                              const std::string& path, FieldErrors& errors) {
  const std::string request = spec.request.value_or("");
  if (const auto read = pkix::read_signing_request(request); !read.ok()) {
    json::Writer text;
    text.base64(request);
    errors.push_back(schema::invalid(path + ".request", spec.request ? text.take() : "null",
                                     read.status().message()));
  }
  if (spec.usages.empty()) errors.push_back(schema::required(path + ".usages"));
  std::set<std::string_view> seen;
  for (size_t i = 0; i < spec.usages.size(); ++i)
    if (!seen.insert(spec.usages[i]).second)
      errors.push_back(
          schema::duplicate(item_path(path, "usages", i), schema::quoted(spec.usages[i])));
  if (spec.signerName == "kubernetes.io/legacy-unknown")
    errors.push_back(schema::invalid(path + ".signerName", schema::quoted(spec.signerName),
                                     "the legacy signerName is not allowed via this API version"));
  else
    validate_signer_name(spec.signerName, path + ".signerName", errors);
  if (spec.expirationSeconds && *spec.expirationSeconds < certificate_life_min_s)
    errors.push_back(
        schema::invalid(path + ".expirationSeconds", std::to_string(*spec.expirationSeconds),
                        "may not specify a duration less than 600 seconds (10 minutes)"));
}

void default_priority_class(scheduling::PriorityClass& priority) {
  if (!priority.preemptionPolicy) priority.preemptionPolicy = "PreemptLowerPriority";
}

// Returns why a name with the prefix "system-" is not allowed.
std::string system_name_error(const scheduling::PriorityClass& priority) {
  const std::string& name = priority.metadata.name;
  const auto* known =
      std::ranges::find(system_priorities, name, [](const auto& one) { return one.first; });
  if (known == std::end(system_priorities)) return name + " is not a known system priority class";
  if (priority.value != known->second)
    return "value of " + name + " PriorityClass must be " + std::to_string(known->second);
  return priority.globalDefault ? "globalDefault of " + name + " PriorityClass must be false" : "";
}

void validate_priority_class(const scheduling::PriorityClass& priority, const std::string&,
                             FieldErrors& errors) {
  if (priority.metadata.name.starts_with("system-")) {
    if (const auto error = system_name_error(priority); !error.empty())
      errors.push_back(
          schema::forbidden("metadata.name",
                            "priority class names with 'system-' prefix are reserved for system "
                            "use only. error: " +
                                error));
  } else if (priority.value > user_priority_max) {
    errors.push_back(schema::forbidden(
        "value", "maximum allowed value of a user defined priority is 1000000000"));
  }
  const auto& policy = priority.preemptionPolicy;
  if (policy == "")
    errors.push_back(schema::required("preemptionPolicy"));
  else if (policy && *policy != "PreemptLowerPriority" && *policy != "Never")
    errors.push_back(schema::not_supported("preemptionPolicy", schema::quoted(*policy),
                                           {"PreemptLowerPriority", "Never"}));
}

void validate_runtime_class(const runtime_class::RuntimeClass& runtime, const std::string&,
                            FieldErrors& errors) {
  if (!runtime.handler.empty())
    add_invalid(errors, "handler", runtime.handler, check_short_name(runtime.handler));
  if (runtime.overhead)
    validate_resources({.limits = runtime.overhead->podFixed}, "overhead", errors);
  if (!runtime.scheduling) return;
  validate_labels(runtime.scheduling->nodeSelector, "scheduling.nodeSelector", errors);
  std::set<std::string> seen;
  for (size_t i = 0; i < runtime.scheduling->tolerations.size(); ++i) {
    const core::Toleration& one = runtime.scheduling->tolerations[i];
    if (!seen.insert(as_json(std::vector{one.key, one.operator_, one.value, one.effect})).second)
      errors.push_back(schema::duplicate(item_path("scheduling", "tolerations", i), as_json(one)));
  }
}

}  // namespace

std::span<const schema::Rules> cluster_rules() {
  static const schema::Rules list[] = {
      rules_of<apiregistration::APIService, nullptr, validate_api_service>(),
      rules_of<certificates::CertificateSigningRequestSpec, nullptr, validate_signing_request>(),
      rules_of<scheduling::PriorityClass, default_priority_class, validate_priority_class>(),
      rules_of<runtime_class::RuntimeClass, nullptr, validate_runtime_class>()};
  return list;
}

}  // namespace shoal
