#pragma once
// The names of resources, such as cpu, and rules for their amounts. Pure.

#include <string>
#include <string_view>

#include "schema/kinds/common/rules_of.hpp"

namespace shoal {

// The context in which a resource is named. `any` includes numbers of objects.
enum class ResourceUse : uint8_t { any, container, pod, quota };

// Whether Kubernetes itself defines the name.
bool is_native_resource(std::string_view name);
bool is_extended_resource(std::string_view name);
// Whether requests may be lower than limits. False for huge pages and for extended resources.
bool may_be_overcommitted(std::string_view name);
// Whether quotas can limit the resource by this name, apart from extended resources.
bool is_quota_resource(std::string_view name);

void validate_resource_name(const std::string& name, ResourceUse use, const std::string& path,
                            FieldErrors& errors);
void validate_resource_amount(std::string_view name, const api::Quantity& amount,
                              const std::string& path, FieldErrors& errors);

// Whether resources of the whole pod can be limited by this name.
bool is_pod_resource(std::string_view name);

}  // namespace shoal
