#include "schema/kinds/common/resource_names.hpp"

#include "schema/base/contains.hpp"
#include "schema/kinds/common/paths.hpp"

namespace shoal {
namespace {

constexpr std::string_view huge_pages = "hugepages-";

bool is_container_resource(std::string_view name) {
  static constexpr std::string_view names[] = {"cpu", "memory", "ephemeral-storage"};
  return contains(names, name) || name.starts_with(huge_pages);
}

bool is_standard(std::string_view name) {
  static constexpr std::string_view names[] = {"requests.cpu",
                                               "requests.memory",
                                               "limits.cpu",
                                               "limits.memory",
                                               "pods",
                                               "resourcequotas",
                                               "services",
                                               "replicationcontrollers",
                                               "secrets",
                                               "persistentvolumeclaims",
                                               "configmaps",
                                               "services.nodeports",
                                               "storage",
                                               "requests.ephemeral-storage",
                                               "requests.storage",
                                               "limits.ephemeral-storage",
                                               "services.loadbalancers"};
  return contains(names, name) || is_container_resource(name) ||
         name.starts_with("requests.hugepages-");
}

bool counted_whole(std::string_view name) {
  static constexpr std::string_view names[] = {"pods",
                                               "resourcequotas",
                                               "services",
                                               "replicationcontrollers",
                                               "secrets",
                                               "configmaps",
                                               "persistentvolumeclaims",
                                               "services.nodeports",
                                               "services.loadbalancers"};
  return contains(names, name) || is_extended_resource(name);
}

}  // namespace

bool is_native_resource(std::string_view name) {
  return name.find('/') == std::string_view::npos ||
         name.find("kubernetes.io/") != std::string_view::npos;
}

bool is_extended_resource(std::string_view name) {
  if (is_native_resource(name) || name.starts_with("requests.")) return false;
  return schema::check_qualified_name("requests." + std::string(name)).empty();
}

bool may_be_overcommitted(std::string_view name) {
  return is_native_resource(name) && !name.starts_with(huge_pages);
}

bool is_quota_resource(std::string_view name) {
  return is_standard(name) && name != "storage";
}

void validate_resource_name(const std::string& name, ResourceUse use, const std::string& path,
                            FieldErrors& errors) {
  const schema::FieldErrors wrong = schema::check_qualified_name(name);
  add_invalid(errors, path, name, wrong);
  const auto refuse = [&](const char* why) {
    errors.push_back(schema::invalid(path, schema::quoted(name), why));
  };
  if (use == ResourceUse::pod && !is_pod_resource(name) && wrong.empty() &&
      (is_standard(name) || name.find('/') != name.npos))
    return errors.push_back(
        schema::not_supported(path, schema::quoted(name), {"cpu", "hugepages-", "memory"}));
  if (name.find('/') == std::string::npos) {
    if (wrong.empty() && !is_standard(name))
      refuse("must be a standard resource type or fully qualified");
    if (use == ResourceUse::container && !is_container_resource(name))
      refuse("must be a standard resource for containers");
    if (use == ResourceUse::quota && !is_quota_resource(name))
      refuse("must be a standard resource for quota");
  } else if (use == ResourceUse::container && !is_native_resource(name) &&
             !is_extended_resource(name)) {
    refuse("doesn't follow extended resource name standard");
  }
}

void validate_resource_amount(std::string_view name, const api::Quantity& amount,
                              const std::string& path, FieldErrors& errors) {
  const std::string shown = schema::quoted(amount.to_string());
  if (amount.sign() < 0)
    errors.push_back(schema::invalid(path, shown, "must be greater than or equal to 0"));
  if (counted_whole(name) && amount.milli_value() % 1000 != 0)
    errors.push_back(schema::invalid(path, shown, "must be an integer"));
}

bool is_pod_resource(std::string_view name) {
  return name == "cpu" || name == "memory" || name.starts_with("hugepages-");
}

}  // namespace shoal
