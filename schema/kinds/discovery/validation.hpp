#pragma once
// The defaults and validation rules of the API group "discovery", which rule_table.cpp lists. The
// comments name the files that implement them. Pure.

#include <string>

#include "schema/kinds/common/rules_of.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/discovery/discovery.hpp"

namespace shoal {

// Ports times addresses in one EndpointSlice or Endpoints object. A slice of the controller, with
// 100 endpoints, is within this limit for any Service.
inline constexpr size_t endpoint_combinations_max = 500'000;

// endpoint_rules.cpp
void validate_endpoints(const core::Endpoints& endpoints, const std::string& path,
                        FieldErrors& errors);
void validate_endpoint_slice(const discovery::EndpointSlice& slice, const std::string& path,
                             FieldErrors& errors);
void validate_endpoint_subset(const core::EndpointSubset& subset, const std::string& path,
                              FieldErrors& errors);

}  // namespace shoal
